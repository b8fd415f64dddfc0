using System.CommandLine;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;

namespace Dr.Restore.Commands;

internal sealed class LsCommand : DrCommand
{
    private readonly Argument<string> _point;
    private readonly Argument<string> _item;
    private readonly BrowseOptions _browse;

    public LsCommand(ProgramEnvironment environment)
        : base(environment, "ls", "List the objects, keys and tables in a recovery point.")
    {
        Arguments.Add(_point = RestoreArguments.Point(environment));
        Arguments.Add(
            _item = BrowseOptions.Item(
                environment,
                "PART[:PREFIX]",
                "what to list; default: everything",
                ArgumentArity.ZeroOrOne
            )
        );
        _browse = new BrowseOptions(this, environment);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore ls latest deploy -n shop", "list the Deployments of one namespace"),
            new("dr-restore ls latest etcd:/registry/configmaps/", "list keys by prefix"),
            new("dr-restore ls 2026-12-24 mysql", "list the tables with their row counts"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var path = _browse.PathOf(invocation, invocation.Value(_item));
        var browser = await _browse.OpenAsync(
            invocation,
            invocation.Required(_point),
            path,
            atMoment: true,
            cancellationToken
        );
        var listing = await browser.ListAsync(path, cancellationToken);
        if (listing.NotOpened.Count > 0)
        {
            invocation.Warn(
                $"{string.Join(" and ", listing.NotOpened)} not listed: no identity in dr.yaml opens the key material"
            );
        }

        await invocation.WriteLinesAsync(listing, Lines(listing), cancellationToken);
        return BrowseOptions.Report(invocation, browser, path is null ? browser.Source.Holds : [path.Part]);
    }

    // The name is last, because it may be long and may contain spaces.
    private static IEnumerable<string> Lines(ItemListing listing) =>
        listing
            .Items.Select(item => $"{HumanText.Size(item.Size), 10} {item.Rows, 10}  {item.Part}:{item.Name}")
            .Prepend($"{"SIZE", 10} {"ROWS", 10}  NAME");
}
