using Dr.Bench.Stages;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Rows;

namespace Dr.Bench.MySql;

/// <summary>Profiles a dump and a restore by running each of Dr's stages alone, in one thread, on the rows of the database.</summary>
internal sealed class DumpStages(BenchSettings settings, TimeProvider clock)
{
    private const long LargestStatement = 64 << 20;

    public async Task<IReadOnlyList<StageCost>> RunAsync(CattleServer server, CancellationToken cancellationToken)
    {
        var options = new MySqlConnectionOptions { Host = CattleServer.Address, User = "root" };
        await using var session = await new MySqlDialer(options, _ => null).OpenAsync(cancellationToken);
        var columns = await TableColumns.ReadAsync(session, PreparedCattle.Schema, cancellationToken);
        var tables = columns.Select(table => new RowQuery(PreparedCattle.Schema, table.Key, [.. table])).ToList();
        var plain = new Blocks();
        Write(session, tables, plain, cancellationToken);
        var stages = new StageClock(clock, server.Pid) { PlainSize = plain.Size };
        // The first pass is discarded because it includes JIT compilation.
        foreach (var isWarm in (bool[])[false, true])
        {
            stages.IsWarm = isWarm;
            stages.Measure("read the rows", plain.Size, () => Read(session, tables, cancellationToken));
            stages.Measure(
                "read and digest them (the cost of comparing restored rows)",
                plain.Size,
                () => Digest(session, tables, cancellationToken)
            );
            stages.Measure(
                "read, digest and write them as SQL",
                plain.Size,
                () => Write(session, tables, Stream.Null, cancellationToken)
            );
            await new SealingStages(settings, stages, clock).RunAsync(plain, cancellationToken);
            await stages.MeasureAsync(
                "split the scripts into statements",
                plain.Size,
                () => TakeApartAsync(plain, cancellationToken)
            );
        }

        return stages.Costs;
    }

    private static void Read(MySqlSession session, List<RowQuery> tables, CancellationToken cancellationToken)
    {
        var row = new RowBuffer();
        foreach (var table in tables)
        {
            using var rows = new RowStream(session, table, cancellationToken);
            while (rows.Read(row)) { }
        }
    }

    private static void Digest(MySqlSession session, List<RowQuery> tables, CancellationToken cancellationToken)
    {
        foreach (var table in tables)
        {
            TableDigests.ComputeAsync(session, table, cancellationToken).GetAwaiter().GetResult();
        }
    }

    private static void Write(
        MySqlSession session,
        List<RowQuery> tables,
        Stream sink,
        CancellationToken cancellationToken
    )
    {
        var row = new RowBuffer();
        foreach (var table in tables)
        {
            using var rows = new RowStream(session, table, cancellationToken);
            var inserts = new InsertWriter(table.TableName, table.Columns, sink);
            var digester = new RowDigester();
            while (rows.Read(row))
            {
                digester.Add(row);
                inserts.Add(row);
            }

            inserts.End();
        }
    }

    private static async Task TakeApartAsync(Blocks plain, CancellationToken cancellationToken)
    {
        using var reader = new SqlScriptReader(plain.Open(), LargestStatement);
        while (await reader.ReadAsync(cancellationToken)) { }
    }
}
