using Dr.Infrastructure.Yaml;
using Dr.Modules.Topology;

namespace Dr.Modules.Sandboxes;

/// <summary>How points of a cluster are proven on this machine.</summary>
public sealed record ProofOptions
{
    /// <summary>What a proof can restore or ask: etcd, the database, an API server on the restored members.</summary>
    public static IReadOnlyList<string> AllParts { get; } =
    [RestoreParts.Etcd, RestoreParts.MySql, RestoreParts.Objects];

    /// <summary>The sandbox's parent folder; null for <c>proof</c> in the state folder.</summary>
    public string? Directory { get; init; }

    /// <value>2 hours. A proof that takes longer is stopped, and is inconclusive.</value>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromHours(2);

    /// <value>30 days: how often every stored byte is read again.</value>
    public TimeSpan RereadEvery { get; init; } = TimeSpan.FromDays(30);

    /// <summary>What is tried; a point whose data are not all tried is never proven.</summary>
    public IReadOnlyList<string> Parts { get; init; } = AllParts;

    /// <summary>The folder of <c>etcd</c> and its tools; null: the PATH.</summary>
    public string? EtcdBinaries { get; init; }

    /// <summary>The folder of <c>mariadbd</c> or <c>mysqld</c>; null: the PATH, and where packages put servers.</summary>
    public string? MySqlBinaries { get; init; }

    /// <summary>The folder of <c>kube-apiserver</c>; null: as above.</summary>
    public string? KubernetesBinaries { get; init; }

    internal static ProofOptions Bind(YamlSection section)
    {
        var defaults = new ProofOptions();
        var parts = section.Values("parts", YamlValues.OneOf(AllParts));
        var binaries = section.SectionOrEmpty("binaries");
        return new ProofOptions
        {
            Directory = section.OptionalPath("directory"),
            Deadline = section.Optional("deadline", YamlValues.Duration, defaults.Deadline),
            RereadEvery = section.Optional("rereadEvery", AtLeastADay, defaults.RereadEvery),
            Parts = parts.Count > 0 ? parts : AllParts,
            EtcdBinaries = binaries.OptionalPath("etcd"),
            MySqlBinaries = binaries.OptionalPath("mysql"),
            KubernetesBinaries = binaries.OptionalPath("kubernetes"),
        };
    }

    private static TimeSpan AtLeastADay(string text) =>
        YamlValues.Duration(text) is var time && time >= TimeSpan.FromDays(1)
            ? time
            : throw new FormatException($"'{text}' must be 1d or more");
}
