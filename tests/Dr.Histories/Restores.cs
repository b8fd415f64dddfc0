namespace Dr.Histories;

/// <summary>The scopes of a restore. <see cref="Restore"/> chooses the store, point and moment, and checks the result.</summary>
internal static class Restores
{
    private const string Etcd = "--only etcd --accept host.disk-slow,host.disk-narrow,host.disk-small";

    public static IReadOnlyList<Operation> All { get; } =
    [
        new("restore etcd beside", 5, site => EtcdBeside(site).RunAtRandom(), "etcd"),
        new("restore the database beside", 5, site => DatabaseBeside(site).RunAtRandom(), "mysql"),
        new("restore a volume", 5, site => Volume(site, site.Pick(site.Volumes)).RunAtRandom(), "volumes"),
        new("restore a namespace", 5, site => Namespace(site, site.Pick(site.Namespaces)).RunAtRandom(), "objects"),
        new(
            "restore a namespace by name",
            5,
            site => NamespaceByName(site, site.Pick(site.Namespaces)).RunAtRandom(),
            "objects"
        ),
        new("undo a deletion", 4, site => UndoDeletion(site, site.Pick(site.Namespaces)), "objects"),
        new(
            "restore a table by name",
            2,
            site => TableByName(site, site.Tables[site.Random.Next(2)]).RunAtRandom(),
            "mysql"
        ),
        new("restore a table", 1, site => Table(site, site.Tables[site.Random.Next(2)]).RunAtRandom(), "mysql"),
        new(
            "restore tables while a client writes",
            3,
            site =>
                site.IsUp("mariadb")
                && site.Shell.Try("payments_work").ExitCode == 0
                && TablesInUse(site).RunAtRandom(),
            "mysql"
        ),
        // These two are gaps in the stored changes, which raise an alert.
        new("restore etcd in place", 1, site => site.AllowsFaults && EtcdInPlace(site).RunAtRandom(), "etcd"),
        new(
            "restore the database in place",
            1,
            site => site.AllowsFaults && DatabaseInPlace(site).RunAtRandom(),
            "mysql"
        ),
    ];

    public static Restore EtcdBeside(Site site) =>
        new(site, $"--inventory etcd-beside.yaml {Etcd}", [site.Keys])
        {
            ReadBeside = _ => Shell.Read("read_keys 127.0.0.2"),
            After = "stop_restored beside; rm -rf hosts/beside",
        };

    public static Restore DatabaseBeside(Site site) =>
        new(site, "--inventory database-beside.yaml", site.Tables[..2])
        {
            Servers = ["mariadb"],
            ReadBeside = table => Shell.Read($"read_table beside {table.Name.Split('.')[1]}"),
            After = "sql 'DROP DATABASE IF EXISTS beside'",
        };

    public static Restore Volume(Site site, Item volume)
    {
        var arguments =
            $"--inventory volumes.yaml --only volumes --select PersistentVolumeClaim/{site.NamespaceOf(volume)}/{volume.Name}";
        var (stop, start) = ($"stop_ledger {volume.Name}", $"start_ledger {volume.Name}");
        var isMounted = volume == site.Volumes[^1];
        return new(site, arguments, [volume])
        {
            Servers = isMounted ? Site.PodServers : ["etcd", "api", $"node{Array.IndexOf(site.Volumes, volume) + 1}"],
            Before = isMounted ? $"{stop}; start_kubelet {site.Pick(1, 2)}" : stop,
            EngineCheck = $"check_ledger {volume.Name}",
            After = isMounted ? $"stop_kubelet {site.Pick(1, 2)}; {start}" : start,
        };
    }

    // A restore deletes no objects, so they are deleted first.
    public static Restore Namespace(Site site, Item space) =>
        new(site, $"--inventory objects.yaml --select namespace/{space.Name},kind=ConfigMap", [space])
        {
            Servers = ["etcd", "api"],
            Before = $"delete_objects {space.Name}",
        };

    private static Restore NamespaceByName(Site site, Item space) =>
        new(site, $"configmaps -n {space.Name}", [space])
        {
            IsTargeted = true,
            Servers = ["etcd", "api"],
            Before = $"delete_objects {space.Name}",
        };

    private static Restore TableByName(Site site, Item table) =>
        new(site, $"mysql:{table.Name} --overwrite", [table]) { IsTargeted = true, Servers = ["mariadb"] };

    // The client writes to the second table, which refers to the first.
    private static Restore TablesInUse(Site site) =>
        new(
            site,
            $"mysql:cattle.host{site.Pick("", " mysql:cattle.payment", " mysql:cattle.payment")} --overwrite",
            [site.Tables[0]]
        )
        {
            IsTargeted = true,
            Servers = ["mariadb"],
            Before = "start_payments",
            EngineCheck = "check_payments",
            After = "stop_payments",
        };

    // Exit code 0 promises the content that the deletion removed. The first change separates it from earlier deletions.
    private static bool UndoDeletion(Site site, Item space)
    {
        if (
            !site.IsUp(site.Primary.Name)
            || !site.Change($"put_object {space.Name} first v{site.Random.Next(100_000)}", [space])
        )
        {
            return false;
        }

        var (content, from) = (space.Read(), DateTimeOffset.UtcNow);
        site.Shell.Run($"delete_objects {space.Name}");
        var result = site.Dr($"dr-restore restore configmaps -n {space.Name} --before-deletion --yes");
        Site.Record([space], new Period(from, DateTimeOffset.UtcNow), isAtomic: false);
        site.CheckUnchanged();
        HistoryException.Require(
            1,
            result.ExitCode != 0 || space.Read() == content,
            $"{space.Name} had {content} before its deletion, and has {space.Read()}"
        );
        return true;
    }

    private static Restore Table(Site site, Item table) =>
        new(site, $"--inventory database.yaml --table {table.Name}", [table]) { Servers = ["mariadb"] };

    private static Restore DatabaseInPlace(Site site) =>
        new(site, "--inventory database.yaml", site.Tables[..2]) { Servers = ["mariadb"] };

    // Afterwards the site's own unit starts the restored data, as at a reboot.
    private static Restore EtcdInPlace(Site site) =>
        new(site, $"--inventory etcd.yaml --in-place {Etcd}", [site.Keys, .. site.Namespaces])
        {
            Servers = ["etcd", "api"],
            Before = "stop etcd",
            After = "stop_restored source; start_etcd",
        };
}
