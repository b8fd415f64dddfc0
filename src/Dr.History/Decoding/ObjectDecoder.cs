using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.EtcdObjects.Sandboxes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Etcd.Browsing;

namespace Dr.History.Decoding;

/// <summary>
/// Turns values of etcd into the JSON that the cluster has served. Only an API server knows the protobuf of built-in types and the
/// encryption at rest, so each such value is written to the sandbox's etcd and read through its API server.
/// </summary>
/// <param name="keys">The encryption keys that the server has.</param>
internal sealed class ObjectDecoder(SandboxCluster cluster, ApiClient client, IReadOnlyList<string> keys) : IDisposable
{
    private const int AtOnce = 8;

    // A server needs a moment to serve a type whose definition was just written.
    private const int MaxAttempts = 20;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    public ApiClient Client => client;

    /// <summary>Whether the value is already the JSON of its object. That of a built-in type may be of a version that is no longer served.</summary>
    private static bool IsPlain(EncodedObject item) => item.Value is [(byte)'{', ..] && !item.Name.Type.IsKubernetes;

    /// <summary>Null if the server has the keys for these values.</summary>
    private KeyException? FindLock(IEnumerable<EncodedObject> objects) =>
        objects.Select(item => SecretLocks.KeyOf(item.Value)).OfType<string>().Except(keys).ToList() is [_, ..] lacking
            ? EncryptionFile.Lacking(lacking)
            : null;

    /// <returns>In the same order; null for each that the server cannot read.</returns>
    public async Task<byte[]?[]> DecodeAsync(IReadOnlyList<EncodedObject> objects, CancellationToken cancellationToken)
    {
        var decoded = objects.Select(item => IsPlain(item) ? item.Value : null).ToArray();
        // etcd has one value for a key at a time.
        var rounds = objects
            .Index()
            .Where(pair => decoded[pair.Index] is null && FindLock([pair.Item]) is null)
            .GroupBy(pair => pair.Item.Key)
            .SelectMany(versions => versions.Index())
            .GroupBy(pair => pair.Index, pair => pair.Item);
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        foreach (var round in rounds)
        {
            await cluster.PutAsync(
                round.Select(pair => (KeyText.ToBytes(pair.Item.Key), pair.Item.Value)),
                cancellationToken
            );
            await Parallel.ForEachAsync(
                round,
                options,
                async (pair, stop) => decoded[pair.Index] = await ReadAsync(pair.Item.Name, stop)
            );
        }

        return decoded;
    }

    /// <exception cref="DrException">The server cannot read one of them.</exception>
    public async Task<IReadOnlyList<byte[]>> DecodeAllAsync(
        IReadOnlyList<EncodedObject> objects,
        CancellationToken cancellationToken
    ) =>
        FindLock(objects) is { } locked
            ? throw locked
            :
            [
                .. (await DecodeAsync(objects, cancellationToken)).Select(
                    (json, index) =>
                        json
                        ?? throw new DrException(
                            ErrorCode.Failed,
                            $"cannot read {objects[index].Name}: the API server of the sandbox cannot decode it",
                            SandboxApiServer.Hint
                        )
                ),
            ];

    public void Dispose() => client.Dispose();

    private async Task<byte[]?> ReadAsync(ObjectName name, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var request = ApiRequest.Get($"read {name}", ApiPath.Of(name)) with { MayBeMissing = true };
            try
            {
                return (await client.AnswerAsync(request, cancellationToken)).Utf8Json.ToArray();
            }
            catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.NotFound)
            {
                // The sandbox's server may serve the kind in another version than the cluster's.
                var types = await new Discovery(client, mayLack: true).ReadAsync(cancellationToken);
                if (types.Similar(name.Type.Group, name.Type.Kind) is [var served, ..] && served != name.Type)
                {
                    name = name with { Type = served };
                    continue;
                }

                await Task.Delay(s_pause, client.Clock, cancellationToken);
            }
            catch (ClusterException exception) when (exception.Status is not null)
            {
                break;
            }
        }

        return null;
    }
}

/// <param name="Key">As <c>ls</c> prints it.</param>
/// <param name="Value">As etcd has it.</param>
internal sealed record EncodedObject(ObjectName Name, string Key, byte[] Value);
