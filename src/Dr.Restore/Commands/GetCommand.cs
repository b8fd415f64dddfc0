using System.CommandLine;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Restore.Views;

namespace Dr.Restore.Commands;

internal sealed class GetCommand : BrowseCommand
{
    private readonly BrowseOptions _browse;
    private readonly Option<bool> _showSecrets = new("--show-secrets")
    {
        Description = "allow printing the etcd key of a Secret, or key material",
    };

    private readonly Option<string> _table = new("--table")
    {
        Description = "write this table as SQL, from the database in NAME: a namespace, a claim or a database",
        HelpName = "[DATABASE.][SCHEMA.]TABLE",
    };

    public GetCommand(ProgramEnvironment environment)
        : base(
            environment,
            "get",
            "Write one object, key, table, file or directory of a backup to stdout.",
            BrowseOptions.Item(
                environment,
                "NAME",
                "an object as kubectl names it, pvc/NAMESPACE/CLAIM/[PATH], or a name that `ls` prints"
            )
        )
    {
        Options.Add(_table);
        Options.Add(_showSecrets);
        _browse = new BrowseOptions(this, environment);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore get latest deploy/web -n shop | kubectl apply -f -", "put one object back"),
            new("dr-restore get latest etcd:/app/settings > settings", "save the exact value of a key"),
            new(
                "dr-restore get latest mysql:cattle.host | mariadb scratch",
                "load a table of the Rancher database into the schema scratch"
            ),
            new("dr-restore get pvc/shop/data/uploads | tar -x", "unpack the newest stored state of a directory"),
            new(
                "dr-restore get namespace/shop --table orders --at 14:30 > orders.sql",
                "save a table of an application"
            ),
        ];

    protected override bool NeedsName(Invocation invocation) =>
        invocation.Value(_table) is null || !_browse.HasNamespace(invocation);

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var (point, name) = await ReadArgumentsAsync(invocation, cancellationToken);
        if (invocation.Value(_table) is { } table)
        {
            return await WriteTableAsync(invocation, point, name ?? "", table, cancellationToken);
        }

        if (name is null)
        {
            throw new DrException(
                ErrorCode.Usage,
                "`get` needs the name of an item",
                "write for example deploy/web -n shop or pvc/shop/data/uploads; `dr-restore ls` lists the names"
            );
        }

        var path = (await _browse.ReadPathAsync(invocation, point, name, prefersFiles: false, cancellationToken))!;
        var browser = await _browse.OpenAsync(invocation, point, path, atMoment: true, cancellationToken);
        using (var part = browser.Open(path.Part))
        {
            if (
                await part.WriteDirectoryAsync(path.Name, () => ArchiveOutput(invocation, path), cancellationToken) is
                { } doubts
            )
            {
                return Report(doubts);
            }
        }

        var (content, item) = await browser.GetAsync(path, invocation.Value(_showSecrets), cancellationToken);
        await using (content)
        {
            if (item.Warning is { } warning)
            {
                invocation.Warn(warning);
            }

            await invocation.WriteBytesAsync(
                content,
                bytes => ItemView.Of(browser.Source.Point.Id, path, bytes),
                cancellationToken
            );
        }

        return Report(item.Doubts);

        ErrorCode? Report(IReadOnlyList<string> doubts)
        {
            doubts.ToList().ForEach(invocation.Warn);
            return BrowseOptions.Report(invocation, browser, [path.Part], path.Name)
                ?? (doubts.Count > 0 ? ErrorCode.Degraded : null);
        }
    }

    private static Stream ArchiveOutput(Invocation invocation, ItemPath path) =>
        invocation.Json || invocation.ProgramEnvironment.IsOutTerminal
            ? throw new DrException(
                ErrorCode.Usage,
                $"{path} is a directory, and its tar stream is not written to a terminal or as JSON",
                "add `| tar -x` or `> FILE.tar`, without --json; `dr-restore ls` lists its files"
            )
            : invocation.ProgramEnvironment.RawOut;

    // Nothing is printed unless the dump is complete, because the output may be piped into a database.
    private Task<ErrorCode?> WriteTableAsync(
        Invocation invocation,
        string? point,
        string name,
        string table,
        CancellationToken cancellationToken
    )
    {
        return _browse.UseDatabaseAsync(invocation, point, name, WriteAsync, cancellationToken);

        async Task WriteAsync(DatabaseRequest request, IDatabaseCopy copy)
        {
            await using var content = new ScratchStream(request.Context.Sandbox.Folder);
            await copy.WriteTableAsync(table, content, cancellationToken);
            content.Position = 0;
            var path = new ItemPath(RestoreParts.Volumes, request.Name);
            await invocation.WriteBytesAsync(
                content,
                bytes => ItemView.Of(request.Source.Point.Id, path, bytes),
                cancellationToken
            );
        }
    }
}
