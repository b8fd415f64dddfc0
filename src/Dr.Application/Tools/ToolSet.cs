using System.Text.Json;
using Dr.Errors;
using Dr.Json;
using Dr.Sources.Etcd;
using Dr.Sources.Kubernetes;

namespace Dr.Application.Tools;

/// <summary>The programs that one <c>tools fetch</c> has copied from a cluster (docs/design/recovery-point-format.md, Tools).</summary>
/// <param name="Machine">Their CPU, as <c>uname -m</c> prints it.</param>
public sealed record ToolSet(
    ClusterName Cluster,
    DateTimeOffset FetchedAt,
    string Machine,
    IReadOnlyList<Tool> Programs
)
{
    /// <exception cref="IntegrityException">It is not such a document.</exception>
    public static ToolSet Parse(byte[] content, string origin)
    {
        try
        {
            return
                JsonSerializer.Deserialize<ToolSet>(content, DrJson.Options) is { Programs: not null } set
                && set.Programs.All(tool => Tool.FolderOf(tool.Name) is not null)
                ? set
                : throw new JsonException("it names no programs, or unknown ones");
        }
        catch (JsonException exception)
        {
            throw new IntegrityException(
                $"cannot read {origin}: {exception.Message}",
                "run `dr-service tools fetch`",
                exception
            );
        }
    }
}

/// <param name="Origin">The machine that it was copied from.</param>
/// <param name="Version">Null if it did not report one.</param>
public sealed record Tool(string Name, string? Version, string Origin, string Sha256, long Size)
{
    public const string Etcd = "etcd";
    public const string Etcdutl = "etcdutl";
    public const string Etcdctl = "etcdctl";
    public const string ApiServer = "kube-apiserver";

    /// <summary>Of its compressed object in the store.</summary>
    public long StoredSize { get; init; }

    /// <summary>Its key under <c>proof.binaries</c>; null for a program that Dr does not fetch.</summary>
    public static string? FolderOf(string name) =>
        name switch
        {
            Etcd or Etcdutl or Etcdctl => EtcdModule.ProofPrograms,
            ApiServer => KubernetesModule.ProofPrograms,
            _ => null,
        };
}
