using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.History.Browsing;
using Dr.History.Decoding;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Runs;
using Dr.Sources.Kubernetes.Browsing;

namespace Dr.History.Changes;

/// <summary>Adds a unified diff to each change of an object.</summary>
public sealed class ObjectPatches(PointSandbox sandbox, IProgress<RunEvent> progress)
{
    /// <exception cref="DrException">This machine lacks the programs of the sandbox.</exception>
    internal async Task<List<HistoryChange>> AddAsync(List<HistoryChange> changes, CancellationToken cancellationToken)
    {
        var changed = changes.FindAll(change => change.Versions is not null);
        List<EncodedObject> values =
        [
            .. from change in changed
            from value in new[] { change.Versions!.Before, change.Versions.After }
            select new EncodedObject(change.Versions!.Name, change.Versions.Key, value),
        ];
        var decoded = values.TrueForAll(item => item.Value is [(byte)'{', ..])
            ? [.. values.Select(item => item.Value)]
            : await DecodeAsync(changed, values, cancellationToken);
        var pairs = new Queue<byte[]?[]>(decoded.Chunk(2));
        return changes.ConvertAll(change =>
            change.Versions is null ? change : change with { Patch = Patch(change, pairs.Dequeue()) }
        );
    }

    private static string? Patch(HistoryChange change, byte[]?[] pair)
    {
        if (pair is not [{ } old, { } current])
        {
            return "(no patch: the API server of the sandbox cannot read this object)";
        }

        var before = TextOf(old);
        var after = TextOf(current);
        return before == after ? null : PointDiff.Patch(before, after, change.Name);

        string TextOf(byte[] json) => ObjectText.Of(change.Versions!.Name, ServedJson.Read(json));
    }

    private Task<byte[]?[]> DecodeAsync(
        List<HistoryChange> changes,
        List<EncodedObject> values,
        CancellationToken cancellationToken
    ) =>
        sandbox.FindMissingProgram(RestoreParts.Objects) is { } obstacle
            ? throw new DrException(
                obstacle.Code,
                $"cannot show patches: {obstacle.Message}",
                $"{obstacle.Hint}; or remove --patch"
            )
            : progress.StepAsync(
                $"sandbox/{RestoreParts.Objects}",
                "decode the objects on this machine",
                async () =>
                {
                    var decoder = await sandbox.Servers.DecoderAsync(
                        [.. changes.Select(change => change.Interval.Start).DistinctBy(start => start.Point.Id)],
                        [.. values.Select(item => SecretLocks.KeyOf(item.Value)).OfType<string>().Distinct()],
                        cancellationToken
                    );
                    return await decoder.DecodeAsync(values, cancellationToken);
                },
                _ => "decoded"
            );
}
