using System.Text.Json;
using Dr.Errors;
using Dr.Json;
using Dr.Modules.Topology;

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
