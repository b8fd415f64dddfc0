using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>The result of verifying a restored etcd cluster.</summary>
/// <param name="Members">The expected number of members.</param>
/// <param name="RevisionBefore">The snapshot's revision.</param>
/// <param name="RevisionAfter">The restored cluster's revision; null if it could not be read.</param>
/// <param name="Leader">The leader's name; null if the members do not agree on one.</param>
/// <param name="Hash"><c>HashKV</c>, if all healthy members match the hash computed from the file; otherwise null.</param>
/// <param name="Keys">Live keys; null when they could not be counted.</param>
public sealed record EtcdObservation(
    int Members,
    int Healthy,
    long RevisionBefore,
    long? RevisionAfter = null,
    string? Leader = null,
    uint? Hash = null,
    long? Keys = null
)
{
    /// <summary>How the members differ from what they were; null if none was compared.</summary>
    public IReadOnlyList<MemberComparison>? Settings { get; init; }

    internal IEnumerable<RestoreItem> SettingsRows(string part) =>
        (Settings ?? []).Select(member => member.ToRow(part));

    internal RestoreItem ToRow(string part) =>
        new RestoreItem(part, part)
            .Require(Healthy == Members, $"only {Healthy} of {Members} members are healthy")
            .AtBest(Hash is null ? ItemState.NotChecked : ItemState.Reached, "the hash of its keys was not confirmed");
}
