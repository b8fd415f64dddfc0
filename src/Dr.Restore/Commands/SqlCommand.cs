using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Restore.Commands;

internal sealed class SqlCommand : DrCommand
{
    private readonly Argument<string> _point;
    private readonly BrowseOptions _browse;

    private readonly Argument<string> _database = new("DATABASE")
    {
        Description = "NAMESPACE, NAMESPACE/CLAIM, or the name that `status` shows; with -n, CLAIM or nothing",
        HelpName = "DATABASE",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Argument<string[]> _arguments = new("ARGUMENT")
    {
        Description = "after --: for psql, mysql, mariadb or sqlite3",
        HelpName = "ARGUMENT",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public SqlCommand(ProgramEnvironment environment)
        : base(environment, "sql", "Open the client of an application's database on a temporary copy.")
    {
        Arguments.Add(_point = RestoreArguments.Point(environment));
        Arguments.Add(_database);
        Arguments.Add(_arguments);
        _browse = new BrowseOptions(this, environment);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore sql latest shop --at 14:30", "query the database in the namespace shop as it was then"),
            new("dr-restore sql latest shop/data-db-0 -- --csv -c 'TABLE orders' > orders.csv", "pass options to psql"),
        ];

    protected override Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        // The parser does not distinguish the arguments before -- from those after it.
        var forClient = invocation.AfterDoubleDash;
        var names = (invocation.Value(_arguments) ?? [])
            .Prepend(invocation.Value(_database))
            .OfType<string>()
            .SkipLast(forClient.Count)
            .ToList();
        if (names.Count > 1 || invocation.Json)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"sql does not take '{names.ElementAtOrDefault(1) ?? "--json"}'",
                "write the arguments for the client after --"
            );
        }

        return _browse.UseDatabaseAsync(
            invocation,
            invocation.Required(_point),
            names.FirstOrDefault(""),
            (_, copy) => copy.RunClientAsync(forClient, cancellationToken),
            cancellationToken
        );
    }
}
