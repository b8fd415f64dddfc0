using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Dr.Histories;

/// <summary>One restore, checked against invariants 1 to 3.</summary>
/// <param name="items">Its target. The first one determines the source.</param>
internal sealed partial class Restore(Site site, string arguments, Item[] items)
{
    // How far the time that Dr gives a change may be from the change itself, on a busy machine.
    private static readonly TimeSpan s_tolerance = TimeSpan.FromSeconds(2);

    /// <summary>The servers that the target needs.</summary>
    public string[] Servers { get; init; } = [];

    /// <summary>Reads an item from a target beside the source; null for a restore in place.</summary>
    public Func<Item, string>? ReadBeside { get; init; }

    /// <summary>Whether the command is <c>restore</c>, and not <c>run</c>.</summary>
    public bool IsTargeted { get; init; }

    /// <summary>A command that prints what a database's own engine finds wrong in the target. It runs before <see cref="After"/>.</summary>
    public string? EngineCheck { get; init; }

    public string? Before { get; init; }

    public string? After { get; init; }

    private string Source => items[0].Source;

    public bool RunAtRandom()
    {
        var store = site.PickStore();
        if (!site.IsUp(Servers) || store.Points() is not [_, ..] points)
        {
            return false;
        }

        var point = site.Pick("latest", "latest", "latest-proven", site.Pick(points).Id, site.Pick(points).Id);
        var at = site.Pick(null, null, "now", "noted", "new");
        if (at == "new" || (at == "noted" && site.Moments.Count == 0))
        {
            Writes.NoteMoment(site);
        }

        if (at is "noted" or "new")
        {
            at = $"{(at == "new" ? site.Moments[^1] : site.Pick(site.Moments)):yyyy-MM-dd'T'HH:mm:ss.fff'Z'}";
        }

        Run(store, point, at);
        return true;
    }

    public CommandResult Run(Store store, string point, string? at)
    {
        var (from, before) = (DateTimeOffset.UtcNow, store.Points());
        RunIfSet(Before);
        var result = Complete(
            $"dr-restore {(IsTargeted ? "restore --from" : "run")} {point} {arguments}{(at is null ? "" : $" --at {at}")} --store {store.Name} --yes --json",
            store
        );
        var contents = result.IsCompleted && ReadBeside is not null ? items.Select(ReadBeside).ToList() : null;
        var damage = result.IsCompleted && EngineCheck is not null ? site.Shell.Try(EngineCheck).Require().Output : "";
        RunIfSet(After);
        if (ReadBeside is null)
        {
            Site.Record(items, new Period(from, DateTimeOffset.UtcNow), isAtomic: false);
        }

        site.CheckUnchanged();
        if (result.IsCompleted)
        {
            var id = PointId().Match($"{result.Json!["origin"]}").Value;
            var used = before.Concat(store.Points()).FirstOrDefault(candidate => candidate.Id == id);
            CheckPoint(result, point, at, id, before, store);
            foreach (var (item, content) in items.Zip(contents ?? items.Select(item => item.Read())))
            {
                CheckContent(result, item, content, damage, at, used, store);
            }
        }
        else if (at is null && point != "latest")
        {
            CheckNotProven(result, store, point, before);
        }

        return result;
    }

    // A run that was killed is resumed, as its documentation says.
    private CommandResult Complete(string command, Store store)
    {
        var known = Runs();
        var result = site.Dr(command);
        return result.WasKilled && Runs().Except(known).FirstOrDefault() is { } run
            ? site.Dr($"dr-restore resume {run} --store {store.Name} --json")
            : result;

        static string[] Runs() =>
            Directory.Exists("state/runs")
                ? [.. Directory.GetDirectories("state/runs").Select(path => Path.GetFileName(path))]
                : [];
    }

    private void CheckPoint(
        CommandResult result,
        string requested,
        string? at,
        string id,
        List<Point> points,
        Store store
    )
    {
        HistoryException.Require(
            1,
            !PointId().IsMatch(requested) || requested == id,
            $"{id} was restored instead of {requested}"
        );
        if (
            result.ExitCode == 0
            && requested == "latest"
            && at is null
            && store.Damaged.Count == 0
            && points[^1] is { HasWarnings: false } newest
        )
        {
            HistoryException.Require(
                1,
                string.CompareOrdinal(id, newest.Id) >= 0,
                $"{id} was restored, but {newest.Id} is the latest"
            );
        }
    }

    private void CheckContent(
        CommandResult result,
        Item item,
        string content,
        string damage,
        string? at,
        Point? point,
        Store store
    )
    {
        var rows = (result.Json!["rows"]?.AsArray() ?? [])
            .Where(row =>
                $"{row!["part"]}" == Source
                && $"{row["name"]}" is var name
                && !name.StartsWith("settings", StringComparison.Ordinal)
            )
            .ToList();
        if (
            result.ExitCode != 0
            && (rows.Count == 0 || rows.Exists(row => $"{row!["state"]}" is not ("reached" or "older")))
        )
        {
            return;
        }

        var stated = rows.Select(row => (DateTimeOffset?)row!["moment"]).Min();
        var isReached = rows.TrueForAll(row => $"{row!["state"]}" == "reached");
        var period =
            isReached && at is not (null or "now") ? Around(DateTimeOffset.Parse(at, null), TimeSpan.Zero)
            : Source == "volumes" && stated is { } start ? CopyAt(start, store, point, isOwn: isReached && at is null)
            : isReached && at is null ? point?.Capture
            : stated is { } moment ? CaptureAt(moment, point)
            : new Period(point?.Capture.From ?? DateTimeOffset.MinValue, result.Period.From);
        HistoryException.Require(
            1,
            period is null || item.Had(content, period),
            $"exit {result.ExitCode}, but {item.Source} {item.Name} was not like this from {period}:\n  restored: {content}\n  recorded: {string.Join("\n  recorded: ", item.ContentsIn(period ?? result.Period))}"
        );
        HistoryException.Require(
            1,
            damage == "" || (period is not null && item.IsUndefinedIn(period)),
            $"exit {result.ExitCode}, but the database on {item.Name} is damaged: {damage}"
        );
    }

    // A volume is copied by the capture of its namespace, before or after the point. A prune may have removed that capture.
    private Period CopyAt(DateTimeOffset start, Store store, Point? point, bool isOwn)
    {
        var capture = store
            .CapturesOf(site.NamespaceOf(items[0]))
            .Find(period => period.Overlaps(Around(start, TimeSpan.Zero)));
        if (isOwn && point?.DueAt > start)
        {
            return point.Capture with { From = point.DueAt.Value };
        }

        return new Period(
            start,
            capture?.Until ?? (point?.Capture.Until > start ? point.Capture.Until : start + s_tolerance)
        );
    }

    // A row gives the start of a capture, which takes some time.
    private static Period CaptureAt(DateTimeOffset moment, Point? point) =>
        point is not null && point.Capture.Overlaps(Around(moment, TimeSpan.Zero))
            ? point.Capture with
            {
                From = point.Capture.From - s_tolerance,
            }
            : Around(moment, s_tolerance);

    private static Period Around(DateTimeOffset moment, TimeSpan tolerance) =>
        new(moment - tolerance, moment + tolerance);

    // 11 is another run, which the history does not wait for. A namespace may have been empty in the point.
    private void CheckNotProven(CommandResult result, Store store, string point, List<Point> points)
    {
        if (
            result.WasKilled
            || result.ExitCode == 11
            || result.Error.Contains("matches no object", StringComparison.Ordinal)
            || result.Command.Contains(" resume ", StringComparison.Ordinal)
        )
        {
            return;
        }

        var listed = site.Dr($"dr-restore list --store {store.Name} --json").Json?["points"] as JsonArray ?? [];
        var id = listed
            .Where(point => $"{point!["state"]}" == "proven")
            .Select(point => $"{point!["id"]}")
            .Where(proven => point == "latest-proven" || proven == point)
            .Max();
        HistoryException.Require(
            3,
            points.Find(candidate => candidate.Id == id)?.Sources.Contains(Source) != true
                || !site.Dr($"dr-restore verify {id} --store {store.Name}").IsCompleted,
            $"{id} is proven and verified, but {result}"
        );
    }

    private void RunIfSet(string? command)
    {
        if (command is not null)
        {
            site.Shell.Run(command);
        }
    }

    [GeneratedRegex(@"\d{8}T\d{6}Z-[0-9a-f]{6}", RegexOptions.None, 1000)]
    private static partial Regex PointId();
}
