using System.Text;
using Dr.Json;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>The entries of one of Dr's own Secrets.</summary>
public sealed class SecretFiles(IReadOnlyDictionary<string, byte[]> entries)
{
    public IEnumerable<string> Names => entries.Keys;

    public byte[] this[string name] => entries[name];

    /// <returns>Null if the Secret does not exist.</returns>
    public static async Task<SecretFiles?> FindAsync(
        ApiClient api,
        ObjectName secret,
        CancellationToken cancellationToken
    ) =>
        await api.FindAsync(secret, cancellationToken) is { } found
            ? new(
                (found.ObjectAt("data") ?? []).ToDictionary(
                    entry => entry.Key,
                    entry => Convert.FromBase64String(entry.Value.AsText() ?? "")
                )
            )
            : null;

    /// <summary>Adds those entries that the Secret lacks, or creates it. Of two concurrent calls, only one adds its entries.</summary>
    /// <returns>The entries that it has then.</returns>
    public static async Task<SecretFiles> AddMissingAsync(
        ApiClient api,
        ObjectName secret,
        IReadOnlyDictionary<string, string> texts,
        CancellationToken cancellationToken
    )
    {
        var found = await api.FindAsync(secret, cancellationToken);
        var data = texts
            .Where(entry => found.TextAt("data", entry.Key) is null)
            .ToDictionary(entry => entry.Key, entry => Encode(entry.Value));
        var metadata = new Dictionary<string, string?>
        {
            ["name"] = secret.Name,
            ["resourceVersion"] = found.TextAt("metadata", "resourceVersion"),
        };
        var body = DrJson.ToBytes(
            new
            {
                ApiVersion = "v1",
                Kind = "Secret",
                Metadata = metadata,
                Data = data,
            }
        );
        if (found is null)
        {
            await api.CreateAsync(secret.Type, secret.Namespace, body, ApiWrite.Plain, cancellationToken);
        }
        else if (data.Count > 0)
        {
            await api.MergeAsync(secret, body, ApiWrite.Plain, cancellationToken);
        }

        return (await FindAsync(api, secret, cancellationToken))!;
    }

    /// <summary>Changes some entries at once.</summary>
    /// <param name="texts">Null removes an entry.</param>
    public static Task SetAsync(
        ApiClient api,
        ObjectName secret,
        IReadOnlyDictionary<string, string?> texts,
        CancellationToken cancellationToken
    ) =>
        api.PatchAsync(
            secret,
            new
            {
                Data = texts.ToDictionary(
                    entry => entry.Key,
                    entry => entry.Value is null ? null : Encode(entry.Value)
                ),
            },
            cancellationToken
        );

    /// <returns>Null if there is no such entry.</returns>
    public string? TextOf(string name) =>
        entries.TryGetValue(name, out var bytes) ? Encoding.UTF8.GetString(bytes) : null;

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
