using System.Text.Json.Serialization;

namespace Dr.Service.Work;

/// <summary>The kinds of scheduled job.</summary>
internal enum JobKind
{
    /// <summary>Capture one recovery point.</summary>
    [JsonStringEnumMemberName("backup")]
    Backup,

    /// <summary>Read every object of a point back and open it.</summary>
    [JsonStringEnumMemberName("verify")]
    Verify,

    /// <summary>Restore a point into a sandbox on this machine and compare.</summary>
    [JsonStringEnumMemberName("prove")]
    Prove,

    /// <summary>Remove the points that no rule keeps.</summary>
    [JsonStringEnumMemberName("prune")]
    Prune,

    /// <summary>Check everything that a backup needs: keys, certificates, members and the store.</summary>
    [JsonStringEnumMemberName("check")]
    Check,

    /// <summary>The quarterly rehearsal, with its evidence.</summary>
    [JsonStringEnumMemberName("drill")]
    Drill,

    /// <summary>Capture the volumes of one namespace, or queue such a job for each.</summary>
    [JsonStringEnumMemberName("volumes")]
    Volumes,
}

/// <summary>The names of the kinds outside this process. They must not change.</summary>
internal static class JobKindNames
{
    /// <summary>As in Quartz's and Hangfire's tables.</summary>
    public static string StoredName(this JobKind kind) =>
        kind switch
        {
            JobKind.Backup => "Backup",
            JobKind.Verify => "Verify",
            JobKind.Prove => "Prove",
            JobKind.Prune => "Prune",
            JobKind.Check => "Check",
            JobKind.Drill => "Drill",
            JobKind.Volumes => "Volumes",
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };

    /// <summary>As in finding codes, metrics and the alert state.</summary>
    public static string Word(this JobKind kind) => kind.StoredName().ToLowerInvariant();

    /// <summary>Reads either form; null if it is neither.</summary>
    public static JobKind? Find(string? name) =>
        Enum.GetValues<JobKind>()
            .Where(kind => kind.StoredName().Equals(name, StringComparison.OrdinalIgnoreCase))
            .Cast<JobKind?>()
            .FirstOrDefault();

    public static JobKind Parse(string name) =>
        Find(name) ?? throw new ArgumentException($"'{name}' is not a valid job kind", nameof(name));
}
