namespace Dr.Histories;

/// <summary>One history. It runs in namespaces of its own.</summary>
internal static class History
{
    // A shorter history would consist of little else.
    private const int MinLengthForCaptures = 20;

    private static readonly string[] s_sources = ["volumes", "etcd", "mysql", "objects"];

    /// <returns>False if it failed, after it has printed why.</returns>
    public static bool Run(int seed, int length, string logs)
    {
        using var log = new StreamWriter(Path.Combine(logs, "history.log")) { AutoFlush = true };
        using var chat = new Chat();
        var site = new Site(new Shell(log), chat)
        {
            AllowsFaults = seed % 5 != 0,
            Focus = s_sources[seed % s_sources.Length],
        };
        Operation[] operations =
        [
            .. Writes.All,
            .. Jobs.All,
            Jobs.Service,
            .. Restores.All,
            Promises.Operation,
            .. site.AllowsFaults ? Faults.All : [],
            .. length >= MinLengthForCaptures ? Captures.All : [],
        ];
        var (seeds, names) = (new Random(seed), new List<string>());
        try
        {
            Site.Record(site.Items, site.Shell.Try("create_site").Require().Period, isAtomic: true);
            chat.Start();
            site.Dr("dr-service backup site").Require();
            if (seeds.Next(2) == 0)
            {
                site.Dr("dr-service prove site").Require();
            }

            site.Dr("dr-service copy site").Require();
            if (seeds.Next(4) != 0)
            {
                Jobs.StartService(site);
            }

            RunOperations(site, operations, length, seeds, names);
            site.Random = new Random(seeds.Next());
            Promises.Check(site, site.PickStore(), site.Pick("etcd", "mysql"));
            Recovery.Check(site);
            Array.ForEach(site.Stores, store => store.CheckRetention(site.Volumes));
            if (!site.AllowsFaults)
            {
                Alerts.CheckNone(site);
            }

            Console.WriteLine($"seed {seed}: {length} operations passed");
            return true;
        }
        catch (HistoryException exception)
        {
            Console.WriteLine(
                $"seed {seed} FAILED after {names.Count} operations:\n  {string.Join("\n  ", site.Shell.Commands)}\n{exception.Message}\n"
                    + $"logs: {logs}\nreplay: tests/Dr.Histories/run {seed} {length}"
            );
            Shell.Read($"cp -r logs state disks/* dr.yaml keys '{logs}' 2>/dev/null || true");
            return false;
        }
        finally
        {
            File.WriteAllLines(Path.Combine(logs, "operations.txt"), names);
            File.WriteAllLines(Path.Combine(logs, "alerts.txt"), chat.Messages);
        }
    }

    private static void RunOperations(Site site, Operation[] operations, int length, Random seeds, List<string> names)
    {
        var first = new Queue<string>(
            (Environment.GetEnvironmentVariable("DR_FIRST") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)
        );
        for (var left = length; left > 0; )
        {
            site.Random = new Random(seeds.Next());
            var fitting = Array.FindAll(operations, operation => operation.Length <= left);
            var done = first.TryDequeue(out var name) ? RunNamed(site, fitting, name) : Operation.RunOne(site, fitting);
            names.Add(done.Name);
            left -= done.Length;
            Array.ForEach(site.Stores, store => store.CheckRetention(site.Volumes));
        }
    }

    private static Operation RunNamed(Site site, Operation[] operations, string name) =>
        Array.Find(operations, operation => operation.Name == name) is { } named && named.Run(site)
            ? named
            : throw new HistoryException($"the operation '{name}' of DR_FIRST is unknown, or not possible here");
}
