using System.Globalization;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>What a node shows of the time since the point. See <c>read-replaced.sh</c>.</summary>
/// <param name="Present">The highest timeline in the files that are replaced; 0 if those are gone.</param>
/// <param name="Restored">The highest timeline that an earlier run has put in place there; 0 if none has.</param>
/// <param name="Waiting">The oldest segment that the replaced files have not archived; null if there is none.</param>
/// <param name="Output">For <see cref="FoundTraits"/>.</param>
internal sealed record LaterHistory(long Present, long Restored, string? Waiting, string Output)
{
    private const string WriteScript = """umask 077; mkdir -p "${1%/*}" && echo "$2" >"$1" """;

    private static readonly string s_read = EmbeddedScript.Read(typeof(LaterHistory), "read-replaced.sh");

    public static async Task<LaterHistory> ReadAsync(StagedServer server, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell(
            s_read,
            server.ReplacedPath("."),
            server.ReplacedPath("pg_wal"),
            server.Plan.Member.Group,
            server.Marker,
            SuffixOf(server)
        );
        var output = await server.Host.RequireAsync(
            $"read the timelines of {server.Plan.Claim}",
            command,
            cancellationToken
        );
        output += server.Replaced;
        var values = output.Split('\n').Select(line => line.Split(' ')).ToLookup(words => words[0], words => words[^1]);
        return new(Highest(values["present"]), Highest(values["restored"]), values["waiting"].FirstOrDefault(), output);
    }

    /// <summary>The user may put the old files back, and then only this shows that the timeline was used.</summary>
    public static Task RecordAsync(StagedServer server, long timeline, CancellationToken cancellationToken) =>
        server.Host.RequireAsync(
            $"record the timeline of {server.Plan.Claim}",
            HostCommand.Shell(WriteScript, server.Marker + SuffixOf(server), $"{timeline:X8}"),
            cancellationToken
        );

    // The identifier was reported by the server, so it is not trusted in a path.
    private static string SuffixOf(StagedServer server) =>
        $".timeline-{ClaimName.Of(server.Plan.Claim).Namespace}-{string.Concat(server.Plan.Member.Group.Where(char.IsAsciiDigit))}";

    private static long Highest(IEnumerable<string> numbers) =>
        numbers
            .Select(text => long.TryParse(text, NumberStyles.HexNumber, null, out var number) ? number : 0)
            .DefaultIfEmpty()
            .Max();
}
