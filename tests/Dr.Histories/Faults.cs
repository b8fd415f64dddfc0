namespace Dr.Histories;

/// <summary>What goes wrong. A fault that lasts is added to <see cref="Site.Faults"/> with the action that ends it.</summary>
internal static class Faults
{
    public static IReadOnlyList<Operation> All { get; } =
    [
        new("end a fault", 8, site => site.Faults.Count > 0 && End(site, site.Pick([.. site.Faults.Keys]))),
        new("stop a server", 3, StopServer),
        new(
            "unmount a store",
            1,
            site => OnStore(site, store => $"unmount_store {store}", store => $"mount_store {store}")
        ),
        new("fill a store", 1, site => OnStore(site, store => $"fill_store {store}", store => $"free_store {store}")),
        new(
            "take a store away",
            1,
            site =>
                OnStore(
                    site,
                    store => $"unmount_store {store}; rmdir {store} || true",
                    store => $"mkdir -p {store}; mount_store {store}"
                )
        ),
        new("hide a volume", 1, HideVolume, "volumes"),
        new("end a pod", 1, site => site.IsUp(Site.PodServers) && site.Change("end_pods true", []), "volumes"),
        new("move a pod during a backup", 3, MoveDuringBackup, "volumes"),
        new("damage a file", 3, site => Damage(site, site.Pick("points", "points", "segments", "proofs"))),
        new("damage volume data", 3, DamageVolumes, "volumes"),
        new("lose and refill the primary store", 1, Refill),
        new("lose a point", 2, LosePoint),
        new("compact etcd", 1, site => site.Change("compact_etcd", [site.Keys]), "etcd"),
        new("purge the binary log", 1, site => site.Change("purge_binary_log", site.Tables), "mysql"),
        new(
            "restore etcd by other means",
            2,
            site => site.Change("restore_etcd_by_other_means", [site.Keys, .. site.Namespaces]),
            "etcd"
        ),
        new(
            "restore the database by other means",
            2,
            site => site.Change("restore_database_by_other_means", site.Tables, isAtomic: false),
            "mysql"
        ),
        new("kill the service", 1, site => site.IsServiceRunning && Jobs.StopService(site, "KILL")),
        new("kill a command", 3, Kill),
        new("overlap two commands", 3, Overlap),
    ];

    public static bool End(Site site, string subject)
    {
        // The API server does not start without etcd.
        if (subject == "api" && !site.IsUp("etcd"))
        {
            End(site, "etcd");
        }

        if (site.Faults.Remove(subject, out var end))
        {
            end();
        }

        return true;
    }

    private static bool Start(Site site, string subject, Action start, Action end)
    {
        if (!site.Faults.TryAdd(subject, end))
        {
            return false;
        }

        start();
        return true;
    }

    private static bool StopServer(Site site)
    {
        var server = site.Pick("etcd", "api", "mariadb", "node1", "node2");
        return Start(site, server, () => site.Shell.Run($"stop {server}"), () => site.Shell.Run($"start_{server}"));
    }

    private static bool OnStore(Site site, Func<string, string> start, Func<string, string> end)
    {
        var store = site.PickStore().Name;
        return Start(site, store, () => site.Shell.Run(start(store)), () => site.Shell.Run(end(store)));
    }

    // As if its disk were not mounted: the directory is there, and empty.
    private static bool HideVolume(Site site)
    {
        var volume = site.Pick(site.Volumes[..2]);
        var (folder, hidden) = ($"volumes/{volume.Name}", $"disks/{volume.Name}");
        var (stop, start) = ($"stop_ledger {volume.Name}", $"start_ledger {volume.Name}");
        return Start(
            site,
            folder,
            () => site.Change($"{stop}; mv {folder} {hidden}; mkdir {folder}", [volume], isAtomic: false),
            () => site.Change($"{stop}; rm -rf {folder}; mv {hidden} {folder}; {start}", [volume], isAtomic: false)
        );
    }

    private static bool MoveDuringBackup(Site site)
    {
        if (!site.IsUp(Site.PodServers))
        {
            return false;
        }

        var command = $"sleep {site.Random.NextDouble() * 5:F1}; move_pod {site.Pick(1, 2)}";
        var move = Task.Run(() => site.Shell.Run(command));
        site.Dr("dr-service backup site");
        move.Wait();
        return true;
    }

    private static bool DamageVolumes(Site site) =>
        Damage(
            site,
            site.OneIn(4)
                ? "volumes/captures"
                : $"volumes/namespaces/{site.NamespaceOf(site.Pick(site.Volumes))}/volumes/data"
        );

    private static bool Damage(Site site, string part)
    {
        var store = site.PickStore();
        var folder = $"{store.Folder}/{part}";
        if (
            !Directory.Exists(folder)
            || Shell.Read($"find {folder} -type f ! -name '.*' 2>/dev/null | sort || true") is not [_, ..] files
        )
        {
            return false;
        }

        var file = site.Pick(files.Split('\n'));
        var isNew = Start(
            site,
            file,
            () =>
            {
                // The service may have pruned it meanwhile.
                site.Shell.Try($"damage {file} {site.Pick("flip", "delete")}");
                store.Damaged.Add(file);
                store.Reset();
            },
            () =>
            {
                End(site, store.Name);
                site.Shell.Try($"repair {file}");
                store.Damaged.Remove(file);
                store.Reset();
            }
        );

        if (isNew && part == "segments")
        {
            Promises.Check(site, store, file.Contains("/etcd/", StringComparison.Ordinal) ? "etcd" : "mysql");
        }

        // Invariant 3 matters most before any job has noticed the damage.
        if (isNew && site.OneIn(2))
        {
            var restore = part.StartsWith("volumes", StringComparison.Ordinal)
                ? Restores.Volume(site, site.Pick(site.Volumes))
                : site.Pick(Restores.EtcdBeside(site), Restores.DatabaseBeside(site));
            if (site.IsUp(restore.Servers))
            {
                restore.Run(store, "latest-proven", null);
            }
        }

        return isNew;
    }

    // As in runbooks/store-lost.md.
    private static bool Refill(Site site)
    {
        if (site.Faults.Count > 0 || site.IsServiceRunning || site.Offsite.Points().Count == 0)
        {
            return false;
        }

        site.Shell.Run("rm -r primary/dr");
        site.Primary.Reset();
        site.Dr("dr-service copy site --from offsite");
        return true;
    }

    private static bool LosePoint(Site site)
    {
        if (site.Faults.Count > 0 || site.Primary.Points() is not [_, _, ..] points)
        {
            return false;
        }

        Alerts.CheckLoss(site, points[^1].Id);
        return true;
    }

    private static bool Kill(Site site)
    {
        site.KillAfter = TimeSpan.FromSeconds(0.5 + (site.Random.NextDouble() * 4));
        Operation.RunOne(site, [.. Jobs.All, .. Restores.All]);
        return true;
    }

    private static bool Overlap(Site site)
    {
        var (command, delay) = (
            $"dr-service {site.Pick("backup", "prune", "copy")} site",
            site.Random.NextDouble() * 2
        );
        var other = Task.Run(() => site.Shell.Try($"sleep {delay:F1}; {command}"));
        Operation.RunOne(site, [.. Jobs.All, .. Restores.All]);
        other.Wait();
        return true;
    }
}
