using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.History.Changes;
using Dr.History.Decoding;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.History.Undo;

/// <summary>Has the sandbox decode states of a timeline.</summary>
internal sealed class StateDecoder(TimelineReader reader, PointSandbox sandbox, IReadOnlyList<ObjectSelection> items)
{
    /// <exception cref="DrException">The servers of the sandbox do not start.</exception>
    public Task<ObjectDecoder> StartAsync(CancellationToken cancellationToken) =>
        sandbox.Servers.DecoderAsync(
            [.. reader.Intervals.Select(interval => interval.Start).Reverse()],
            [.. reader.States.Select(state => state.Facts?.Lock).OfType<string>().Distinct()],
            cancellationToken
        );

    /// <summary>Null unless it was decoded.</summary>
    public JsonObject? Find(ObjectState state) =>
        sandbox.Objects.Find(state.Value.Version) is { } json ? new ApiAnswer(json).ToJson() : null;

    /// <summary>False if its value certainly has none of the words.</summary>
    public bool MayContain(ObjectState state, IEnumerable<byte[]> words) =>
        reader.ValueOf(state) is var value
        && (SecretLocks.KeyOf(value) is not null || words.Any(word => value.AsSpan().IndexOf(word) >= 0));

    /// <summary>Decodes the encrypted states that may show how a removal began.</summary>
    /// <returns>Whether there were any.</returns>
    public async Task<bool> UnlockRemovalsAsync(Timeline timeline, CancellationToken cancellationToken)
    {
        List<ObjectState> locked =
        [
            .. from key in timeline.Keys
            let states = timeline.Of(key)
            where
                states.Any(state => state.Facts is null)
                || (states.Count > 1 && key.Contains("/sh.helm.release.", StringComparison.Ordinal))
            from state in states
            where state.Facts is { Lock: not null, Keeper: not Keeper.Cluster }
            select state,
        ];
        if (locked.Count > 0)
        {
            await DecodeAsync(timeline, locked, cancellationToken);
        }

        return locked.Count > 0;
    }

    /// <summary>Decodes the encrypted changes around some times, whose facts say which command has made them.</summary>
    public async Task UnlockChangesAsync(
        Timeline timeline,
        IReadOnlyList<DateTimeOffset> times,
        CancellationToken cancellationToken
    )
    {
        List<ObjectState> locked =
        [
            .. timeline
                .UserChanges.Where(change =>
                    change.Facts!.Lock is not null
                    && times.Any(time => (time - change.Time).Duration() <= MistakeSearch.Recent)
                )
                .SelectMany(change => new[] { change.Previous ?? change, change, timeline.Of(change.Key)[^1] })
                .Where(state => state.Facts?.Lock is not null)
                .Distinct(),
        ];
        if (locked.Count > 0)
        {
            await DecodeAsync(timeline, locked, cancellationToken);
        }
    }

    /// <summary>An encrypted state gets its facts.</summary>
    public async Task DecodeAsync(
        Timeline timeline,
        IReadOnlyList<ObjectState> states,
        CancellationToken cancellationToken
    )
    {
        var decoder = await StartAsync(cancellationToken);
        // The server needs the definition to serve a custom resource.
        var definitions = (
            from state in states
            where state is { Facts.Lock: not null, Name.Type.IsKubernetes: false }
            let key = timeline.KeyOf(
                new("apiextensions.k8s.io", "CustomResourceDefinition", null, state.Name.Type.Name)
            )
            select key is null ? null : timeline.Unmarked(key, state.Order + 1)
        )
            .OfType<ObjectState>()
            .DistinctBy(state => state.Key);
        await decoder.DecodeAsync(
            [.. definitions.Select(state => new EncodedObject(state.Name, state.Key, reader.ValueOf(state)))],
            cancellationToken
        );
        await sandbox.Objects.AddAsync(
            decoder,
            states.Select(state => (state.Value.Version, reader.ValueOf(state))),
            cancellationToken
        );
        foreach (var state in states.Where(state => state.Facts!.Lock is not null))
        {
            if (sandbox.Objects.Find(state.Value.Version) is { } json)
            {
                state.Facts = StateFacts.Of(state.Name, StoredValue.Of(json), json, items);
            }
        }
    }
}
