using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>
/// Reads and verifies all scripts of a point before an existing schema is dropped. The drop cannot be undone, so a damaged artifact or
/// a failing store must be detected first.
/// </summary>
internal sealed class ScriptValidation(TargetServer server, PointScripts scripts)
{
    /// <summary>Does nothing if only this run's own schemas are dropped.</summary>
    /// <exception cref="Errors.IntegrityException">The bytes are not those that were captured.</exception>
    public async Task RunAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan.RequiredMySql;
        if (!await DropsOthersAsync(server, plan, cancellationToken))
        {
            return;
        }

        context.Report("reading the whole point before anything is dropped");
        var sizes = await scripts.SizesAsync(cancellationToken);
        var names = (await scripts.ContentsAsync(cancellationToken)).Schemas.SelectMany(PointScripts.Of).ToList();
        var progress = new LoadProgress(context, names.Sum(name => sizes[name]));
        await Parallel.ForEachAsync(
            names,
            new ParallelOptions
            {
                MaxDegreeOfParallelism = context.Plan.Inventory.RequiredMySql.Connections,
                CancellationToken = cancellationToken,
            },
            async (name, stop) =>
                await scripts.StreamAsync(
                    name,
                    (script, token) => progress.Begin().Through(script).CopyToAsync(Stream.Null, token),
                    stop
                )
        );
        if (scripts.Replay is { } replay)
        {
            await replay.ReadAsync(cancellationToken).LongCountAsync(cancellationToken);
        }
    }

    /// <summary>Whether a schema that the plan replaces still holds data which no restore has claimed.</summary>
    public static async Task<bool> DropsOthersAsync(
        TargetServer server,
        MySqlRestorePlan plan,
        CancellationToken cancellationToken
    )
    {
        await using var session = await server.OpenAsync(cancellationToken);
        foreach (var schema in plan.Schemas.Where(schema => schema.Replaced > 0))
        {
            // A journal without a run ID may be in a schema that is in use.
            if (!RunId.TryParse(await JournalTable.OwnerAsync(session, schema.Target, cancellationToken), out _))
            {
                return true;
            }
        }

        return false;
    }
}
