using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Decides whether the running servers of a restored PostgreSQL work together.</summary>
internal static class ReplicationCheck
{
    // A segment without a record is not switched, and the commit of this transaction is one.
    private const string SwitchSegment = """ -c "SELECT txid_current()" -c "SELECT pg_switch_wal()" """;

    /// <inheritdoc cref="IServerRecovery.FindProblemAsync"/>
    public static async Task<string?> RunAsync(RunningDatabase database, CancellationToken cancellationToken)
    {
        var servers = database.Logins.Cast<PostgreSqlLogin>().ToList();
        var first = database.Plan.First.Member;
        if (servers.Find(server => server.State?.Identifier != first.Group) is { } other)
        {
            return $"{NameOf(other)} {(other.State is null ? "does not report its state" : "has another database than the point")}";
        }

        var primaries = servers.FindAll(server => !server.State!.IsReplica);
        if (primaries is [var primary])
        {
            return OfReplication(primary, [.. servers.Except(primaries)], database.Timeline)
                ?? (database.IsIsolated ? null : await OfArchiveAsync(primary, cancellationToken));
        }

        if (primaries.Count > 1)
        {
            return $"{string.Join(" and ", primaries.Select(NameOf))} are primaries";
        }

        if (first.Role != MemberRole.Replica)
        {
            return "no member takes writes";
        }

        return database.IsIsolated || servers[0].State is { IsStreaming: true } or { FollowsArchive: true }
            ? null
            : $"{NameOf(servers[0])} does not follow its primary";
    }

    private static string? OfReplication(PostgreSqlLogin primary, List<PostgreSqlLogin> replicas, long? timeline)
    {
        var state = primary.State!;
        if (timeline is { } restored && !state.DescendsFrom(restored))
        {
            return $"the primary {NameOf(primary)} does not continue the restored timeline {restored}";
        }

        // Patroni sets a member up like that until it has found the leader.
        replicas.RemoveAll(replica => replica.State is { FollowsArchive: true, PatroniScope: null });
        if (
            replicas.Find(replica =>
                !replica.State!.IsStreaming || replica.State.Timeline != state.Timeline || state.Followers == 0
            ) is
            { } apart
        )
        {
            return $"{NameOf(apart)} does not follow the primary {NameOf(primary)}";
        }

        return state.LacksStandby ? $"commits on {NameOf(primary)} wait for a synchronous standby" : null;
    }

    private static async Task<string?> OfArchiveAsync(PostgreSqlLogin primary, CancellationToken cancellationToken)
    {
        var state = primary.State!;
        if (!state.HasArchiver)
        {
            return null;
        }

        if (state.Failing is { } file)
        {
            return $"{NameOf(primary)} cannot archive {file}";
        }

        if (state.LastArchived is { } last && WalRange.IsSegment(last) && last[..8] == $"{state.Timeline:X8}")
        {
            return null;
        }

        // If the archiver hangs, each further segment would only take space.
        const string UnlessWaiting = """set -- pg_wal/archive_status/*.ready; [ ! -e "$1" ] || exit 0; """;
        await primary.Server.Process.RunAsync(
            UnlessWaiting + PostgreSqlLogin.Psql + SwitchSegment,
            primary.Variables,
            cancellationToken
        );
        return $"{NameOf(primary)} has not archived a WAL segment yet";
    }

    private static string NameOf(PostgreSqlLogin login) => login.Server.Data.Volume.Name;
}
