using System.Runtime.CompilerServices;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Segments;
using Dr.Sources.MySql.Binlog;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery;
using Dr.Sources.MySql.Recovery.Verifying;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Changes;

/// <summary>Continuous protection of the database: its row-based binary log, replayed on the restored server.</summary>
internal sealed class MySqlChangeLog : IChangeLog
{
    // The default max_allowed_packet of the stock clients, and of MariaDB.
    private const long ClientPacketLimit = 16 << 20;

    public ArtifactName Output { get; } = ArtifactName.Parse("mysql/changes.sql");

    public LogPosition? PositionOf(Manifest manifest) =>
        MySqlFacts.Of(manifest)
            is { Position: { BinlogFile: { } file, BinlogOffset: { } offset }, Schemas: var schemas } facts
            ? BinlogRecords.PositionOf(file, offset, schemas) with
            {
                Mark = $"{facts.EndedAt.ToUnixTimeSeconds()}",
            }
            : null;

    public IChangeFeed CreateFeed(IConfiguredSource source, SourceContext context) =>
        new BinlogFeed((MySqlOptions)source, context);

    public DateTimeOffset CompleteUntil(ChangeReplay replay) => replay.InexactSince ?? replay.Reached;

    public Decision Describe(ChangeReplay replay)
    {
        var (file, offset) = BinlogRecords.Split(replay.End);
        return new Decision(
            "moment of mysql",
            $"offset {offset} of binary log {file}, as of {(replay.Reached == SegmentHeader.UnknownTime ? "an unknown time" : RestoreMoment.Text(CompleteUntil(replay)))}",
            replay.InexactSince is not null
                    ? "whole transactions; replication was interrupted then, so some later ones may be left out"
                : replay.DisconnectedSince is null
                    ? "whole transactions; those of the last second may be left out, and none is later"
                : "whole transactions; Dr was not connected then, so their times are whole seconds of the server's clock"
        );
    }

    public async IAsyncEnumerable<LoggedChange> ListAsync(
        RestoreSource.FromPoint start,
        ChangeReplay replay,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var scripts = new PointScripts(start);
        var cascades = new Cascades();
        foreach (
            var schema in (await scripts.ContentsAsync(cancellationToken)).Schemas.Where(schema =>
                schema.Tables.Any(table => table.ForeignKeys.Count > 0)
            )
        )
        {
            foreach (
                var statement in (
                    await scripts.DefinitionsAsync(schema.Indexes!.Value, cancellationToken)
                ).Statements.Where(statement => statement.MakesForeignKeys)
            )
            {
                cascades.Learn(schema.Name, SqlScan.Names(statement.Text).First(), statement.Text, SqlQuoting.Default);
            }
        }

        await foreach (var change in TableChanges.ListAsync(replay, cascades, cancellationToken))
        {
            yield return change;
        }

        // The statement itself ends the chain, and is not stored.
        if (
            replay.Gap is var (reason, time)
            && scripts.Facts.Schemas.FirstOrDefault(schema => reason == TransactionFilter.Dropped(schema))
                is { } dropped
        )
        {
            yield return new LoggedChange(dropped, ChangeType.Deleted, time, replay.End)
            {
                IsOfGroup = true,
                Statement = $"DROP DATABASE {Sql.Name(dropped)}",
            };
        }
    }

    public async Task WriteAsync(
        RestoreSource.FromPoint source,
        Stream output,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        var scripts = new PointScripts(source);
        var script = new ReplayScript(
            scripts.Facts.Schemas.ToDictionary(name => name),
            scripts.Facts.Settings,
            scripts.Flavour,
            ClientPacketLimit
        );
        await using var text = new StreamWriter(output, leaveOpen: true);
        await text.WriteAsync("-- Load this after all other scripts of the point.\nSET NAMES utf8mb4;\n");
        await foreach (var record in source.Replays[RestoreParts.MySql].ReadAsync(cancellationToken))
        {
            await text.WriteAsync(
                record.Kind switch
                {
                    BinlogRecords.Format => string.Concat(
                        script
                            .OfFormat(record)
                            .Prepend("COMMIT")
                            .Append("START TRANSACTION")
                            .Select(statement => $"{statement};\n")
                    ),
                    BinlogRecords.Definition => string.Concat(
                        script
                            .OfDefinition(record)
                            .Statements.Select(statement =>
                                statement.StartsWith("USE ", StringComparison.Ordinal)
                                    ? $"{statement};\n"
                                    : CodeText.Delimited(statement)
                            )
                    ),
                    _ => string.Concat(script.OfChange(record).Select(statement => $"{statement};\n")),
                }
            );
        }

        await text.WriteAsync("COMMIT;\n");
    }

    public async Task<IReadOnlyList<string>?> CompareAsync(
        ReplayProofContext context,
        CancellationToken cancellationToken
    )
    {
        if (await context.RestoreAsync(cancellationToken) is not { MySql: { } sandbox })
        {
            return null;
        }

        var server = new TargetServer(sandbox);
        var differences = new List<string>();
        await using var session = await server.OpenAsync(cancellationToken);
        foreach (var schema in (await new PointScripts(context.Later).ContentsAsync(cancellationToken)).Schemas)
        {
            var model = await new SchemaReader(session) { TriesViews = false }.ReadAsync(
                schema.Name,
                cancellationToken
            );
            var replayed = model.Tables.Select(table => table.Name).ToList();
            var captured = schema.Tables.Select(table => table.Name).ToList();
            var (_, findings) = await new SchemaExamination(server, model, schema).RunAsync(
                sandbox.Connections,
                cancellationToken
            );
            differences.AddRange(
                replayed
                    .Except(captured)
                    .Concat(captured.Except(replayed))
                    .Select(table => $"{schema.Name}.{table} exists on one side only")
            );
            differences.AddRange(
                findings.Where(finding => finding.IsDamage).Select(finding => $"{finding.Subject} {finding.Message}")
            );
        }

        return differences;
    }
}
