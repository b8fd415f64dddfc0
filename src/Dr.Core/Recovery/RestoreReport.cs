using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Findings;
using Dr.Json;

namespace Dr.Recovery;

/// <summary>What a run did and what was observed of the restored cluster. Each part adds a section.</summary>
public sealed record RestoreReport : Sectioned
{
    public required RunId Run { get; init; }

    public required ClusterName Cluster { get; init; }

    public required RestoreOrigin Origin { get; init; }

    /// <summary>What became of each item of the request. Empty in a report of an earlier release.</summary>
    public IReadOnlyList<RestoreItem> Rows { get; init; } = [];

    public string Headline { get; init; } = "";

    /// <inheritdoc cref="RestoreOutcome.Application"/>
    public ApplicationHealth? Application { get; init; }

    /// <inheritdoc cref="PartEffect.HasWritten"/>
    [JsonIgnore]
    public bool HasWritten { get; init; } = true;

    /// <summary>An item was not reached, or there are warnings: exit code 3. Preflight findings do not count.</summary>
    public bool Degraded { get; init; }

    /// <summary>The restored data differs from what was captured: exit code 4.</summary>
    public bool Damaged { get; init; }

    /// <summary>Null if the run succeeded without warnings.</summary>
    [JsonIgnore]
    public ErrorCode? Outcome => RestoreOutcome.Of(Rows, Problems).Code;

    /// <summary>In the order of the plan, those that ended.</summary>
    public required IReadOnlyList<StepTime> Steps { get; init; }

    /// <summary>The total of all steps, over all processes of the run.</summary>
    public required double Seconds { get; init; }

    /// <summary>From the stop of the workloads until they had stayed ready. Null if none were stopped, and after a resume.</summary>
    [JsonIgnore]
    public double? DownSeconds { get; init; }

    /// <summary>Until the control plane and the nodes were up. Null, like <see cref="Applications"/>, unless a rebuild has restored volumes.</summary>
    public double? ControlPlaneSeconds { get; init; }

    /// <summary>In the order in which they got the link.</summary>
    public IReadOnlyList<RestoredApplication>? Applications { get; init; }

    /// <summary>The plan's estimate, if it had one.</summary>
    public double? EstimatedSeconds { get; init; }

    public required IReadOnlyList<Finding> Findings { get; init; }

    /// <summary>Those of them that are about what was restored, and not about the machines that it was restored onto.</summary>
    [JsonIgnore]
    public IReadOnlyList<Finding> OutcomeFindings { get; init; } = [];

    /// <summary>Those of them that the capture of the point had reported. A proof compares with the capture, so it does not count them.</summary>
    [JsonIgnore]
    public IReadOnlyList<Finding> CaptureFindings { get; init; } = [];

    /// <summary>The findings that cause exit code 3 or 4.</summary>
    [JsonIgnore]
    public IReadOnlyList<Finding> Problems =>
        [.. OutcomeFindings.Concat(CaptureFindings).Where(finding => finding.IsDegrading || finding.IsDamage)];

    /// <summary>Components that hold revisions of the old cluster and must be restarted; empty if they detect the restore themselves.</summary>
    public IReadOnlyList<string> MustBeRestarted { get; init; } = [];

    /// <summary>This report with its rows, and the fields that follow from them.</summary>
    public RestoreReport WithRows(IReadOnlyList<RestoreItem> rows, params IReadOnlyList<PartEffect> effects)
    {
        var outcome = RestoreOutcome.Of(rows, Problems, effects);
        return this with
        {
            Rows = rows,
            Headline = outcome.Headline,
            Application = outcome.Application,
            HasWritten = PartEffect.AnyHasWritten(effects),
            Degraded = outcome.Code is not null,
            Damaged = outcome.Code == ErrorCode.Damaged,
        };
    }
}

/// <summary>How long a step took. If several processes of the run executed it, the longest time.</summary>
public sealed record StepTime(string Step, string Title, double Seconds, string Result)
{
    /// <summary>The plan's estimate; null if such a step had never run.</summary>
    public double? EstimatedSeconds { get; init; }
}
