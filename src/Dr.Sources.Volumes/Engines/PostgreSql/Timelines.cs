using System.Globalization;
using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Chooses a timeline that no earlier restore or failover has used, without reading the site's archive.</summary>
internal static partial class Timelines
{
    // Lists the WAL of a directory that has the system identifier $3. One with a label was restored, and has not run since.
    private const string ListScript = """
        [ -f "$1/global/pg_control" ] && [ ! -e "$1/backup_label" ] || exit 0
        [ "$(od -An -N8 -tu8 "$1/global/pg_control" | tr -d ' ')" != "$3" ] || ls "$2/" | cut -c1-8 | uniq
        """;

    // One number is skipped for each minute, and more at first, when restores may follow each other quickly.
    private const int EarlySeconds = 600;
    private const int EarlyStepSeconds = 5;

    // A recovery starts a process for each number that it skips, so all weeks after the first share their numbers.
    private const int WeekMinutes = 7 * 24 * 60;

    public static async Task<long> ChooseAsync(StagedDatabase database, CancellationToken cancellationToken)
    {
        var plan = database.Plan;
        var present = await Task.WhenAll(database.All.Select(server => ReadHighestAsync(server, cancellationToken)));
        var hasAll = present.Length == plan.Servers.Count && plan.OtherMembers is null;
        return Choose(plan.LastTimeline, hasAll ? present : [.. present, 0], database.Now - plan.LastSeen);
    }

    /// <summary>
    /// The next number, if the files of all members show how far they have got. An archive's tools find a timeline by counting up, so
    /// numbers are skipped only otherwise: more than failovers can have used, and more than an earlier restore has skipped. Pure.
    /// </summary>
    /// <param name="recorded">The highest in any point.</param>
    /// <param name="present">For each member, the highest in the files that are replaced; 0 if those are gone.</param>
    /// <param name="unseen">The time since the newest point.</param>
    public static long Choose(long recorded, IReadOnlyList<long> present, TimeSpan unseen)
    {
        var next = Math.Max(recorded, present.Max()) + 1;
        if (!present.Contains(0) && present.Max() >= recorded)
        {
            return next;
        }

        var seconds = (long)unseen.Duration().TotalSeconds;
        var minutes = seconds / 60;
        var late = minutes < WeekMinutes ? minutes : WeekMinutes + (minutes % WeekMinutes);
        return next + 1 + (Math.Min(seconds, EarlySeconds) / EarlyStepSeconds) + late;
    }

    private static async Task<long> ReadHighestAsync(StagedServer server, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell(
            ListScript,
            server.ReplacedPath("."),
            server.ReplacedPath("pg_wal"),
            server.Plan.Member.Group
        );
        var output = (await server.Host.RunAsync(command, cancellationToken)).Output;
        return Number()
            .Matches(output)
            .Select(match => long.Parse(match.Value, NumberStyles.HexNumber, null))
            .DefaultIfEmpty()
            .Max();
    }

    [GeneratedRegex("^[0-9A-F]{8}$", RegexOptions.Multiline)]
    private static partial Regex Number();
}
