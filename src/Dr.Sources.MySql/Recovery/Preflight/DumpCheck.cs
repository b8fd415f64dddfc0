using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Refuses, while the plan is made, a plain dump that would destroy data. Changes nothing.</summary>
internal sealed class DumpCheck(TargetServer server, MySqlRestorePlan plan)
{
    /// <exception cref="DrException">A statement reaches outside the plan, or a dump that looks truncated would replace a schema.</exception>
    public async Task RunAsync(RestoreSource.FromDump dump, CancellationToken cancellationToken)
    {
        ServerFlavour flavour;
        await using (var session = await server.OpenAsync(cancellationToken))
        {
            flavour = session.Flavour;
            foreach (var schema in plan.Schemas.Where(schema => plan.Source.MayBeTruncated && schema.Replaced > 0))
            {
                await RefuseFewerTablesAsync(session, schema, cancellationToken);
            }
        }

        await using var file = DumpFile.Open(dump.Path, plan);
        await new DumpTranslation(plan.Schemas, flavour).CheckAsync(file, $"{dump.Origin}", cancellationToken);
    }

    private async Task RefuseFewerTablesAsync(
        MySqlSession session,
        SchemaPlan schema,
        CancellationToken cancellationToken
    )
    {
        var dumped = plan.Source.Schemas.Single(source => source.Name == schema.Name).Tables;
        var existing = await session.RowsAsync(
            $"SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = {Sql.Text(schema.Target)} AND TABLE_TYPE NOT IN ('VIEW', 'SEQUENCE')",
            $"count the tables of {schema.Target}",
            cancellationToken
        );
        if (dumped < existing.Count)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"will not replace {schema.Target}, which has {existing.Count} tables: the dump has {dumped} and no end marker, so it may be truncated",
                $"restore it under another name and compare: mysql.schemas: {{{schema.Name}: {schema.Target}_restored}}"
            );
        }
    }
}
