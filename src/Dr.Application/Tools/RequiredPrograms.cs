using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Runs;

namespace Dr.Application.Tools;

/// <summary>Finds the programs that a cluster's configuration needs on this machine.</summary>
public sealed class RequiredPrograms(
    DrConfiguration configuration,
    ClusterOptions cluster,
    ProgramEnvironment environment
)
{
    private SourceContext Context => configuration.ContextOf(cluster, [], environment, new Progress<RunEvent>());

    private IEnumerable<ISourceModule> Modules =>
        SourceModules
            .Of(environment)
            .Where(module => Context.Sources.Contains(module.Name))
            .OrderBy(module => module.Definitions[0].Order);

    /// <summary>What keeps this machine from proving the cluster's points.</summary>
    /// <param name="versions">By source: the version of its server.</param>
    public static IEnumerable<Finding> Evaluate(
        IReadOnlyList<RequiredProgram> programs,
        IReadOnlyDictionary<string, string> versions
    ) =>
        from program in programs
        where program.ProvesPart is not null
        let live = versions.GetValueOrDefault(program.ProvesPart!)
        where
            program.Path is null
            || (program.Reads ?? RequiredProgram.MinorOf(program.Version)) is { } own
                && own < RequiredProgram.MinorOf(live)
        select program.Path is null
            ? new Finding(
                program.IsRequired ? Severity.Warning : Severity.Notice,
                Codes.Tools.Missing,
                program.Name,
                program.IsRequired
                    ? "is not on this machine, so no point can be proven here"
                    : $"is not on this machine; it is needed for {program.Purpose}",
                program.Hint
            )
            : new Finding(
                Severity.Warning,
                Codes.Tools.Outdated,
                program.Name,
                $"is version {program.Version} here, but the cluster has {live}, so proofs may fail",
                $"{ProgramSearch.Fetch}, or replace {program.Path}"
            );

    /// <summary>The programs that can be fetched from the cluster come first.</summary>
    public async Task<IReadOnlyList<RequiredProgram>> FindAsync(CancellationToken cancellationToken)
    {
        var folder = new ToolFolder(cluster.Proof);
        var search = new ProgramSearch(
            Context,
            cluster.Continuous is not null,
            (folder.Read()?.Programs ?? []).ToDictionary(folder.PathOf)
        );
        var found = new List<RequiredProgram>();
        foreach (var module in Modules)
        {
            found.AddRange(await module.FindProgramsAsync(search, cancellationToken));
        }

        var logsIn = cluster.Sources.Any(source => source.NodeLogin is not null || source.HostLogins.Any());
        return
        [
            .. found
                .Concat(logsIn ? [search.Ssh] : [])
                .DistinctBy(program => program.Name)
                .OrderBy(program => Tool.FolderOf(program.Name) is null),
        ];
    }

    /// <summary>The servers that check the databases in the newest point. <c>check</c> asks the cluster instead.</summary>
    /// <exception cref="DrException">The store or the trusted keys cannot be read.</exception>
    public async Task<IReadOnlyList<RequiredProgram>> FindDatabaseServersAsync(CancellationToken cancellationToken)
    {
        var found = new List<RequiredProgram>();
        foreach (var module in Modules.OfType<IApplicationData>())
        {
            found.AddRange(
                await module.FindDatabaseServersAsync(Context, () => NewestAsync(module.Name), cancellationToken)
            );
        }

        return found;

        async Task<Manifest?> NewestAsync(string source)
        {
            using var points = new ConfiguredPoints(configuration, cluster, environment);
            var listing = await points.ListAsync(cancellationToken);
            return listing.Points.FirstOrDefault(entry => entry.Point.Sources.Contains(source))?.Point.Manifest;
        }
    }
}
