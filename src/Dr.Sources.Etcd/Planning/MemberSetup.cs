using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>What one member should be like after the run.</summary>
/// <param name="Reference">How it ran before: as captured, or else as the units on the hosts show it; null if that is not known.</param>
/// <param name="Expected">What it is compared with, see <see cref="SettingsComparison"/>.</param>
/// <param name="Requested">The settings that the inventory sets, and which may therefore differ.</param>
/// <param name="ClientCertAuth">Whether it requires client certificates if Dr configures its TLS.</param>
public sealed record MemberSetup(
    string Member,
    MemberService? Reference,
    IReadOnlyDictionary<string, string> Expected,
    IReadOnlyList<string> Requested,
    bool ClientCertAuth
)
{
    /// <summary>The differences that the plan knows in advance; null if the member is not compared.</summary>
    public MemberComparison? Planned { get; init; }
}

/// <summary>How one member differs from what it was.</summary>
/// <param name="Failure">Why its settings could not be read; null if they were.</param>
public sealed record MemberComparison(
    string Member,
    IReadOnlyList<SettingDifference> Differences,
    string? Failure = null
)
{
    internal RestoreItem ToRow(string part)
    {
        var unwanted = Differences.Where(difference => difference.IsWarning).ToList();
        return new RestoreItem(part, $"settings of {Member}")
            .Require(unwanted.Count == 0, string.Join("; ", unwanted))
            .AtBest(Failure is null ? ItemState.Reached : ItemState.NotChecked, Failure);
    }
}

/// <param name="IsWarning">Clients or security depend on the setting, and the inventory does not set it.</param>
public sealed record SettingDifference(string Setting, string Before, string After, bool IsWarning)
{
    public override string ToString() => $"{Setting} changes from {Before} to {After}";
}
