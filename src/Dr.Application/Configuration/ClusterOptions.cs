using Dr.Infrastructure.Yaml;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Pipelines.Age;
using Dr.Protection;
using Dr.Retention;
using Dr.Schedules;

namespace Dr.Application.Configuration;

/// <summary>One protected cluster.</summary>
public sealed record ClusterOptions
{
    public required ClusterName Name { get; init; }

    /// <summary>In the order in which they are captured. Empty if this machine only restores.</summary>
    public IReadOnlyList<IConfiguredSource> Sources { get; init; } = [];

    /// <summary>Whether there is anything to capture. A declaration that all keys are kept elsewhere is not.</summary>
    public bool HasSource => Sources.Any(source => source.HasData);

    /// <summary>Who may open its points.</summary>
    public IReadOnlyList<Recipient> Recipients { get; init; } = [];

    /// <summary>An optional file with more recipients, one per line.</summary>
    public string? RecipientsFile { get; init; }

    /// <summary>RPO and RTO, see <see cref="Protection.Objective"/>.</summary>
    public Objective Objective { get; init; } = Objective.Default;

    /// <summary>When <c>dr-service run</c> runs its jobs.</summary>
    public SchedulePolicy Schedule { get; init; } = SchedulePolicy.Default;

    /// <summary>Null if changes between points are not stored.</summary>
    public ContinuousOptions? Continuous { get; init; }

    public RetentionPolicy Retention { get; init; } = new();

    /// <summary>How its points are proven on this machine.</summary>
    public ProofOptions Proof { get; init; } = new();

    /// <summary>Null if the cluster has no such source.</summary>
    public T? Source<T>()
        where T : IConfiguredSource => Sources.OfType<T>().FirstOrDefault();

    internal static ClusterOptions Bind(
        YamlSection section,
        SchedulePolicy schedule,
        IReadOnlyList<ISourceModule> modules
    ) =>
        new()
        {
            Name = section.Required("name", YamlValues.Cluster),
            Sources = [.. modules.Select(module => module.Configure(section)).OfType<IConfiguredSource>()],
            Recipients = section.Values("recipients", Recipient.Parse),
            RecipientsFile = section.OptionalPath("recipientsFile"),
            Objective = ObjectiveBinding.Bind(section.SectionOrEmpty("objective")),
            Schedule = ScheduleBinding.Bind(section.SectionOrEmpty("schedule"), schedule),
            Continuous = section.Section(
                "continuous",
                continuous => ContinuousOptions.Bind(continuous, section.Has(RestoreParts.Volumes))
            ),
            Retention = RetentionBinding.Bind(section.SectionOrEmpty("retention")),
            Proof = ProofOptions.Bind(section.SectionOrEmpty("proof"), new PartCatalog(modules).All),
        };
}
