namespace Dr.Histories;

/// <summary>
/// The commands of Dr that change no source. A fault may make any of them fail, so the invariants check only their effects.
/// </summary>
internal static class Jobs
{
    public static IReadOnlyList<Operation> All { get; } =
    [
        new("backup", 7, site => Run(site, "dr-service backup site")),
        new("copy", 4, site => Run(site, "dr-service copy site")),
        new("prune", 4, site => Run(site, $"dr-service prune site --store {site.PickStore().Name}")),
        new("prove", 2, site => Run(site, $"dr-service prove site --store {site.PickStore().Name}")),
        new(
            "verify",
            2,
            site =>
                OnPoint(
                    site,
                    (store, id) => site.Dr($"dr-restore verify {id} --depth opened --record --store {store.Name}")
                )
        ),
        new("hold", 1, site => OnPoint(site, (store, id) => Hold(site, store, id))),
        new("release", 1, Release),
    ];

    public static Operation Service { get; } =
        new(
            "start or stop the service",
            4,
            site => site.IsServiceRunning ? StopService(site, "TERM") : StartService(site)
        );

    public static bool StartService(Site site)
    {
        site.Shell.Run("start_service");
        site.IsServiceRunning = true;
        return true;
    }

    public static bool StopService(Site site, string signal)
    {
        site.Shell.Run($"stop service {signal}");
        site.IsServiceRunning = false;
        return true;
    }

    public static bool Run(Site site, string command)
    {
        var result = site.Dr(command);

        // The service may hold the lease.
        HistoryException.Require(
            5,
            site.AllowsFaults || result.ExitCode is 0 or 10 or 11,
            $"without any fault, {result}"
        );
        return true;
    }

    private static bool OnPoint(Site site, Action<Store, string> action)
    {
        var store = site.PickStore();
        if (store.Points() is not [_, ..] points)
        {
            return false;
        }

        action(store, site.Pick(points).Id);
        return true;
    }

    private static void Hold(Site site, Store store, string id)
    {
        if (
            site.Dr($"dr-service hold site {id} --because history --store {store.Name}").ExitCode == 0
            && site.IsUp(store.Name)
        )
        {
            store.Held.Add(id);
        }
    }

    private static bool Release(Site site)
    {
        var store = site.PickStore();
        if (store.Held.Min() is not { } id)
        {
            return false;
        }

        // A release is copied to the other store.
        Array.ForEach(site.Stores, each => each.Held.Remove(id));
        return Run(site, $"dr-service release site {id} --store {store.Name}");
    }
}
