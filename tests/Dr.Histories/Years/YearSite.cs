using System.Text.Json.Nodes;

namespace Dr.Histories.Years;

/// <summary>What a year knows about its site: the clock, the record of each claim, and what Dr is expected to report.</summary>
internal sealed class YearSite(Site site)
{
    public const string Database = "shop/db";

    public Site Site => site;

    public Clock Clock { get; } = new(site.Shell);

    /// <summary>By name, with those that were deleted.</summary>
    public Dictionary<string, Item> Claims { get; } = new() { [Database] = new(Database, "volumes", "read_orders") };

    /// <summary>The applications that exist and can be deleted.</summary>
    public List<string> Disposable { get; } = [];

    /// <summary>By claim: when it lost data that Dr must warn about.</summary>
    public Dictionary<string, DateTimeOffset> Losses { get; } = [];

    /// <summary>The claims whose last state Dr must list as gone, and when they went.</summary>
    public Dictionary<string, DateTimeOffset> Gone { get; } = [];

    /// <summary>By application: the last night that may still page for it.</summary>
    public Dictionary<string, int> Broken { get; } = [];

    /// <summary>The applications that the next night must page for.</summary>
    public List<string> Unreported { get; } = [];

    /// <summary>The moments before each jump of the clock, oldest first. During a jump, the time of a commit is not certain.</summary>
    public List<DateTimeOffset> Evenings { get; } = [];

    public bool HasFailed { get; private set; }

    /// <summary>How many have passed.</summary>
    public int Nights { get; set; }

    /// <summary>How many hourly captures that rely on the database's log have been restored.</summary>
    public int LoggedCaptures { get; set; }

    /// <summary>The newest point in which the database was intact.</summary>
    public string GoodPoint { get; set; } = "";

    public static string ApplicationOf(string claim) => claim.Split('/')[0];

    public static string VolumeOf(string claim) => claim == "media/data" ? "media-disk" : claim.Replace('/', '-');

    public static bool IsStored(string application) =>
        Directory.Exists($"primary/site/volumes/namespaces/{application}/volumes/snapshots");

    /// <summary>Whether no fault keeps an event from it, and Dr has had a night since its last one.</summary>
    public bool IsHealthy(string application) => Broken.GetValueOrDefault(application, -1) <= Nights;

    /// <summary>Runs a command that must succeed, and records the claims that it changes.</summary>
    public bool Change(string command, params IReadOnlyList<string> claims)
    {
        var period = Clock.Of(site.Shell.Try(command).Require().Period);
        foreach (var claim in claims)
        {
            Claims.TryAdd(claim, new(claim, "volumes", $"read_files {VolumeOf(claim)} | cksum"));
            Claims[claim].Record(period, isAtomic: false);
        }
        return true;
    }

    /// <summary>Prints a failed check and continues, so that one long run finds all problems.</summary>
    public void Check(Action check)
    {
        try
        {
            check();
        }
        catch (HistoryException exception)
        {
            HasFailed = true;
            Console.WriteLine($"night {Nights}: {exception.Message}");
        }
    }

    public JsonNode Status(string options = "")
    {
        var result = site.Dr($"dr-restore status --json {options}");
        return (options.Length == 0 ? result.Json?["clusters"]![0] : result.Json)
            ?? throw new HistoryException($"{result}");
    }
}
