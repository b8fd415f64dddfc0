using System.Text.Json;
using Dr.Errors;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>The content of a v2 store as <c>GET /v2/keys/?recursive=true</c> returns it, with folders before their children.</summary>
public sealed record V2Tree(IReadOnlyList<V2Node> Nodes)
{
    // flannel's lease time. A running host renews its lease 23 hours after the last renewal, so a shorter one would expire.
    private const long LeaseSeconds = 24 * 60 * 60;

    /// <param name="json">The whole answer.</param>
    /// <param name="place">Where it comes from, for the message.</param>
    /// <exception cref="IntegrityException">The JSON is not a v2 store response.</exception>
    public static V2Tree Parse(ReadOnlyMemory<byte> json, string place)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            var nodes = new List<V2Node>();
            Add(document.RootElement.GetProperty("node"), nodes);
            // Without quorum, expired keys are not removed.
            return new V2Tree(nodes).After(TimeSpan.Zero);
        }
        catch (Exception exception)
            when (exception is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new IntegrityException(
                $"{place} is not a valid response from etcd's v2 store: {exception.Message}",
                "restore from another point, and report this",
                exception
            );
        }
    }

    /// <summary>The tree after the given time, without expired nodes and their children.</summary>
    public V2Tree After(TimeSpan time)
    {
        var gone = Nodes.Where(node => node.Seconds <= time.TotalSeconds).ToList();
        return gone.Count == 0 ? this : new V2Tree([.. Nodes.Where(node => !gone.Any(node.IsIn))]);
    }

    /// <summary>
    /// The first node that is missing or has a different value in the other tree; null if there is none. Extra keys are ignored, and so are
    /// subnet values, which their hosts rewrite.
    /// </summary>
    public V2Node? FirstMissingIn(V2Tree other)
    {
        var there = other.Nodes.ToDictionary(node => node.Key, node => node.Value, StringComparer.Ordinal);
        return Nodes.FirstOrDefault(node =>
            !there.TryGetValue(node.Key, out var value) || (value != node.Value && !node.IsSubnet)
        );
    }

    private static void Add(JsonElement element, List<V2Node> nodes)
    {
        // The root has no key and nothing to write.
        if (element.TryGetProperty("key", out var key))
        {
            var isFolder = element.TryGetProperty("dir", out var folder) && folder.GetBoolean();
            var value = isFolder ? null : element.GetProperty("value").GetString();
            var node = new V2Node(key.GetString()!, value, Left(element));
            nodes.Add(node is { IsSubnet: true, Seconds: not null } ? node with { Seconds = LeaseSeconds } : node);
        }

        if (element.TryGetProperty("nodes", out var children))
        {
            foreach (var child in children.EnumerateArray())
            {
                Add(child, nodes);
            }
        }
    }

    // In its last second, a key has an expiration time but no TTL.
    private static long? Left(JsonElement element) =>
        element.TryGetProperty("ttl", out var left) ? left.GetInt64()
        : element.TryGetProperty("expiration", out _) ? 0
        : null;
}
