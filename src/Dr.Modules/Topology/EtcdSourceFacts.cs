using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Dr.Errors;
using Dr.Json;
using Dr.Manifests;

namespace Dr.Modules.Topology;

/// <summary>What is known of the cluster that a snapshot came from. Null: not recorded.</summary>
public sealed record EtcdSourceFacts
{
    private static readonly ArtifactName s_v2Keys = ArtifactName.Parse("etcd/v2-keys.json");

    public static ArtifactName Sqlite { get; } = ArtifactName.Parse("etcd/state.db");

    public required long Revision { get; init; }

    /// <summary>Bytes of the backend.</summary>
    public required long DbSize { get; init; }

    public required long SnapshotSize { get; init; }

    public long? QuotaBytes { get; init; }

    public double? WritesPerSecond { get; init; }

    /// <summary>For example <c>3.5.16</c>.</summary>
    public string? ServerVersion { get; init; }

    /// <summary>Of the API server, as it gives it: <c>v1.20.2+k3s1</c>. Known where its objects were captured too.</summary>
    public string? KubernetesVersion { get; init; }

    /// <summary>16 hex digits.</summary>
    public string? ClusterId { get; init; }

    public bool? AuthEnabled { get; init; }

    /// <summary>Whether its client port required certificates; null without TLS, too.</summary>
    public bool? ClientCertAuth { get; init; }

    public IReadOnlyList<RecordedMember> Members { get; init; } = [];

    /// <summary>Whether keys of the v2 store were captured beside the snapshot, see <c>V2Rule</c>.</summary>
    public bool HasV2Keys { get; init; }

    /// <summary>Whether the snapshot was converted from the SQLite database of k3s, which the point holds too.</summary>
    [JsonIgnore]
    public bool IsFromSqlite { get; init; }

    /// <summary>When the capture began; null for a plain file, which does not say.</summary>
    public DateTimeOffset? CapturedAt { get; init; }

    /// <summary>What the file will need on a disk, at least.</summary>
    public long LargestSize => Math.Max(DbSize, SnapshotSize);

    /// <exception cref="DrException">The point holds no etcd snapshot, or its facts cannot be read.</exception>
    public static EtcdSourceFacts Of(Manifest manifest)
    {
        if (manifest.Sources["etcd"] is not JsonObject recorded)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"point {manifest.Id} holds no etcd snapshot",
                "`dr-restore show POINT` lists what it holds; choose another point"
            );
        }

        try
        {
            return recorded.Deserialize<EtcdSourceFacts>(DrJson.Options)! with
            {
                CapturedAt = manifest.StartedAt,
                // Read only this value, so that unreadable object facts cannot block an etcd restore.
                KubernetesVersion = (string?)manifest.Sources[RestoreParts.Objects]?["serverVersion"],
                HasV2Keys = manifest.Artifacts.Any(artifact => artifact.Name == s_v2Keys),
                IsFromSqlite = manifest.Artifacts.Any(artifact => artifact.Name == Sqlite),
            };
        }
        catch (JsonException exception)
        {
            throw new IntegrityException(
                $"the etcd facts of {manifest.Id} cannot be read: {exception.Message}",
                "restore from another point, and report this",
                exception
            );
        }
    }
}

/// <summary>A member of the cluster that was captured.</summary>
public sealed record RecordedMember(string Name, IReadOnlyList<Uri> ClientUrls)
{
    public IReadOnlyList<Uri> PeerUrls { get; init; } = [];

    /// <summary>The 99th percentile of its WAL fsync, in seconds.</summary>
    public double? WalFsyncP99 { get; init; }

    /// <summary>How it ran; null if that was not recorded.</summary>
    public MemberService? Service { get; init; }
}
