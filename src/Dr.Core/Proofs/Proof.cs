using Dr.Findings;
using Dr.Json;
using Dr.Manifests;

namespace Dr.Proofs;

/// <summary>A signed statement of what was checked on a point, when, and with what outcome. Append-only.</summary>
public sealed record Proof
{
    public const string FormatName = "dr-proof";

    public string Format { get; init; } = FormatName;

    public string Version { get; init; } = "1.0";

    public required RecoveryPointId Id { get; init; }

    public required ClusterName Cluster { get; init; }

    /// <summary>Identifies the manifest that was checked.</summary>
    public required Digest ManifestDigest { get; init; }

    public required ProofLevel Level { get; init; }

    /// <summary>For the control plane. The findings name the applications that have not passed.</summary>
    public required bool Passed { get; init; }

    public required DateTimeOffset At { get; init; }

    public required CreatedBy By { get; init; }

    public required IReadOnlyList<Finding> Findings { get; init; }

    /// <summary>How long the check took; for <see cref="ProofLevel.Proven"/>, how long the restore took. Null if not measured.</summary>
    public double? Seconds { get; init; }

    /// <summary>Null unless a sandbox has measured the files of applications.</summary>
    public RestoreTimes? Times { get; init; }

    /// <summary>The recipient whose identity opened the point. Null if it was not opened, or if the release did not record it.</summary>
    public string? OpenedBy { get; init; }

    /// <summary>One row for each database of the point. Null if the check did not look for databases.</summary>
    public IReadOnlyList<ProofRow>? Databases { get; init; }

    /// <summary>In the control plane, or in the data of any application.</summary>
    public bool HasFoundDamage() =>
        !Passed || Findings.Any(finding => finding is { IsDamage: true, IsOfWholeApplication: true });

    /// <summary>Whether the check has passed for the data of an application. Its databases have rows of their own.</summary>
    public bool HasPassed(string application) =>
        Passed
        && !Findings.Any(finding =>
            finding is { IsDegrading: true, IsOfWholeApplication: true } && finding.Application == application
        );

    /// <exception cref="Errors.DrException">See <see cref="DocumentFormat.Parse{T}"/>.</exception>
    public static Proof Parse(ReadOnlySpan<byte> bytes, string what) =>
        DocumentFormat.Parse<Proof>(bytes, FormatName, what);
}
