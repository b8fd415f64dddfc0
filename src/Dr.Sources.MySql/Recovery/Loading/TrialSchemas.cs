using Dr.Errors;
using Dr.Recovery;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Loading;

/// <summary>The schemas into which a dump is loaded once before the existing ones are dropped for it.</summary>
internal sealed class TrialSchemas(TargetServer server, RestorePlan plan)
{
    private const string Suffix = "_dr_trial";
    private const int MaxNameLength = 64;

    public IReadOnlyList<SchemaPlan> Schemas { get; } =
    [
        .. plan.RequiredMySql.Schemas.Select(schema => new SchemaPlan(
            schema.Name,
            schema.Target[..Math.Min(schema.Target.Length, MaxNameLength - Suffix.Length)] + Suffix
        )),
    ];

    /// <summary>Drops those that this run has claimed.</summary>
    public async Task DropAsync(CancellationToken cancellationToken)
    {
        await using var session = await server.OpenAsync(cancellationToken);
        foreach (var name in Schemas.Select(schema => schema.Target))
        {
            if (await IsOursAsync(session, name, cancellationToken))
            {
                await session.ExecuteAsync($"DROP DATABASE {Sql.Name(name)}", $"drop {name}", cancellationToken);
            }
        }
    }

    public DrException Explain(DatabaseException failure) =>
        new(
            failure.Code,
            $"the trial load failed, and the existing data is unchanged: {failure.Message}",
            failure.IsDenied
                ? $"the account also needs ALL PRIVILEGES on {string.Join(" and ", Schemas.Select(schema => $"{Sql.Name(schema.Target)}.*"))}"
                : failure.Hint,
            failure
        );

    private async Task<bool> IsOursAsync(MySqlSession session, string name, CancellationToken cancellationToken)
    {
        try
        {
            return await JournalTable.OwnerAsync(session, name, cancellationToken) == $"{plan.Run}";
        }
        catch (DatabaseException exception) when (exception.IsDenied)
        {
            return false;
        }
    }
}
