using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Spectre.Console;

namespace Dr.Application.Status;

/// <summary>The command <c>status</c> of both programs.</summary>
#pragma warning disable CA1010 // why: Command is enumerable only for collection initialisers; it is never iterated.
public sealed class StatusCommand : DrCommand
#pragma warning restore CA1010
{
    private const int MaxNamed = 5;
    private const int MaxDatabases = 20;

    private readonly string _program;
    private readonly Argument<string?> _named = new("CLUSTER")
    {
        Description = "its name in dr.yaml; default: all clusters",
        HelpName = "CLUSTER",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> _cluster = new("--cluster")
    {
        Description = "the same as CLUSTER",
        HelpName = "NAME",
    };

    public StatusCommand(ProgramEnvironment environment, string program)
        : base(environment, "status", "Show what is lost if the site is lost now, and how long a restore takes.")
    {
        _program = program;
        Arguments.Add(_named);
        Options.Add(_cluster);
        _named.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
        _cluster.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new($"{_program} status", "exit code 0 if every cluster is protected, and 3 if not"),
            new($"{_program} status --json", "for a monitoring system"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var summaries = new List<ClusterSummary>();
        foreach (
            var cluster in (invocation.Value(_named) ?? invocation.Value(_cluster)) is { } name
                ? [configuration.Cluster(name)]
                : configuration.Clusters
        )
        {
            summaries.Add(await ClusterSummary.ReadAsync(invocation, configuration, cluster, cancellationToken));
        }

        if (
            summaries.TrueForAll(summary =>
                summary.State == ProtectionState.Unprotected && summary.Sources.All(source => source.Moment is null)
            )
            && await StoredClusters.DescribeAsync(configuration, null, invocation.ProgramEnvironment, cancellationToken)
                is { } others
        )
        {
            invocation.Note($"hint: {others}");
        }

        var report = new StatusReport(invocation.Clock.GetUtcNow(), summaries);
        invocation.Write(report, console => summaries.ForEach(summary => Show(console, summary, report.At)));
        return summaries.TrueForAll(summary => summary.State == ProtectionState.Protected) ? null : ErrorCode.Degraded;
    }

    private static void Show(IAnsiConsole console, ClusterSummary summary, DateTimeOffset now)
    {
        var state = summary.State switch
        {
            ProtectionState.Protected => "protected",
            ProtectionState.Attention => summary.NewestProven is null
                ? "NOT PROVEN YET"
                : "protected, but needs attention",
            ProtectionState.Unprotected => "NOT PROTECTED",
            _ => "UNKNOWN: its store cannot be read",
        };
        console.Heading($"{summary.Cluster}: {state}");
        List<(string, string)> facts =
        [
            .. summary.Sources.Select(source => ($"loss of {source.Source}", source.Describe(now))),
        ];
        if (summary.State != ProtectionState.Unknown)
        {
            facts.Add(
                (
                    "newest proof",
                    $"{(summary.ProvenAgeSeconds is { } age ? $"{summary.NewestProven}, data of {Time(age)} ago" : "none")}; objective: {Time(summary.RpoSeconds)}"
                )
            );
            var scope =
                summary.ControlPlaneSeconds is > 0 and var first
                    ? $" for the last application, {Time(first)} for the control plane"
                : summary.RestoreLacksVolumes ? " without the volumes"
                : "";
            facts.Add(
                (
                    "restore time",
                    $"{(summary.RestoreSeconds is { } time ? $"about {Time(time)}{scope}{(summary.IsRehearsed ? "" : ", data only")}" : "not measured")}; objective: {Time(summary.RtoSeconds)}"
                )
            );
        }

        facts.AddRange(
            summary.Copies.Select(copy => ($"copy {copy.Name}", copy.Describe())).DefaultIfEmpty(("copies", "none"))
        );
        if (summary.NotProtected is { Count: > 0 } names)
        {
            facts.Add(
                (
                    "not protected",
                    string.Join(", ", names.Take(MaxNamed))
                        + (names.Count > MaxNamed ? $", and {names.Count - MaxNamed} more" : "")
                )
            );
        }

        var databases = ListedDatabase.Of(summary.Databases);
        facts.AddRange(databases.Take(MaxDatabases).SelectMany(database => database.ToLines(now)));
        if (databases.Count > MaxDatabases)
        {
            facts.Add(("more databases", $"{databases.Count - MaxDatabases}; --json lists all"));
        }

        console.Facts(facts);
        console.Findings(summary.Findings);
    }

    private sealed record StatusReport(DateTimeOffset At, IReadOnlyList<ClusterSummary> Clusters);

    private static string Time(double seconds) =>
        HumanText
            .Duration(TimeSpan.FromSeconds(seconds))
            .Replace(" 00 min", "", StringComparison.Ordinal)
            .Replace(" 00 s", "", StringComparison.Ordinal);
}
