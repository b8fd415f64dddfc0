using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;

namespace Dr.Restore.Commands;

internal sealed class LsCommand : BrowseCommand
{
    private readonly BrowseOptions _browse;

    public LsCommand(ProgramEnvironment environment)
        : base(
            environment,
            "ls",
            "List the objects, files, keys and tables in a backup.",
            BrowseOptions.Item(
                environment,
                "NAME",
                "objects as kubectl names them, pvc/NAMESPACE/CLAIM/[PATH], or PART[:PREFIX]; default: everything"
            )
        ) => _browse = new BrowseOptions(this, environment);

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore ls pvc/shop/data", "list the newest stored files of a claim"),
            new("dr-restore ls deploy -n shop", "list the Deployments of one namespace"),
            new("dr-restore ls latest etcd:/registry/configmaps/", "list keys by prefix"),
            new("dr-restore ls 2026-12-24 mysql", "list the tables with their row counts"),
        ];

    protected override bool NeedsName(Invocation invocation) => false;

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var (point, name) = await ReadArgumentsAsync(invocation, cancellationToken);
        // `ls POINT pvc/shop/data` lists the object, and scripts may depend on that.
        var path = await _browse.ReadPathAsync(invocation, point, name, prefersFiles: point is null, cancellationToken);
        var browser = await _browse.OpenAsync(invocation, point, path, atMoment: true, cancellationToken);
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
