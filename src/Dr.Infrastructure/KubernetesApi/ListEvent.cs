using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>An event while a type is listed: a start, objects, possibly a restart and objects again, then the end.</summary>
public abstract record ListEvent;

/// <summary>The list starts from its first object. Discard any earlier objects: they belong to a failed attempt.</summary>
/// <param name="Attempt">From 1.</param>
/// <param name="Why">Why the previous attempt failed; empty for the first.</param>
public sealed record ListStarted(int Attempt, string Why) : ListEvent;

/// <param name="Utf8Json">Its JSON as served, valid until the next event is asked for. In lists of built-in types it lacks apiVersion and kind.</param>
public sealed record ListedObject(ResourceType Type, ReadOnlyMemory<byte> Utf8Json) : ListEvent
{
    /// <summary>The object with apiVersion and kind, see <see cref="ServedJson"/>.</summary>
    /// <exception cref="ClusterException">The JSON is not a readable object.</exception>
    public JsonObject ToJson()
    {
        var node = Read();
        if (!node.ContainsKey("kind"))
        {
            node.Insert(0, "kind", Type.Kind);
        }

        if (!node.ContainsKey("apiVersion"))
        {
            node.Insert(0, "apiVersion", Type.ApiVersion);
        }

        return node;
    }

    private JsonObject Read()
    {
        try
        {
            return ServedJson.Read(Utf8Json.Span);
        }
        catch (JsonException e)
        {
            throw new ClusterException(
                ClusterErrorKind.Other,
                $"cannot read an object of {Type.Name}: {e.Message}",
                $"find it with `kubectl get {Type.Name} -A -o json`, and check what creates such objects",
                null,
                e
            );
        }
    }
}

/// <summary>The objects since the last <see cref="ListStarted"/> are a complete, consistent snapshot.</summary>
/// <param name="ResourceVersion">Comparable only within the type.</param>
/// <param name="Pages">The page count of the successful attempt.</param>
public sealed record ListEnded(string ResourceVersion, int Pages) : ListEvent;
