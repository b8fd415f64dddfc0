using System.CommandLine;
using Dr.Application.Browsing;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Restores;
using Dr.Manifests;

namespace Dr.Restore.Commands;

/// <summary>What <c>ls</c>, <c>get</c> and <c>diff</c> share: the cluster, the item argument, and how a point is opened.</summary>
internal sealed class BrowseOptions
{
    private readonly Option<string> _cluster;

    public BrowseOptions(Command command, Surroundings surroundings) =>
        command.Options.Add(_cluster = RestoreArguments.Cluster(surroundings));

    /// <summary>Only the parts are completed, because the names of items are encrypted.</summary>
    public static Argument<string> Item(Surroundings surroundings, string name, string description, ArgumentArity arity)
    {
        var item = new Argument<string>(name) { Description = description, HelpName = name, Arity = arity };
        item.CompletionSources.Add([.. SourceModules.Of(surroundings).Select(module => $"{module.Name}:")]);
        return item;
    }

    public static string ScratchOf(Invocation invocation) => Path.Combine(invocation.ReadConfiguration().State, "scratch");

    public ClusterOptions ClusterOf(Invocation invocation) => invocation.ReadConfiguration().Cluster(invocation.Value(_cluster));

    public async Task<PointBrowser> OpenAsync(Invocation invocation, string text, CancellationToken cancellationToken)
    {
        var points = Points.Of(invocation, invocation.Value(_cluster));
        var reader = points.Opening();
        var point = await invocation.WaitForAsync(points.Reader.Description, points.OpenAsync(text, cancellationToken));
        if (point.DescribeGaps() is { } gaps)
        {
            invocation.Warn($"point {point.Id} is {gaps}");
        }

        return new PointBrowser(new RestoreSource.FromPoint(point, reader), SourceModules.Of(invocation.Surroundings), ScratchOf(invocation));
    }
}
