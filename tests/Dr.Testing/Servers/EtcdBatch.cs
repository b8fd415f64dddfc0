using System.Text;
using System.Text.Json.Nodes;

namespace Dr.Testing.Servers;

/// <summary>Splits a stream of keys into transactions within etcd's default limits (128 operations, 1.5 MiB).</summary>
internal static class EtcdBatch
{
    private const int MaxKeys = 128;
    private const int MaxBytes = 512 * 1024;

    public static IEnumerable<JsonObject> Of(IEnumerable<KeyValuePair<string, byte[]>> keys)
    {
        var puts = new JsonArray();
        var bytes = 0;
        foreach (var (key, value) in keys)
        {
            if (puts.Count == MaxKeys || (puts.Count > 0 && bytes + value.Length > MaxBytes))
            {
                yield return new JsonObject { ["success"] = puts };
                puts = [];
                bytes = 0;
            }

            var put = new JsonObject
            {
                ["key"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(key)),
                ["value"] = Convert.ToBase64String(value),
            };
            puts.Add(new JsonObject { ["request_put"] = put });
            bytes += value.Length;
        }

        if (puts.Count > 0)
        {
            yield return new JsonObject { ["success"] = puts };
        }
    }
}
