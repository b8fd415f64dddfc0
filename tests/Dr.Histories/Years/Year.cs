namespace Dr.Histories.Years;

/// <summary>A history in which the service is left alone for a year. See docs/design/histories.md.</summary>
internal static class Year
{
    private const int NightsInMonth = 5;

    /// <inheritdoc cref="History.Run"/>
    public static bool Run(int seed, int nights, string logs)
    {
        using var log = new StreamWriter(Path.Combine(logs, "history.log")) { AutoFlush = true };
        using var chat = new Chat();
        var year = new YearSite(new Site(new Shell(log), chat) { Focus = "volumes" });
        var names = new List<string>();
        year.Check(() =>
        {
            chat.Start();
            Install(year);
            RunNights(year, nights, new Random(seed), names);
            HistoryException.Require(
                13,
                year.LoggedCaptures >= nights / NightsInMonth / 3,
                $"only {year.LoggedCaptures} restored captures have relied on the log"
            );
        });
        File.WriteAllLines(Path.Combine(logs, "operations.txt"), names);
        if (!year.HasFailed)
        {
            Console.WriteLine($"seed {seed}: {nights} nights passed");
            return true;
        }
        Console.WriteLine(
            $"seed {seed} FAILED after {year.Nights} nights\nlogs: {logs}\nreplay: tests/Dr.Histories/run --year {seed} {nights}"
        );
        Shell.Read($"cp -r logs state disks/* clock dr.yaml keys sockets/*.log '{logs}' 2>/dev/null || true");
        return false;
    }

    private static void Install(YearSite year)
    {
        string[] claims =
        [
            YearSite.Database,
            "shop/files",
            "mail/queue",
            "media/data",
            "wiki/data",
            "blog/data",
            "legacy/data",
            "search/data-index-0",
            "search/data-index-1",
        ];
        year.Change($"create_year {year.Clock.SecondsAgo} '{Clock.Schedule}' {Clock.Objective}", claims);
        year.Disposable.Add("legacy");
        year.Site.Dr("dr-service backup site").Require();
        Jobs.StartService(year.Site);
        year.GoodPoint = new Night(year).AwaitJobs(year.Clock.Now.AddHours(-1));
    }

    private static void RunNights(YearSite year, int nights, Random seeds, List<string> names)
    {
        var site = year.Site;
        var events = new Events(year);
        var night = new Night(year);
        // Each fault has its turn before any has a second one.
        var faults = new List<Operation>();
        while (year.Nights < nights)
        {
            site.Random = new Random(seeds.Next());
            var isEnding = nights - year.Nights <= 2;
            foreach (var subject in site.Faults.Keys.Where(_ => isEnding || site.OneIn(2)).ToList())
            {
                Faults.End(site, subject);
                names.Add($"{year.Nights} repair {subject}");
            }
            events.Work();
            var first = Operation.RunOne(site, events.All);
            var second = Operation.RunOne(site, [.. events.All.Where(other => other.Name != first.Name)]);
            names.AddRange($"{year.Nights} {first.Name}", $"{year.Nights} {second.Name}");
            faults = faults.Count > 0 ? faults : [.. new Losses(year).All];
            // A second fault is likely while the first one stands.
            if (
                !isEnding
                && site.OneIn(site.Faults.Count == 1 ? 2 : 4)
                && faults.Shuffled(site).Find(fault => fault.Run(site)) is { } fault
            )
            {
                faults.Remove(fault);
                names.Add($"{year.Nights} FAULT {fault.Name}");
            }
            night.Run(withLastHour: (year.Nights + 1) % NightsInMonth == 0);

            if (year.Nights % NightsInMonth == 0 || year.Nights == nights)
            {
                year.Check(new Month(year).Check);
            }
        }
    }

    private static List<Operation> Shuffled(this List<Operation> operations, Site site) =>
        [.. operations.OrderBy(_ => site.Random.Next())];
}
