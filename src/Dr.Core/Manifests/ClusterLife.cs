using System.Text.Json.Serialization;

namespace Dr.Manifests;

/// <summary>One of the Kubernetes clusters that were backed up under a name.</summary>
/// <param name="Uid">Of its namespace <c>kube-system</c>, which a restore of etcd preserves.</param>
/// <param name="LastPoint">Its newest point.</param>
public sealed record ClusterLife(string Uid, RecoveryPointId LastPoint)
{
    /// <summary>When the first point of the next cluster began; null for the present cluster.</summary>
    public DateTimeOffset? ReplacedAt { get; init; }

    /// <summary>When a backup found that all its claims had been restored into the next cluster.</summary>
    public DateTimeOffset? RestoredAt { get; init; }

    /// <summary>When the user gave up its data.</summary>
    public DateTimeOffset? ReleasedAt { get; init; }

    /// <summary>Whether it was replaced, and its last state is kept without a date.</summary>
    [JsonIgnore]
    public bool IsAwaited => this is { ReplacedAt: not null, RestoredAt: null, ReleasedAt: null };

    /// <summary>Until when the last state of a replaced cluster is kept; null while <see cref="IsAwaited"/>.</summary>
    public DateTimeOffset? KeptUntil(int days) => ReleasedAt ?? RestoredAt?.AddDays(days);

    public bool IsKeptAt(DateTimeOffset time, int days) => IsAwaited || (ReleasedAt is null && KeptUntil(days) > time);
}
