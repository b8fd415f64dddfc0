using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Segments;
using Dr.Sources.Kubernetes.Naming;

namespace Dr.Restore.Commands;

/// <summary>What <c>ls</c>, <c>get</c>, <c>sql</c> and <c>diff</c> share: the cluster, the item argument, and how a point is opened.</summary>
internal sealed class BrowseOptions
{
    private readonly Option<string> _cluster;

    private readonly Option<string> _namespace = RestoreArguments.Namespace();
    private readonly MomentOptions _moment;

    public BrowseOptions(Command command, ProgramEnvironment environment)
    {
        command.Options.Add(_cluster = RestoreArguments.Cluster(environment));
        command.Options.Add(_namespace);
        _moment = new MomentOptions(command);
    }

    public bool HasMoment(Invocation invocation) => _moment.Read(invocation) is not null;

    public bool HasNamespace(Invocation invocation) => invocation.Value(_namespace) is not null;

    /// <summary>Only the parts are completed, because the names of items are encrypted.</summary>
    public static Argument<string> Item(ProgramEnvironment environment, string name, string description)
    {
        var item = new Argument<string>(name)
        {
            Description = description,
            HelpName = name,
            Arity = ArgumentArity.ZeroOrOne,
        };
        item.CompletionSources.Add([
            "namespace/",
            "pvc/",
            .. SourceModules.SourceNames(environment).Select(name => $"{name}:"),
        ]);
        return item;
    }

    // Scratch files have no name. A folder for them would belong to whichever user ran Dr first.
    public static string ScratchOf(Invocation invocation) => invocation.ReadConfiguration().State;

    /// <summary>Warns of what makes the items differ from those of the requested moment.</summary>
    /// <returns>The exit code of a command that reads these parts.</returns>
    public static ErrorCode? Report(
        Invocation invocation,
        PointBrowser browser,
        IEnumerable<string> parts,
        string item = ""
    )
    {
        var doubts = browser.Doubts.ToList();
        doubts.ForEach(doubt => invocation.Warn($"{doubt.Subject} {doubt.Message}"));
        return MomentOptions.ReportOlder(invocation, browser.Source, parts, item)
            ?? (doubts.Count > 0 ? ErrorCode.Degraded : null);
    }

    /// <param name="point">See <see cref="NameReader.ParserAsync"/>.</param>
    /// <param name="prefersFiles">Whether a claim means its files, and not its object.</param>
    /// <returns>Null for everything.</returns>
    public async Task<ItemPath?> ReadPathAsync(
        Invocation invocation,
        string? point,
        string? text,
        bool prefersFiles,
        CancellationToken cancellationToken
    )
    {
        var space = invocation.Value(_namespace);
        if (text is null)
        {
            return space is null ? null : new ItemPath(RestoreParts.Objects, "").In(space);
        }

        var name = (await NameReader.ParserAsync(invocation, text, point, space, cancellationToken)).Parse(text);
        var hasPart = text.StartsWith($"{name.Part}:", StringComparison.Ordinal);
        switch (name)
        {
            case { Kind: NameKind.Release } when !hasPart:
                throw NameReader.NotForReleases(invocation, name);
            case { Kind: NameKind.Database }:
                return new(name.Part, $"{name.Owner}/{name.Name.Split(":/", 2)[1]}".TrimEnd('/'));
            case { Kind: NameKind.Claim, Volume: { } volume } when !hasPart && prefersFiles:
                return new(RestoreParts.Volumes, volume);
            case { Kind: NameKind.Claim, Volume: not null } when !hasPart:
                invocation.Note($"{text} is the claim's object; for its files, write {name.Enclosing}/");
                break;
        }

        var path = new ItemPath(name.Part, name.Name);
        return space is null ? path : path.In(space);
    }

    public ClusterOptions ClusterOf(Invocation invocation) =>
        invocation.ReadConfiguration().Cluster(invocation.Value(_cluster));

    /// <summary>Finds a database on a volume, and uses a copy of it.</summary>
    /// <param name="point">Null for the newest state.</param>
    /// <param name="text">As the user wrote it; empty for the namespace of <c>-n</c>.</param>
    /// <returns>The exit code.</returns>
    public async Task<ErrorCode?> UseDatabaseAsync(
        Invocation invocation,
        string? point,
        string text,
        Func<DatabaseRequest, IDatabaseCopy, Task> use,
        CancellationToken cancellationToken
    )
    {
        const string Part = RestoreParts.Volumes;
        var parser = await NameReader.ParserAsync(
            invocation,
            text,
            point,
            invocation.Value(_namespace),
            cancellationToken
        );
        var database = parser.ParseData(text) switch
        {
            { Volume: [_, ..] volume } => volume,
            { Kind: NameKind.Release } release => throw NameReader.NotForReleases(invocation, release),
            _ => throw new DrException(
                ErrorCode.Usage,
                "no database on a volume is named",
                "write namespace/NAME or pvc/NAMESPACE/CLAIM; for the Rancher database, run `dr-restore get mysql:SCHEMA.TABLE`"
            ),
        };

        var points = Points.ForReplay(invocation, invocation.Value(_cluster));
        var sandbox = Points.SandboxOf(invocation, invocation.Value(_cluster));
        var source = await _moment.OpenAsync(invocation, points, point, [Part], sandbox, cancellationToken);
        ErrorCode? code = null;
        var request = new DatabaseRequest(
            database,
            source with
            {
                Catalog = points.Catalog,
            },
            await sandbox.OpenContextAsync(),
            invocation.Note,
            Warn
        );
        await use(request, invocation.Modules().ApplicationData()!.OpenDatabase(request));
        return code;

        void Warn(string text)
        {
            invocation.Warn(text);
            code = ErrorCode.Degraded;
        }
    }

    /// <param name="text">The point; null for the newest state.</param>
    /// <param name="path">What will be read; null for everything.</param>
    /// <param name="atMoment">Whether <c>--at</c> applies to this point.</param>
    public async Task<PointBrowser> OpenAsync(
        Invocation invocation,
        string? text,
        ItemPath? path,
        bool atMoment,
        CancellationToken cancellationToken
    )
    {
        var modules = invocation.Modules();
        var sandbox = Points.SandboxOf(invocation, invocation.Value(_cluster));
        // Tables are replayed only by a server. Without one, a listing of everything has those of the point.
        var hasServer = sandbox.FindMissingProgram(RestoreParts.MySql) is null;
        IReadOnlyList<string> parts = path is not null
            ? [path.Part]
            : [RestoreParts.Etcd, RestoreParts.Objects, .. hasServer ? [RestoreParts.MySql] : Array.Empty<string>()];
        var source = await _moment.OpenAsync(
            invocation,
            Points.ForReplay(invocation, invocation.Value(_cluster)),
            text,
            atMoment ? parts : null,
            sandbox,
            cancellationToken
        );
        if (
            path is not null
            && source.Request.Moments.GetValueOrDefault(path.Part) is { } whole
            && whole.Of(path.Name) != whole
        )
        {
            invocation.Note($"moment of {path}: {RestoreMoment.Text(whole.Of(path.Name).Reached)}");
        }
        else
        {
            MomentOptions.ReportMoments(invocation, source, parts);
        }

        if (path is null && !hasServer && source.At is not null && source.Holds.Contains(RestoreParts.MySql))
        {
            invocation.Warn($"the tables are those of point {source.Point.Id}, not of the moment");
        }

        var browser = new PointBrowser(source, modules, ScratchOf(invocation));
        return source.At is null
            ? browser
            : await invocation.WithProgressAsync(progress =>
                browser.ApplyChangesAsync(parts, progress, cancellationToken)
            );
    }
}
