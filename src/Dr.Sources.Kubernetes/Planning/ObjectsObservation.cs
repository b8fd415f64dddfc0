using System.Text.Json.Serialization;

namespace Dr.Sources.Kubernetes.Planning;

/// <summary>The result of verifying the restored objects.</summary>
/// <param name="Server">For display: <c>Kubernetes v1.20.2 at https://10.0.0.5:6443</c>.</param>
/// <param name="Objects">How many were to be restored.</param>
/// <param name="Equal">How many match, field by field.</param>
/// <param name="Different">How many exist but differ.</param>
/// <param name="Kept">How many existed before the run and were left unchanged.</param>
/// <param name="Parked">How many webhooks and aggregated APIs wait for their service.</param>
/// <param name="Held">How many workloads and cron jobs wait to be released.</param>
/// <param name="LeftOut">How many were not restored, by the code of the rule.</param>
/// <param name="MissingSecrets">How many Secrets they need that are not there.</param>
public sealed record ObjectsObservation(
    string Server,
    int Objects,
    int Equal,
    int Different,
    int Missing,
    int Kept,
    int Parked,
    int Held,
    IReadOnlyDictionary<string, int> LeftOut,
    int MissingSecrets
)
{
    /// <summary>How many Secrets have the data of the point; null unless they were asked for.</summary>
    public int? Secrets { get; init; }

    /// <summary>The run has restored only data, and has written no object but its Secrets.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AreKept { get; init; }

    /// <summary>The objects that a rollback has deleted because they were created later; null for a restore.</summary>
    public IReadOnlyList<string>? Deleted { get; init; }

    /// <summary>The first few of the objects that were read and not selected.</summary>
    public IReadOnlyList<string>? NotSelected { get; init; }

    /// <summary>Null unless the run was started by <c>restore</c>.</summary>
    public WorkloadsObservation? Workloads { get; init; }
}
