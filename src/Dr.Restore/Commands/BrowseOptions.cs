using System.CommandLine;
using Dr.Application.Browsing;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Topology;

namespace Dr.Restore.Commands;

/// <summary>What <c>ls</c>, <c>get</c> and <c>diff</c> share: the cluster, the item argument, and how a point is opened.</summary>
internal sealed class BrowseOptions
{
    private readonly Option<string> _cluster;

    private readonly MomentOptions _moment;

    public BrowseOptions(Command command, ProgramEnvironment environment)
    {
        command.Options.Add(_cluster = RestoreArguments.Cluster(environment));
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

    public ClusterOptions ClusterOf(Invocation invocation) =>
        invocation.ReadConfiguration().Cluster(invocation.Value(_cluster));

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
        var modules = SourceModules.Of(invocation.ProgramEnvironment);
        // Tables are replayed only by a server, so a listing of everything has those of the point.
        IReadOnlyList<string> parts = path is null ? [RestoreParts.Etcd, RestoreParts.Objects] : [path.Part];
        var source = await _moment.OpenAsync(
            invocation,
            Points.Of(invocation, invocation.Value(_cluster)),
            text,
            atMoment ? parts : null,
            cancellationToken
        );
        if (path is null && source.At is not null && source.Holds.Contains(RestoreParts.MySql))
        {
            invocation.Warn($"the tables are those of point {source.Point.Id}, not of the moment");
        }

        return new PointBrowser(source, modules, ScratchOf(invocation));
    }
}
