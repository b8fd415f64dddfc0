using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Reads a run's objects back from the target: individually if few, otherwise by listing. Holds one object at a time.</summary>
internal sealed class ReadBack(ApiClient client, TypeMatch types)
{
    // A list costs the server about as much as this many single requests, whatever other objects the type has.
    private const int FewObjects = 20;

    // The server prepares the next lists while one is compared.
    private const int TypesAtOnce = 4;

    /// <summary>Each object with its verdict.</summary>
    /// <param name="evaluate">Receives the served object, or null if it is missing, and must not retain it. Called concurrently.</param>
    public async IAsyncEnumerable<(StagedObject Object, T Verdict)> ReadAsync<T>(
        IEnumerable<StagedObject> objects,
        Func<StagedObject, JsonObject?, T> evaluate,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var waiting = new Queue<List<StagedObject>>(
            objects.GroupBy(item => item.Name.Type).Select(type => type.ToList())
        );
        var started = new Queue<(List<StagedObject> Objects, Task<Dictionary<StagedObject, T>> Verdicts)>();
        try
        {
            while (waiting.Count > 0 || started.Count > 0)
            {
                while (started.Count < TypesAtOnce && waiting.TryDequeue(out var next))
                {
                    started.Enqueue((next, Task.Run(() => OfTypeAsync(next, evaluate, stop.Token), stop.Token)));
                }

                var verdicts = await started.Peek().Verdicts;
                foreach (var one in started.Dequeue().Objects)
                {
                    yield return (one, verdicts.TryGetValue(one, out var verdict) ? verdict : evaluate(one, null));
                }
            }
        }
        finally
        {
            await stop.CancelAsync();
            // One failure has already been thrown, so the others are ignored.
            await Task.WhenAll(started.Select(type => type.Verdicts)).ContinueWith(_ => { }, TaskScheduler.Default);
        }
    }

    private Task<Dictionary<StagedObject, T>> OfTypeAsync<T>(
        List<StagedObject> objects,
        Func<StagedObject, JsonObject?, T> evaluate,
        CancellationToken cancellationToken
    ) =>
        types.For(objects[0].Name.Type) switch
        {
            null => Task.FromResult<Dictionary<StagedObject, T>>([]),
            var type when objects.Count <= FewObjects => OneByOneAsync(type, objects, evaluate, cancellationToken),
            var type => ListAsync(type, objects, evaluate, cancellationToken),
        };

    private async Task<Dictionary<StagedObject, T>> OneByOneAsync<T>(
        ResourceType type,
        List<StagedObject> objects,
        Func<StagedObject, JsonObject?, T> evaluate,
        CancellationToken cancellationToken
    )
    {
        var verdicts = new Dictionary<StagedObject, T>(ReferenceEqualityComparer.Instance);
        foreach (var one in objects)
        {
            var found = await client.FindAsync(one.Name with { Type = type }, cancellationToken);
            if (found is not null)
            {
                verdicts[one] = evaluate(one, found);
            }
        }

        return verdicts;
    }

    private async Task<Dictionary<StagedObject, T>> ListAsync<T>(
        ResourceType type,
        List<StagedObject> objects,
        Func<StagedObject, JsonObject?, T> evaluate,
        CancellationToken cancellationToken
    )
    {
        var verdicts = new Dictionary<StagedObject, T>(ReferenceEqualityComparer.Instance);
        var wanted = objects.ToDictionary(item => (item.Name.Namespace ?? "", item.Name.Name));
        await foreach (var what in new ObjectList(client, type).ReadAsync(cancellationToken))
        {
            switch (what)
            {
                // Earlier results belong to a failed attempt.
                case ListStarted:
                    verdicts.Clear();
                    break;
                case ListedObject listed:
                    var found = listed.ToJson();
                    var metadata = found["metadata"];
                    var key = ((string?)metadata?["namespace"] ?? "", (string?)metadata?["name"] ?? "");
                    if (wanted.TryGetValue(key, out var one))
                    {
                        verdicts[one] = evaluate(one, found);
                    }

                    break;
            }
        }

        return verdicts;
    }
}
