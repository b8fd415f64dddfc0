using Dr.Copies;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Segments;

namespace Dr.Service.Copying;

/// <summary>What is known about one copy of one cluster.</summary>
/// <param name="Started">When the service started.</param>
internal sealed record CopyStatus(ClusterName Cluster, string Name, DateTimeOffset Started)
{
    private static readonly TimeSpan s_toleratedFailure = TimeSpan.FromMinutes(15);

    public static IReadOnlyList<string> AlertCodes { get; } =
    [
        Codes.Copy.Lag,
        Codes.Copy.NotPruned,
        Codes.Copy.Failed,
        Codes.Copy.Damaged,
        Codes.Copy.Differs,
        Codes.Copy.PointsVanished,
        Codes.Point.Archived,
        Codes.Point.NotLocked,
    ];

    public CopyPart Points { get; init; } = new();

    public CopyPart Segments { get; init; } = new();

    public CopyPart Databases { get; init; } = new();

    /// <inheritdoc cref="PointCopier.Vanished"/>
    public Finding? Vanished { get; init; }

    /// <summary>The problems of its last prune.</summary>
    public IReadOnlyList<Finding> Pruning { get; init; } = [];

    /// <summary>The newest point that the copy was seen to have.</summary>
    public RecoveryPointId? NewestPoint { get; init; }

    /// <summary>By source, the newest segment that the copy was seen to have.</summary>
    public IReadOnlyDictionary<string, SegmentHeader> NewestSegments { get; init; } =
        new Dictionary<string, SegmentHeader>(StringComparer.Ordinal);

    /// <summary>Set by <see cref="CopyTracker"/> when the status is read.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public CopyFailure? Failure => Points.Failure ?? Segments.Failure ?? Databases.Failure;

    /// <summary>An outage raises one alert, not one for the failure and one for the lag that follows.</summary>
    public IEnumerable<Finding> Findings(DateTimeOffset now)
    {
        var hint = $"run `dr-service copy {Cluster} --to {Name}` to see what happens";
        if (Failure is { } failure && now - failure.Since > s_toleratedFailure)
        {
            var message = $"copying to '{Name}' has failed since {HumanText.Time(failure.Since)}: {failure.Message}";
            yield return new Finding(Severity.Warning, Codes.Copy.Failed, Name, message, hint);
        }
        else if (Lag > CopyLag.Tolerated && now - Started > s_toleratedFailure)
        {
            var message =
                $"the copy '{Name}' is more than {HumanText.Duration(CopyLag.Tolerated)} behind the primary store";
            yield return new Finding(Severity.Warning, Codes.Copy.Lag, Name, message, hint);
        }

        foreach (
            var finding in Points
                .Findings.Concat(Segments.Findings)
                .Concat(Databases.Findings)
                .Concat(Pruning)
                .Append(Vanished)
                .OfType<Finding>()
        )
        {
            yield return finding with
            {
                Subject = Name,
                Message = $"copy '{Name}': {finding.Message}",
            };
        }
    }
}

/// <summary>The outcome of the last attempts to copy either points or segments.</summary>
internal sealed record CopyPart
{
    /// <summary>Null if the last attempt succeeded.</summary>
    public CopyFailure? Failure { get; init; }

    /// <summary>What the last complete attempt refused to copy.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];
}

/// <param name="Since">The first of the consecutive failures.</param>
internal sealed record CopyFailure(DateTimeOffset Since, string Message);
