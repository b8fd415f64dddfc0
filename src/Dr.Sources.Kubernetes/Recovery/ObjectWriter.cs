using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Writes one object idempotently. Safe for concurrent use.</summary>
/// <remarks>
/// A missing object is created, which is cheapest for the server and accepts everything that it ever served. An existing object that
/// differs is applied. If server-side apply rejects it (1.20 requires a protocol on each port), it is merged.
/// </remarks>
internal sealed class ObjectWriter(ApiClient client)
{
    private const int MaxConflicts = 5;

    // Not the usual options: a server parses an apply request as YAML, which allows fewer unescaped characters.
    private static readonly JsonSerializerOptions s_deep = new() { MaxDepth = ObjectDepth.Most };
    private int _merged;

    /// <summary>How many objects were merged because server-side apply rejected them.</summary>
    public int Merged => _merged;

    /// <summary>Gets each object before it is updated or replaced; null to keep none.</summary>
    public ReplacedObjects? Replaced { get; init; }

    /// <exception cref="ClusterException">The server rejects the object or is unreachable.</exception>
    public async Task<ApiAnswer> CreateAsync(ObjectName name, JsonObject content, CancellationToken cancellationToken)
    {
        try
        {
            return await client.CreateAsync(
                name.Type,
                name.Namespace,
                Bytes(content),
                ApiWrite.Plain,
                cancellationToken
            );
        }
        catch (ClusterException e) when (MayBeThere(e))
        {
            return await UpdateAsync(name, content, cancellationToken);
        }
    }

    /// <summary>Checks with a dry run whether the server would accept the object.</summary>
    /// <param name="name">The type and namespace to use for the dry run.</param>
    /// <param name="isThere">Whether the object exists, so that its ports and addresses conflict only with itself.</param>
    /// <exception cref="ClusterException">The server would reject it.</exception>
    public async Task RehearseAsync(
        ObjectName name,
        JsonObject content,
        bool isThere,
        CancellationToken cancellationToken
    )
    {
        var found = isThere ? await client.FindAsync(name, cancellationToken) : null;
        if (found is not null && IsSame(name, content, found))
        {
            return;
        }

        var how = new ApiWrite { DryRun = true, Existing = found };
        try
        {
            await (
                isThere
                    ? client.MergeAsync(name, Bytes(content), how, cancellationToken)
                    : client.CreateAsync(name.Type, name.Namespace, Bytes(content), how, cancellationToken)
            );
        }
        catch (ClusterException e) when (e.Kind == ClusterErrorKind.AlreadyExists)
        {
            // The inventory decides how existing objects are handled, so a name conflict is not a rejection.
        }
    }

    /// <summary>
    /// Sets the object's fields, creates it if it is missing, and writes nothing if it already matches. Other fields are kept,
    /// because an apply removes only fields that the same manager set.
    /// </summary>
    /// <inheritdoc cref="CreateAsync"/>
    public async Task<ApiAnswer> UpdateAsync(ObjectName name, JsonObject content, CancellationToken cancellationToken)
    {
        var found = await client.FindAsync(name, cancellationToken);
        if (found is not null)
        {
            // 1.20 gives a stateful set a new version even for a no-op apply, and a resumed run finds thousands of objects already written.
            if (
                ObjectComparison
                    .Between(name.Type, content, found)
                    .All(difference => difference.Kind == DifferenceKind.Unknown)
            )
            {
                return new ApiAnswer(Bytes(found));
            }

            Authorities.Keep(name.Type, found, content);
            await (Replaced?.KeepAsync(name, found) ?? Task.CompletedTask);
        }

        var capabilities = client.Capabilities;
        if (
            capabilities.ServerSideApply && !(capabilities.ApplyNeedsPortProtocols && PortProtocols.AreMissing(content))
        )
        {
            try
            {
                return await client.ApplyAsync(name, Bytes(content), cancellationToken, found);
            }
            catch (ClusterException e) when (IsOfApply(e))
            {
                // If the object itself is invalid, the merge reports that too.
            }
        }

        Interlocked.Increment(ref _merged);
        return await client.MergeAsync(name, Bytes(content), new ApiWrite { Existing = found }, cancellationToken);
    }

    /// <summary>Replaces the existing object.</summary>
    /// <inheritdoc cref="CreateAsync"/>
    public async Task<ApiAnswer> ReplaceAsync(
        ObjectName name,
        JsonObject content,
        CancellationToken cancellationToken,
        ApiWrite? how = null
    )
    {
        for (var conflicts = 0; ; conflicts++)
        {
            var found = await client.FindAsync(name, cancellationToken);
            if ((string?)found?["metadata"]?["resourceVersion"] is not { } version)
            {
                return how is { DryRun: true }
                    ? new ApiAnswer(Bytes(content))
                    : await CreateAsync(name, content, cancellationToken);
            }

            if (IsSame(name, content, found!))
            {
                return new ApiAnswer(Bytes(found!));
            }

            var body = content.DeepClone();
            body["metadata"]!["resourceVersion"] = version;
            ClusterSpecificFields.CarryOver(found!, body.AsObject());
            Authorities.Keep(name.Type, found!, body.AsObject());
            await (Replaced?.KeepAsync(name, found!) ?? Task.CompletedTask);
            try
            {
                return await client.ReplaceAsync(name, Bytes(body), cancellationToken, found, how);
            }
            catch (ClusterException e) when (e.Kind == ClusterErrorKind.Conflict && conflicts < MaxConflicts)
            {
                // Another client wrote first.
            }
        }
    }

    public Task<ApiAnswer> MergeAsync(
        ObjectName name,
        JsonObject patch,
        CancellationToken cancellationToken,
        string? subresource = null
    ) => client.MergeAsync(name, Bytes(patch), new ApiWrite { Subresource = subresource }, cancellationToken);

    // For an existing pod or job, servers reject even the captured version, because it lacks the fields that they added.
    public static bool IsSame(ObjectName name, JsonObject content, JsonObject found) =>
        ObjectComparison.WithServed(name.Type, content, found).Count == 0
        && JsonNode.DeepEquals(content["imagePullSecrets"], found["imagePullSecrets"]);

    public static byte[] Bytes(JsonNode content) => JsonSerializer.SerializeToUtf8Bytes(content, s_deep);

    /// <summary>Gives up the fields that Dr has written, so that no later apply has a conflict with it.</summary>
    public async Task DisownAsync(ObjectName name, CancellationToken cancellationToken)
    {
        var live = await client.FindAsync(name, cancellationToken);
        var managers = live.ListAt("metadata", "managedFields");
        var others = managers.Where(entry => entry.TextAt("manager") != ApiWrite.FieldManager).ToList();
        if (others.Count < managers.Count)
        {
            // The server ignores an empty list.
            var patch = new { Metadata = new { ManagedFields = others.DefaultIfEmpty(new JsonObject()) } };
            await client.MergeAsync(
                name,
                JsonSerializer.SerializeToUtf8Bytes(patch, DrJson.Line),
                new() { Existing = live },
                cancellationToken
            );
        }
    }

    // An interrupted create may have succeeded. A server that is starting or stopping answers valid requests with 500 or 503.
    private static bool MayBeThere(ClusterException e) =>
        e.Kind is ClusterErrorKind.AlreadyExists or ClusterErrorKind.Unavailable
        || e.IsUnreachable
        || (e is { Kind: ClusterErrorKind.Other, Status.Code: >= 500 } && !IsOfWebhook(e));

    private static bool IsOfApply(ClusterException e) =>
        e.Status is not null
        && e.Kind is ClusterErrorKind.Invalid or ClusterErrorKind.Unsupported or ClusterErrorKind.Other
        && !IsOfWebhook(e);

    private static bool IsOfWebhook(ClusterException e) => e.Status?.Mentions("webhook") == true;
}
