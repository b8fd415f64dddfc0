using System.Text;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Segments;
using Dr.Sources.MySql.Binlog;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Preflight;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>Reads all changes before a schema is replaced, and refuses those that the server would reject. Changes nothing.</summary>
internal sealed class ReplayCheck(TargetServer server, TargetState target, PointScripts scripts)
{
    private const long MaxPacketLimit = 1 << 30;

    /// <exception cref="DrException">A statement of that many bytes exceeds the server's limit.</exception>
    public static void RefuseOversized(long size, long limit, string endpoint)
    {
        if (size + ReplayScript.PacketOverhead > limit)
        {
            var needed = (((size + ReplayScript.PacketOverhead) >> 20) + 1) << 20;
            throw new DrException(
                ErrorCode.Failed,
                $"cannot replay changes on {endpoint}: a change needs a statement of {HumanText.Size(size)}, and max_allowed_packet is {HumanText.Size(limit)}",
                needed > MaxPacketLimit
                    ? "restore an earlier moment or a later point, because no server accepts more than 1 GiB"
                    : $"SET GLOBAL max_allowed_packet = {needed} for the duration of the restore"
            );
        }
    }

    public static long LargestOf(IEnumerable<string> statements) =>
        statements.Select(Encoding.UTF8.GetByteCount).DefaultIfEmpty().Max();

    /// <exception cref="DrException">The replay would fail.</exception>
    public async Task RunAsync(MySqlRestorePlan plan, ChangeReplay replay, CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(cancellationToken);
        var script = await ChangesAction.CreateScriptAsync(session, plan, scripts, cancellationToken);
        var largest = 0L;
        await foreach (var record in replay.ReadAsync(cancellationToken))
        {
            if (record.Kind == BinlogRecords.Format)
            {
                await TryAsync(session, script.OfFormat(record), record, cancellationToken);
            }
            else if (record.Kind != BinlogRecords.Definition)
            {
                largest = Math.Max(largest, LargestOf(script.OfChange(record)));
            }
            else if (script.OfDefinition(record) is { Logged.IsOfEvent: false, Logged.IsUncommitted: false } definition)
            {
                RefuseUnsupported(definition.Logged, record);
                await TryAsync(session, [definition.Settings, definition.Reset], record, cancellationToken);
                largest = Math.Max(largest, LargestOf(definition.Statements));
            }
        }

        RefuseOversized(largest, script.PacketLimit, target.Endpoint);
    }

    // These statements affect only the session. They fail for a missing privilege, time zone or collation.
    private static async Task TryAsync(
        MySqlSession session,
        IEnumerable<string> statements,
        ChangeRecord record,
        CancellationToken cancellationToken
    )
    {
        foreach (var statement in statements)
        {
            await session.ExecuteAsync(
                statement,
                $"set up the session for the change of {RestoreMoment.Text(record.Time)}",
                cancellationToken
            );
        }
    }

    private void RefuseUnsupported(LoggedStatement statement, ChangeRecord record)
    {
        var change = $"the change of {RestoreMoment.Text(record.Time)}";
        Finding[] findings =
        [
            .. statement.Definer is { } definer && definer != target.Account
                ? DefinerRules.Naming(target, change, [definer])
                : [],
            .. statement.CreatesFunctionOrTrigger ? ContentsRules.FunctionCreators(target, change) : [],
        ];
        var (why, hint) =
            findings.FirstOrDefault(finding => finding.Severity == Severity.Critical) is { } critical
                ? ($"{critical.Subject}: {critical.Message}", critical.Hint)
            : statement.Engine is { } engine && !target.Engines.Contains(engine, StringComparer.OrdinalIgnoreCase)
                ? (
                    $"{change} uses the storage engine {engine}, which this server does not have",
                    "install the engine, or restore an earlier moment"
                )
            : default;
        if (why is not null)
        {
            throw new DrException(ErrorCode.Failed, $"cannot replay changes on {target.Endpoint}: {why}", hint);
        }
    }
}
