using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Writes waves of objects concurrently. A rejected object is retried at the end of its wave, then reported.</summary>
internal sealed class ObjectLoad(
    ApiClient client,
    TypeMatch types,
    StagedObjects staged,
    ObjectsInventory inventory,
    ReplacedObjects replaced
)
{
    private const int MaxRounds = 8;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private readonly ObjectWriter _writer = new(client) { Replaced = replaced };
    private readonly ObjectChanges _changes = new(inventory);
    private readonly Gates _gates = new(client, inventory);
    private readonly OwnerLinks _owners = new(client, types, staged.Objects);

    public int Merged => _writer.Merged;

    /// <summary>Null unless the objects are etcd's.</summary>
    public StoredStatus? Status { get; init; }

    /// <summary>By name: the objects that must not be written, and why.</summary>
    public IReadOnlyDictionary<string, Finding>? Omitted { get; init; }

    /// <summary>Modifies each object before it is written; null for none.</summary>
    public Action<JsonObject>? Adapt { get; set; }

    /// <param name="wave">The wave's name.</param>
    /// <param name="reported">Periodically receives the number of completed objects.</param>
    /// <exception cref="ClusterException">The connection to the server failed.</exception>
    public async Task<WaveResult> WriteAsync(
        string wave,
        IReadOnlyList<StagedObject> objects,
        Action<int> reported,
        CancellationToken cancellationToken
    )
    {
        var tally = new WaveTally();
        var open = objects;
        for (var round = 1; open.Count > 0; round++)
        {
            var again = new ConcurrentBag<StagedObject>();
            var isLast = round >= MaxRounds;
            await EachAsync(
                open,
                (one, token) => WriteOneAsync(one, tally, isLast ? null : again, token),
                reported,
                cancellationToken
            );
            open = [.. again];
            if (open.Count > 0)
            {
                await Task.Delay(s_pause, client.Clock, cancellationToken);
            }
        }

        return tally.ToResult(wave);
    }

    /// <summary>Links objects to owners that were created in the same or a later wave.</summary>
    /// <exception cref="ClusterException">The connection to the server failed.</exception>
    public async Task<WaveResult> RelinkAsync(string wave, CancellationToken cancellationToken)
    {
        var tally = new WaveTally();
        await EachAsync(
            [.. staged.Objects.Where(item => item.IsRelinked)],
            (one, token) => RelinkOneAsync(one, tally, token),
            _ => { },
            cancellationToken
        );
        return tally.ToResult(wave);
    }

    private Task EachAsync(
        IReadOnlyList<StagedObject> objects,
        Func<StagedObject, CancellationToken, Task> work,
        Action<int> reported,
        CancellationToken cancellationToken
    )
    {
        var done = 0;
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = inventory.Connections,
            CancellationToken = cancellationToken,
        };
        return Parallel.ForEachAsync(
            objects,
            options,
            async (one, token) =>
            {
                await work(one, token);
                reported(Interlocked.Increment(ref done));
            }
        );
    }

    private async Task WriteOneAsync(
        StagedObject one,
        WaveTally tally,
        ConcurrentBag<StagedObject>? again,
        CancellationToken cancellationToken
    )
    {
        if (one.IsKept(inventory))
        {
            tally.Keep();
            return;
        }

        if (Omitted?.GetValueOrDefault($"{one.Name}") is { } omission)
        {
            tally.Refuse(one.Name, omission);
            return;
        }

        if (types.For(one.Name) is not { } target)
        {
            tally.Refuse(one.Name, Refusals.NoType(one.Name, inventory));
            return;
        }

        try
        {
            await WriteAsync(one, target, tally, cancellationToken);
        }
        catch (ClusterException e) when (Refusals.IsOfObject(e))
        {
            if (again is not null && Refusals.MayPass(e))
            {
                again.Add(one);
            }
            else
            {
                tally.Refuse(one.Name, Refusals.Of(one.Name, e, inventory));
            }
        }
    }

    private async Task WriteAsync(
        StagedObject one,
        ObjectName target,
        WaveTally tally,
        CancellationToken cancellationToken
    )
    {
        var content = staged.Read(one);
        one.IsRedacted &= Status?.Has(one.Name) != true;
        if (one.IsRedacted && (one.WasThere || !inventory.Kind.WritesRedacted))
        {
            tally.Refuse(one.Name, one.WasThere ? Refusals.Redacted(one) : Refusals.Withheld(one.Name));
            return;
        }

        var unreported = VersionChanges.Apply(content, target.Type);
        if (unreported.Count > 0)
        {
            tally.Report(Refusals.Unknown(one.Name, target.Type, unreported));
        }

        _changes.Apply(one.Name, content, one.WasThere);
        Adapt?.Invoke(content);
        if (
            Gates.Are(one.Name.Type)
            && await _gates.InspectAsync(one.Name, content, cancellationToken) is { } inspection
        )
        {
            if (inspection.IsParked)
            {
                tally.Refuse(one.Name, inspection.Finding);
                return;
            }

            tally.Report(inspection.Finding);
        }

        if (one.IsLinkedWhenWritten)
        {
            await LinkAsync(one, content["metadata"]!.AsObject(), tally, cancellationToken);
        }

        if (!one.WasThere)
        {
            Status?.Prepare(one.Name, content);
        }

        await staged.RequiredStatus.WriteAsync(
            one.Name,
            content,
            () => SendAsync(one, target, content, tally, cancellationToken)
        );
    }

    private async Task SendAsync(
        StagedObject one,
        ObjectName target,
        JsonObject content,
        WaveTally tally,
        CancellationToken cancellationToken
    )
    {
        var answer =
            !one.WasThere ? await _writer.CreateAsync(target, content, cancellationToken)
            : inventory.Existing == ExistingMode.Replace
                ? await _writer.ReplaceAsync(target, content, cancellationToken)
            : await _writer.UpdateAsync(target, content, cancellationToken);
        _owners.Remember(one.Name, answer);
        if (Status is not null && await Status.WriteAsync(one, target, answer.ToJson, cancellationToken) is { } refusal)
        {
            tally.Report(refusal);
        }

        tally.Write();
        foreach (var words in answer.Warnings)
        {
            tally.Remark(one.Name, words);
        }

        if (one.IsRedacted)
        {
            tally.Report(Refusals.Redacted(one));
        }
    }

    private async Task RelinkOneAsync(StagedObject one, WaveTally tally, CancellationToken cancellationToken)
    {
        if (one.IsKept(inventory) || types.For(one.Name) is not { } target)
        {
            return;
        }

        var metadata = new JsonObject();
        await LinkAsync(one, metadata, tally, cancellationToken);
        try
        {
            await _writer.MergeAsync(target, new JsonObject { ["metadata"] = metadata }, cancellationToken);
        }
        // A rejected object has already been reported.
        catch (ClusterException e) when (e.Kind == ClusterErrorKind.NotFound)
        {
            return;
        }
        catch (ClusterException e) when (Refusals.IsOfObject(e))
        {
            tally.Report(Refusals.Of(one.Name, e, inventory));
        }
    }

    private async Task LinkAsync(
        StagedObject one,
        JsonObject metadata,
        WaveTally tally,
        CancellationToken cancellationToken
    )
    {
        var (references, missing) = await _owners.ForAsync(one, cancellationToken);
        if (references.Count > 0)
        {
            metadata["ownerReferences"] = references;
        }

        if (missing.Any(owner => !CloudNativePg.Adopts(owner, one.Name)))
        {
            tally.Unlink(one.Name, missing);
        }
    }
}
