using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Sources.Kubernetes.Clones;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>
/// The last wave for etcd's objects: it links Secrets and orphans to their restored owners, and gives the fields that Dr has written back
/// to their managers. Otherwise the next server-side apply would conflict with Dr, and could remove none of them. It decides by what the
/// target has, so it also completes the objects of a run that was killed.
/// </summary>
internal sealed class StoredOwnership(
    ApiClient client,
    TypeMatch types,
    StagedObjects staged,
    DecodedObjects decoded,
    ObjectsInventory inventory
)
{
    private readonly ObjectWriter _writer = new(client);
    private readonly OwnerLinks _owners = new(client, types, []);
    private readonly StoredStatus _status = new(client, types, decoded, inventory);

    /// <exception cref="ClusterException">The connection to the server failed.</exception>
    public async Task<WaveResult> WriteAsync(string wave, CancellationToken cancellationToken)
    {
        var tally = new WaveTally();
        var mapping = new NamespaceMapping(inventory.NamespaceMapping);
        var secrets = decoded.Secrets.Select(secret => new StagedObject(
            0,
            mapping.Of(secret.Name),
            OwnerReference.Of(secret.Content),
            0,
            0
        ));
        await Parallel.ForEachAsync(
            secrets.Concat(staged.Objects),
            new ParallelOptions
            {
                MaxDegreeOfParallelism = inventory.Connections,
                CancellationToken = cancellationToken,
            },
            async (one, stop) =>
            {
                try
                {
                    await WriteAsync(one, tally, stop);
                }
                catch (ClusterException exception) when (Refusals.IsOfObject(exception))
                {
                    tally.Report(Refused(one.Name, exception));
                }
            }
        );
        return tally.ToResult(wave);
    }

    // The server's message is left out, because a webhook may quote the values of a Secret.
    private static Finding Refused(ObjectName name, ClusterException exception) =>
        new(
            Severity.Warning,
            Codes.Objects.Refused,
            $"{name}",
            $"lacks its owners or field managers, because the API server refused them with HTTP {exception.Status!.Code}",
            "check that the account may patch it and that its admission webhooks work, then run this command again"
        );

    private async Task WriteAsync(StagedObject one, WaveTally tally, CancellationToken cancellationToken)
    {
        if (
            decoded.Find(one.Name) is not { } stored
            || types.For(one.Name) is not { } target
            || await client.FindAsync(target, cancellationToken) is not { } live
        )
        {
            return;
        }

        // The data of a Secret is compared with what was written.
        Setting.In(one.Name.Type, stored).ForEach(setting => setting.Redirect(inventory.Clones ?? []));
        var isWritten = IsWrittenByDr(one, stored, live);
        if (!isWritten && live.TextAt("metadata", "uid") != stored.TextAt("metadata", "uid"))
        {
            return;
        }

        var (uids, isLinked) = await LinkAsync(one, target, live, isWritten, tally, cancellationToken);
        if (
            isWritten
            && one.IsKept(inventory)
            && (live["status"] is null || _status.IsHeld(one.Name, live))
            && await _status.WriteAsync(one, target, () => live, cancellationToken) is { } refusal
        )
        {
            tally.Report(refusal);
        }

        if (isWritten || (isLinked && IsUnchanged(one, stored, live)))
        {
            await WriteManagersAsync(target, stored, uids, cancellationToken);
        }
    }

    private async Task WriteManagersAsync(
        ObjectName target,
        JsonObject stored,
        List<(string Old, string New)> uids,
        CancellationToken cancellationToken
    )
    {
        if (stored.At("metadata", "managedFields") is not JsonArray managers)
        {
            return;
        }

        // The rollbacks of release 386cf6da have saved only the managers' names. The server would ignore those, and Dr would keep the fields.
        if (managers.Any(entry => entry.TextAt("operation") is null))
        {
            await _writer.DisownAsync(target, cancellationToken);
            return;
        }

        // A set of fields identifies an owner reference by its uid.
        var text = uids.Aggregate(
            managers.ToJsonString(DrJson.Line),
            (all, uid) => all.Replace(uid.Old, uid.New, StringComparison.Ordinal)
        );
        await PatchAsync(
            target,
            "managedFields",
            JsonNode.Parse(text, documentOptions: new() { MaxDepth = ObjectDepth.Most })!,
            cancellationToken
        );
    }

    private bool IsWrittenByDr(StagedObject one, JsonObject stored, JsonObject live) =>
        live.ListAt("metadata", "managedFields").Any(entry => entry.TextAt("manager") == ApiWrite.FieldManager)
        && (
            (one.Name.Type != ApiTypes.Secrets && !one.IsKept(inventory))
            || _status.IsHeld(one.Name, live)
            || IsUnchanged(one, stored, live)
        );

    private bool IsUnchanged(StagedObject one, JsonObject stored, JsonObject live) =>
        one.Name.Type == ApiTypes.Secrets
            ? JsonNode.DeepEquals(stored["data"], live["data"]) || stored.TextAt("type") == SecretWriter.TokenType
            : ObjectWriter.IsSame(one.Name, staged.Read(one), live);

    /// <returns>The uids of its owners, and whether it has lacked any of them.</returns>
    private async Task<(List<(string Old, string New)> Uids, bool IsLinked)> LinkAsync(
        StagedObject one,
        ObjectName target,
        JsonObject live,
        bool isWritten,
        WaveTally tally,
        CancellationToken cancellationToken
    )
    {
        var (references, missing) = await _owners.ForAsync(one, cancellationToken);
        if (isWritten && missing.Count > 0 && one.Name.Type == ApiTypes.Secrets)
        {
            tally.Unlink(one.Name, missing);
        }

        var owners = one
            .Owners.Except(missing)
            .Zip(
                references,
                (owner, reference) => (Old: owner.Uid, New: reference.TextAt("uid")!, Reference: reference!)
            )
            .ToList();
        var present = live.ListAt("metadata", "ownerReferences");
        // An object that has survived keeps the owners that it has now, and gets only those that were created again.
        var lacking = owners.FindAll(owner =>
            (isWritten || owner.Old != owner.New) && !present.Any(reference => reference.TextAt("uid") == owner.New)
        );
        if (lacking.Count > 0)
        {
            var all = present
                .Where(reference => !lacking.Exists(owner => owner.Old == reference.TextAt("uid")))
                .Concat(lacking.Select(owner => owner.Reference));
            await PatchAsync(
                target,
                "ownerReferences",
                new JsonArray([.. all.Select(reference => reference!.DeepClone())]),
                cancellationToken
            );
        }

        return (owners.ConvertAll(owner => (owner.Old, owner.New)), lacking.Count > 0);
    }

    private Task<ApiAnswer> PatchAsync(
        ObjectName target,
        string member,
        JsonNode value,
        CancellationToken cancellationToken
    ) =>
        _writer.MergeAsync(
            target,
            new JsonObject { ["metadata"] = new JsonObject { [member] = value } },
            cancellationToken
        );
}
