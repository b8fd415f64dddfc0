using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Schedules;
using Dr.Sources.Kubernetes.Capture;

namespace Dr.Application.Configuration;

/// <summary>
/// The content of dr.yaml (docs/reference/configuration.md). Holds only the paths of secrets, and reads none of the files it names.
/// </summary>
public sealed record DrConfiguration
{
    private const string Page = "docs/reference/configuration.md";

    /// <summary>The file that it was read from.</summary>
    public required string File { get; init; }

    /// <summary>At least one; names are unique.</summary>
    public required IReadOnlyList<ClusterOptions> Clusters { get; init; }

    /// <summary>The primary store, unless <see cref="Using"/> has selected a copy.</summary>
    public required StoreOptions Store { get; init; }

    /// <summary>The name of <see cref="Store"/>.</summary>
    public string StoreName { get; private init; } = CopyOptions.Primary;

    /// <summary>Further stores to which the service copies everything.</summary>
    public IReadOnlyList<CopyOptions> Copies { get; init; } = [];

    /// <summary>The configuration as it was read, if <see cref="Using"/> has selected a copy; otherwise null.</summary>
    public DrConfiguration? Original { get; private init; }

    public required SigningOptions Signing { get; init; }

    /// <summary>Identity files. Empty if this machine never opens a point.</summary>
    public required IReadOnlyList<SecretReference> Identities { get; init; }

    /// <summary>The files under <c>optionalIdentities</c> that do not exist.</summary>
    public IReadOnlyList<string> AbsentIdentities { get; init; } = [];

    /// <summary>Null unless it was read from a rescue kit, which then has all keys.</summary>
    public RescueKit? Kit { get; init; }

    /// <summary>Null unless the Job of the Helm chart has written it.</summary>
    public HelmRelease? Release { get; init; }

    /// <summary>The folder for journals and reports of runs.</summary>
    public required string State { get; init; }

    /// <summary>The folder for state that describes <see cref="Store"/>.</summary>
    public string StoreState => Original is null ? State : Path.Combine(State, "copies", StoreName);

    /// <summary>The context that a cluster's sources get for a capture or a check.</summary>
    public SourceContext ContextOf(
        ClusterOptions cluster,
        IReadOnlyList<RecoveryPoint> recent,
        ProgramEnvironment environment,
        IProgress<RunEvent> progress
    ) =>
        new(cluster.Name, recent, State, environment.Clock, environment.Random, environment.Variable, progress)
        {
            Bandwidth = Store.Bandwidth,
            Programs = cluster.Proof,
            Configured = cluster.Sources,
            Sources = [.. cluster.Sources.Select(source => source.Name)],
        };

    public ServiceOptions Service { get; init; } = new();

    public AlertOptions Alerts { get; init; } = new();

    /// <param name="variable">Environment variables, for defaults.</param>
    /// <param name="modules">Null: the built-in ones.</param>
    /// <exception cref="ConfigurationException">The file has errors; all are reported together.</exception>
    /// <exception cref="DrException">It cannot be read (<see cref="ErrorCode.Usage"/>).</exception>
    public static DrConfiguration Read(
        string path,
        Func<string, string?> variable,
        IReadOnlyList<ISourceModule>? modules = null
    ) =>
        NewFile.IsBlank(path)
            ? throw new DrException(
                ErrorCode.Usage,
                $"{path} is empty",
                $"run `dr-service init --to {path}` to write a template"
            )
            : YamlFile.Read(path, Page, root => Bind(root, path, variable, modules ?? SourceModules.BuiltIn));

    /// <summary>The same for the text of a file that is not written yet.</summary>
    public static DrConfiguration Parse(
        string text,
        string path,
        Func<string, string?> variable,
        IReadOnlyList<ISourceModule>? modules = null
    ) => YamlFile.Parse(text, path, Page, root => Bind(root, path, variable, modules ?? SourceModules.BuiltIn));

    /// <summary>The cluster with that name, or the only cluster if no name is given.</summary>
    /// <param name="naming">How the command takes a cluster name, for the hint.</param>
    /// <exception cref="DrException">No such cluster, or several and no name (<see cref="ErrorCode.Usage"/>).</exception>
    public ClusterOptions Cluster(string? name, string naming = "--cluster NAME")
    {
        var names = string.Join(", ", Clusters.Select(cluster => cluster.Name));
        if (name is null)
        {
            return Clusters.Count == 1
                ? Clusters[0]
                : throw new DrException(
                    ErrorCode.Usage,
                    $"{File} has {Clusters.Count} clusters ({names}) and none was named",
                    $"name one with {naming}"
                );
        }

        return Clusters.FirstOrDefault(cluster => cluster.Name.ToString() == name)
            ?? throw new DrException(
                ErrorCode.Usage,
                $"{File} has no cluster '{name}'",
                Spelling.Nearest(name, Clusters.Select(cluster => cluster.Name.ToString())) is { } nearest
                    ? $"did you mean '{nearest}'?"
                    : $"it has {names}"
            );
    }

    /// <summary>The same configuration with another store and that store's retention. Null means the primary.</summary>
    /// <exception cref="DrException">There is no store of that name (<see cref="ErrorCode.Usage"/>).</exception>
    public DrConfiguration Using(string? store)
    {
        var original = Original ?? this;
        if (store is null or CopyOptions.Primary)
        {
            return original;
        }

        var copy =
            Copies.FirstOrDefault(copy => copy.Name == store)
            ?? throw new DrException(
                ErrorCode.Usage,
                $"{File} has no store '{store}'",
                Copies.Count == 0
                    ? "add it under `copies`; see docs/guides/copies.md"
                    : $"it has {string.Join(", ", Copies.Select(copy => copy.Name).Prepend(CopyOptions.Primary))}"
            );
        return original with
        {
            Store = copy.Store,
            StoreName = copy.Name,
            Original = original,
            Clusters =
            [
                .. original.Clusters.Select(cluster => cluster with { Retention = copy.Retention(cluster.Retention) }),
            ],
        };
    }

    public DrConfiguration WithState(string state) =>
        this with
        {
            State = state,
            Clusters =
            [
                .. Clusters.Select(cluster =>
                    cluster with
                    {
                        Proof = cluster.Proof with { Fetched = Path.Combine(state, "tools", $"{cluster.Name}") },
                    }
                ),
            ],
        };

    private static DrConfiguration Bind(
        YamlSection root,
        string path,
        Func<string, string?> variable,
        IReadOnlyList<ISourceModule> modules
    )
    {
        var schedule = ScheduleBinding.Bind(root.SectionOrEmpty("schedule"), SchedulePolicy.Default);
        var configuration = new DrConfiguration
        {
            File = path,
            Release = root.Optional<HelmRelease?>(HelmRelease.Key, HelmRelease.Parse, null),
            Clusters = root.List("clusters", section => ClusterOptions.Bind(section, schedule, modules)),
            Store = StoreOptions.Bind(root.RequiredSection("store")),
            Signing = SigningOptions.Bind(root.SectionOrEmpty("signing")),
            Identities =
            [
                .. root.Values("identities", root.Secret),
                .. root.Values("optionalIdentities", root.PathOf).Where(Path.Exists).Select(root.Secret),
            ],
            AbsentIdentities = [.. root.Values("optionalIdentities", root.PathOf).Where(file => !Path.Exists(file))],
            State = root.OptionalPath("state") ?? StateFolder.Default(variable),
            Service = ServiceOptions.Bind(root.SectionOrEmpty("service")),
            Alerts = AlertOptions.Bind(root.SectionOrEmpty("alerts")),
        };
        configuration = configuration.WithState(configuration.State) with
        {
            Copies = CopyOptions.BindAll(root, configuration.Store),
        };
        if (!root.Has("clusters"))
        {
            root.Problem("clusters", "is missing: the list of what is protected");
        }
        else if (root.IsEmptyList("clusters"))
        {
            root.Problem("clusters", "has no cluster");
        }

        var names = configuration.Clusters.Select(cluster => cluster.Name).ToList();
        foreach (var twice in names.GroupBy(name => name).Where(group => group.Count() > 1))
        {
            root.Problem("clusters", $"has two clusters named '{twice.Key}'");
        }

        var folders = configuration
            .Clusters.Select(cluster => cluster.Source<ObjectOptions>()?.Capture.Git?.Generic)
            .OfType<string>();
        foreach (var shared in folders.GroupBy(folder => folder).Where(group => group.Count() > 1))
        {
            root.Problem(
                "clusters",
                $"has two clusters that commit their generic tree to {shared.Key}: each would remove the other's files"
            );
        }

        return configuration;
    }
}
