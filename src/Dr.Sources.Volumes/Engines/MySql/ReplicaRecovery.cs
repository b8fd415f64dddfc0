using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>
/// Gives a primary its binary logs back, up to the position of its data. Each replica was copied before it, and catches up from those
/// with its own filters and settings.
/// </summary>
internal sealed class ReplicaRecovery(StagedDatabase database)
{
    private const string RemoveLogs = $"""rm -f "$1"{MySqlCopy.LogNumber} dr-restore.index dr-restore.position""";

    // A shutdown removes the temporary tablespace.
    private const string DetectRunning = "[ ! -e ibtmp1 ] || echo running";

    // MariaDB records the id of each applied transaction in a table, also if it connects by file and position.
    private const string UseGtids = """
        set -e
        for file in dr-restore.master*.info; do
          [ -f "$file" ] || continue
          sed -i 's/^using_gtid=0/using_gtid=2/' "$file"
          mv "$file" "${file#dr-restore.}"
          echo changed
        done
        """;

    private static readonly string s_recoverClone = EmbeddedScript.Read(typeof(ReplicaRecovery), "recover-clone.sh");
    private static readonly string s_cutLogs = EmbeddedScript.Read(typeof(ReplicaRecovery), "cut-logs.sh");

    private readonly PlannedDatabase _plan = database.Plan;
    private readonly List<ManualStep> _steps = [];
    private readonly List<string> _done = [];

    /// <summary>By <see cref="MemberFacts.Copy"/>: the names of the binary logs that a server has again.</summary>
    private readonly Dictionary<string, string[]> _logs = [];

    public async Task<RecoveredDatabase> RunAsync(CancellationToken cancellationToken)
    {
        if (_plan.Servers.Count > 1 && _plan.Servers.Any(server => server.Member.Role == MemberRole.Peer))
        {
            var claims = string.Join(", ", _plan.Servers.Select(server => server.Claim));
            _steps.Add(
                new(
                    $"may have replicas among {claims}, and the point lacks their positions",
                    ManualSteps.SetUpReplicas(_plan)
                )
            );
        }
        else if (_plan.First.Has(MemberFacts.GroupReplication))
        {
            _steps.Add(ManualSteps.GroupReplication);
        }
        else
        {
            await RecoverAllAsync(cancellationToken);
        }

        return new(string.Join("; ", _done.DefaultIfEmpty("has the files of the point")))
        {
            Steps = _steps,
            Doubt = FindDoubt(),
        };
    }

    private static bool IsOnlineCopy(PlannedServer server) =>
        server.Has(MemberFacts.Copy) && server.Database.Consistency == Consistency.Database;

    private static bool WasStopped(PlannedServer server) =>
        !server.Has(MemberFacts.Copy) && server.Database.Consistency == Consistency.Unchanged;

    /// <summary>Where the sandbox has <see cref="MemberFacts.Logs"/>.</summary>
    private static string LogsOf(PlannedServer server)
    {
        var path = server.Fact(MemberFacts.Logs);
        var part = (server.Database.Parts ?? []).ToList().FindIndex(part => part.Name == Path.GetDirectoryName(path));
        return part < 0 ? $"./{server.Fact(MemberFacts.RelativeLogs)}" : $"/dr/{part + 1}/{Path.GetFileName(path)}";
    }

    private static string[] RelayLogsOf(PlannedServer server)
    {
        string[] paths = [$"{server.Fact(MemberFacts.RelayLogs)}", $"{server.Fact(MemberFacts.RelayIndex)}"];
        return paths.Any(path => path.Contains('/'))
            ? throw new RecoveryException(
                $"{server.Claim} has no GTIDs, and its relay logs have a directory of their own"
            )
            : paths;
    }

    // It may follow another replica, whose logs are left out, or need logs that were purged.
    private ManualStep? FindDoubt() =>
        !WasStopped(_plan.First) && _plan.Servers.FirstOrDefault(WasStopped) is { } stopped && _steps.Count == 0
            ? ManualSteps.NotFollowing(_plan, stopped, "was stopped during the backup, and Dr has not seen it follow")
            : null;

    private async Task RecoverAllAsync(CancellationToken cancellationToken)
    {
        foreach (var server in database.All.Where(server => IsOnlineCopy(server.Plan)))
        {
            if (_plan.Servers.Count > 1)
            {
                await RecoverAsync(server, cancellationToken);
            }
            else if (server.Plan.Has(MemberFacts.Logs))
            {
                await server.RunAsync(RemoveLogs, [LogsOf(server.Plan)], cancellationToken);
            }
        }

        foreach (var replica in database.All.Where(server => server.Plan.Member.Role == MemberRole.Replica))
        {
            await ConnectAsync(replica, cancellationToken);
        }
    }

    private async Task RecoverAsync(StagedServer server, CancellationToken cancellationToken)
    {
        var stored = server.Plan;
        if (!_plan.IsMariaDb())
        {
            string[] parameters =
            [
                $"{stored.Database.Version}",
                .. RelayLogsOf(stored),
                .. MySqlSettings.Options(stored.Database.Settings),
            ];
            await server.RunWithProgramsAsync(s_recoverClone, parameters, cancellationToken);
        }

        if (stored.Fact(MemberFacts.LogIndex) is { } index)
        {
            var names = await server.RunAsync(s_cutLogs, [LogsOf(stored), index], cancellationToken);
            _logs[stored.Fact(MemberFacts.Copy)!] = names.Split('\n');
            _done.Add($"{stored.Claim} has its binary logs, from which its replicas catch up");
        }
    }

    private async Task ConnectAsync(StagedServer server, CancellationToken cancellationToken)
    {
        var replica = server.Plan;
        var obstacle = WasStopped(replica)
            ? await FindObstacleOfStoppedAsync(server, cancellationToken)
            : FindObstacle(replica);
        if (obstacle is not null)
        {
            _steps.Add(ManualSteps.NotFollowing(_plan, replica, obstacle));
            return;
        }

        if (!_plan.IsMariaDb() || !IsOnlineCopy(replica))
        {
            return;
        }

        if ((await server.RunAsync(UseGtids, [], cancellationToken)).Contains("changed", StringComparison.Ordinal))
        {
            _done.Add($"{replica.Claim} now has MASTER_USE_GTID=slave_pos");
        }

        if (replica.Fact(MemberFacts.Delay) is { } seconds)
        {
            _steps.Add(ManualSteps.Delay(replica, seconds));
        }
    }

    private string? FindObstacle(PlannedServer replica)
    {
        if (replica.Fact(MemberFacts.Obstacle) is { } recorded)
        {
            return recorded;
        }

        if (!IsOnlineCopy(replica) || !_logs.TryGetValue(replica.Fact(MemberFacts.Source) ?? "", out var logs))
        {
            return "was not copied together with the binary logs of its primary";
        }

        return replica.Fact(MemberFacts.SourceLog) is { } needed && !logs.Contains(needed)
            ? $"needs {needed}, which its primary has purged"
            : null;
    }

    // Its files are complete. It is behind its primary, unless it was only idle.
    private async Task<string?> FindObstacleOfStoppedAsync(StagedServer replica, CancellationToken cancellationToken)
    {
        var primary = _plan.First;
        if (primary.Member.Role != MemberRole.Primary)
        {
            return "was stopped, and Dr cannot determine its primary";
        }

        if (
            (await replica.RunAsync(DetectRunning, [], cancellationToken)).Contains("running", StringComparison.Ordinal)
        )
        {
            return "was not shut down, and may have been copied after its primary";
        }

        return WasStopped(primary) || _logs.ContainsKey(primary.Fact(MemberFacts.Copy) ?? "")
            ? null
            : "was stopped, and the point lacks the binary logs of its primary";
    }
}
