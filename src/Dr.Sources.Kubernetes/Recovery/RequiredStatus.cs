using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Archive;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Writes the captured status together with an object whose schema requires one. Safe for concurrent use.</summary>
/// <param name="file">One <see cref="ObjectStatus"/> a line.</param>
public sealed class RequiredStatus(string file)
{
    // Few types need it, so only theirs are kept in memory.
    private readonly ConcurrentDictionary<string, Lazy<ILookup<(string?, string), JsonObject>>> _byType = new();

    /// <param name="name">As captured.</param>
    /// <param name="write">Sends the content. Called again if the server demands a status.</param>
    public async Task WriteAsync(ObjectName name, JsonObject content, Func<Task> write)
    {
        try
        {
            await write();
        }
        catch (ClusterException refusal)
            when (refusal.Kind == ClusterErrorKind.Invalid
                && refusal.Status?.Mentions("status: Required value") == true
                && Find(name) is { } status
            )
        {
            content["status"] = status.DeepClone();
            await write();
        }
    }

    private JsonObject? Find(ObjectName name) =>
        _byType
            .GetOrAdd(name.Type.Name, type => new(() => Read(type)))
            .Value[(name.Namespace, name.Name)]
            .FirstOrDefault();

    private ILookup<(string?, string), JsonObject> Read(string type) =>
        StagedLines
            .Read<ObjectStatus>(file)
            .Where(line => line.Type == type)
            .ToLookup(line => (line.Namespace, line.Name), line => line.Status);
}
