namespace Dr.Histories;

/// <summary>What applications do to the sources. Each item keeps its first entry, so none becomes empty.</summary>
internal static class Writes
{
    public static IReadOnlyList<Operation> All { get; } =
    [
        new("put key", 8, site => site.Change($"etcdctl put /app/{Name(site)} {Value(site)}", [site.Keys]), "etcd"),
        new("delete key", 3, site => site.Change($"etcdctl del /app/{Name(site)}", [site.Keys]), "etcd"),
        new(
            "put object",
            6,
            site => On(site, site.Namespaces, space => $"put_object {space} {Name(site)} {Value(site)}"),
            "objects"
        ),
        new(
            "delete object",
            2,
            site => On(site, site.Namespaces, space => $"delete_objects {space} {Name(site)}"),
            "objects"
        ),
        new("put file", 7, site => PutFile(site, site.Pick(site.Volumes)), "volumes"),
        new(
            "delete file",
            2,
            site => On(site, site.Volumes, volume => $"rm -f volumes/{volume}/{Name(site)}"),
            "volumes"
        ),
        new(
            "move a pod",
            4,
            site => site.IsUp(Site.PodServers) && site.Change($"move_pod {site.Pick(1, 2)}", []),
            "volumes"
        ),
        new(
            "put row",
            8,
            site => Sql(site, table => $"REPLACE {table} (id, value) VALUES ({site.Random.Next(4)}, '{Value(site)}')"),
            "mysql"
        ),
        new(
            "delete row",
            2,
            site => Sql(site, table => $"DELETE FROM {table} WHERE id = {site.Random.Next(4)}"),
            "mysql"
        ),
        new(
            "add column",
            2,
            site =>
                Sql(site, table => $"ALTER TABLE {table} ADD IF NOT EXISTS {Name(site)} DATETIME(6) DEFAULT NOW(6)"),
            "mysql"
        ),
        new("drop column", 1, site => Sql(site, table => $"ALTER TABLE {table} DROP IF EXISTS {Name(site)}"), "mysql"),
        new("note a moment", 2, NoteMoment),
    ];

    /// <summary>Dr gives a change the time at which it received it, so a moment is kept away from changes.</summary>
    public static bool NoteMoment(Site site)
    {
        var period = site.Shell.Try("sleep 3").Period;
        site.Moments.Add(period.Until.AddSeconds(-0.5));
        return true;
    }

    public static bool PutFile(Site site, Item volume) =>
        site.Change($"put_file {volume.Name} {Name(site)} {Value(site)}", [volume]);

    private static string Name(Site site) => site.Pick("a", "b", "c");

    private static string Value(Site site) => $"v{site.Random.Next(100_000)}";

    private static bool On(Site site, Item[] items, Func<string, string> command)
    {
        var item = site.Pick(items);
        return site.Change(command(item.Name), [item]);
    }

    // A restore that failed may have left the table missing.
    private static bool Sql(Site site, Func<string, string> statement) =>
        site.IsUp("mariadb")
        && site.Pick(site.Tables) is var table
        && table.Read() != ""
        && site.Change($"sql \"{statement(table.Name)}\"", [table]);
}
