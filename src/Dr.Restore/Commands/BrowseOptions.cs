using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Segments;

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

    /// <summary>Only the parts are completed, because the names of items are encrypted.</summary>
    public static Argument<string> Item(
        ProgramEnvironment environment,
        string name,
        string description,
        ArgumentArity arity
    )
    {
        var item = new Argument<string>(name)
        {
            Description = description,
            HelpName = name,
            Arity = arity,
        };
        item.CompletionSources.Add([.. SourceModules.SourceNames(environment).Select(name => $"{name}:")]);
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

    /// <returns>Null for everything.</returns>
    public ItemPath? PathOf(Invocation invocation, string? text)
    {
        var path = text is null ? null : ItemPath.Parse(text, SourceModules.SourceNames(invocation.ProgramEnvironment));
        return invocation.Value(_namespace) is { } space ? (path ?? new(RestoreParts.Objects, "")).In(space) : path;
    }

    public ClusterOptions ClusterOf(Invocation invocation) =>
        invocation.ReadConfiguration().Cluster(invocation.Value(_cluster));

    /// <summary>Finds a database on a volume, and uses a copy of it.</summary>
    /// <param name="name">As the user wrote it, with or without its part.</param>
    /// <returns>The exit code.</returns>
    public async Task<ErrorCode?> UseDatabaseAsync(
        Invocation invocation,
        string point,
        string name,
        Func<DatabaseRequest, IDatabaseCopy, Task> use,
        CancellationToken cancellationToken
    )
    {
        const string Part = RestoreParts.Volumes;
        var path = PathOf(invocation, name.Split(':')[0] == Part ? name : $"{Part}:{name}")!;
        if (path.Name.Length == 0 || name.StartsWith($"{RestoreParts.MySql}:", StringComparison.Ordinal))
        {
            throw new DrException(
                ErrorCode.Usage,
                "no database on a volume is named",
                "write its namespace or NAMESPACE/CLAIM; for the Rancher database, run `dr-restore get POINT mysql:SCHEMA.TABLE`"
            );
        }

        var points = Points.ForReplay(invocation, invocation.Value(_cluster));
        var sandbox = Points.SandboxOf(invocation, invocation.Value(_cluster));
        var source = await _moment.OpenAsync(invocation, points, point, [Part], sandbox, cancellationToken);
        ErrorCode? code = null;
        var request = new DatabaseRequest(
            path.Name,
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

    /// <param name="path">What will be read; null for everything.</param>
    /// <param name="atMoment">Whether <c>--at</c> applies to this point.</param>
    public async Task<PointBrowser> OpenAsync(
        Invocation invocation,
        string text,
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
