using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Restore.Commands;

internal sealed class SqlCommand : BrowseCommand
{
    private readonly BrowseOptions _browse;

    private readonly Argument<string[]> _arguments = new("ARGUMENT")
    {
        Description = "after --: for psql, mysql, mariadb or sqlite3",
        HelpName = "ARGUMENT",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public SqlCommand(ProgramEnvironment environment)
        : base(
            environment,
            "sql",
            "Open the client of an application's database on a temporary copy.",
            new("DATABASE")
            {
                Description = "its namespace, its claim, or NAMESPACE/CLAIM:/PATH; with -n, CLAIM or nothing",
                HelpName = "DATABASE",
                Arity = ArgumentArity.ZeroOrOne,
            }
        )
    {
        Arguments.Add(_arguments);
        _browse = new BrowseOptions(this, environment);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore sql shop --at 14:30", "query the database in the namespace shop as it was then"),
            new("dr-restore sql pvc/shop/data-db-0 -- --csv -c 'TABLE orders' > orders.csv", "pass options to psql"),
        ];

    protected override bool NeedsName(Invocation invocation) => !_browse.HasNamespace(invocation);

    // The parser does not distinguish the arguments before -- from those after it.
    protected override IReadOnlyList<string> WordsOf(Invocation invocation) =>
        [
            .. base.WordsOf(invocation)
                .Concat(invocation.Value(_arguments) ?? [])
                .SkipLast(invocation.AfterDoubleDash.Count),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var words = WordsOf(invocation);
        if (words.Count > 2 || invocation.Json)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"sql does not take '{words.ElementAtOrDefault(2) ?? "--json"}'",
                "write the arguments for the client after --"
            );
        }

        var (point, name) = await ReadArgumentsAsync(invocation, cancellationToken);
        return await _browse.UseDatabaseAsync(
            invocation,
            point,
            name ?? "",
            (_, copy) => copy.RunClientAsync(invocation.AfterDoubleDash, cancellationToken),
            cancellationToken
        );
    }
}
