using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Writes one Secret. No finding quotes the server, because a webhook may quote the values.</summary>
internal sealed class SecretWriter(ApiClient client, ObjectsInventory inventory, ReplacedObjects replaced)
{
    public const string TokenType = "kubernetes.io/service-account-token";

    private const string AccountUid = "kubernetes.io/service-account.uid";
    private static readonly TimeSpan s_tokenTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>How many Secrets it has created or replaced.</summary>
    public int Written { get; private set; }

    // Then it is restored whole, and StoredOwnership links it to its owners.
    private bool IsResolved => inventory.Resolved is not null;

    /// <param name="name">In the target.</param>
    /// <returns>Null if the target has it as it was.</returns>
    public async Task<Finding?> WriteAsync(
        ObjectName name,
        JsonObject served,
        SecretUse use,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return served.TextAt("type") switch
            {
                TokenType when IsResolved && (use.IsNamed || use.IsNeeded || !IsGeneratedAgain(name)) =>
                    await WriteTokenAsync(name, served, cancellationToken),
                TokenType => Skipped(
                    name,
                    "is a service account token, which is not valid for the recreated account",
                    "create a new token if one is needed",
                    use.IsNamed
                ),
                "helm.sh/release.v1" when use.IsCopy => Skipped(
                    name,
                    "records a Helm release, through which Helm would change the original's objects",
                    "",
                    false
                ),
                _ => await WriteDataAsync(name, served, use, cancellationToken),
            };
        }
        catch (ClusterException exception) when (exception.Status is { Code: < 500 } status)
        {
            return Refused(
                name,
                $"the API server refused it with HTTP {status.Code} ({exception.Kind.Word()})",
                "check that its namespace exists, that the account may write Secrets, and that the existing one is not immutable"
            );
        }
    }

    private bool IsGeneratedAgain(ObjectName token) =>
        client.Capabilities.Version < new Version(1, 24) && ClusterRecords.IsGeneratedToken(token.Name);

    private async Task<Finding?> WriteDataAsync(
        ObjectName name,
        JsonObject served,
        SecretUse use,
        CancellationToken cancellationToken
    )
    {
        var secret = Portable(name, served);
        if (await client.FindAsync(name, cancellationToken) is not { } existing)
        {
            var created = await CreateAsync(name, secret, cancellationToken);
            return !IsResolved
                ? served.ListAt("metadata", "ownerReferences").Any()
                    ? Unowned(name)
                    : null
                : ObjectWriter.IsSame(name, secret, created)
                    ? null
                    : new(
                        Severity.Warning,
                        Codes.Objects.Differs,
                        $"{name}",
                        "is not what was captured: admission has changed it",
                        "check the admission webhooks for Secrets"
                    );
        }

        // `helm uninstall` marks its record first, and --keep-history leaves it so. Helm upgrades no release with that mark.
        var isMarked =
            IsResolved
            && HelmRecord.Of(existing) is { IsRemoval: true }
            && existing.TextAt("metadata", "uid") == served.TextAt("metadata", "uid");
        var mayReplace =
            (isMarked || inventory.Existing != ExistingMode.Keep)
            && (use.IsSelected || !inventory.Kind.ChangesOnlySelection);
        if (
            IsResolved && use.IsSelected
                ? ObjectWriter.IsSame(name, secret, existing)
                : JsonNode.DeepEquals(existing["data"], secret["data"])
        )
        {
            return null;
        }

        if (!mayReplace)
        {
            var hint = inventory.Hint(
                "set objects.existing: replace in the inventory to replace its data",
                $"restore {name.ToPath()} with --overwrite; or set it back with the data, by `dr-restore rollback namespace/{name.Namespace}` with --at or --from"
            );
            return Skipped(name, "exists with other content, and was left unchanged", hint, use.IsSelected);
        }

        await replaced.KeepAsync(name, existing);
        var previous = existing.DeepClone().AsObject();
        existing["data"] = secret["data"]?.DeepClone();
        foreach (var member in IsResolved ? ["labels", "annotations"] : Array.Empty<string>())
        {
            existing["metadata"]![member] = secret.At("metadata", member)?.DeepClone();
        }

        await client.ReplaceAsync(name, JsonSerializer.SerializeToUtf8Bytes(existing), cancellationToken, previous);
        Written++;
        return null;
    }

    // A token is bound to the uid of its service account. The cluster deletes one with another uid, and fills in one that has none.
    private async Task<Finding?> WriteTokenAsync(
        ObjectName name,
        JsonObject served,
        CancellationToken cancellationToken
    )
    {
        if (await client.FindAsync(name, cancellationToken) is not null)
        {
            return null;
        }

        var owner = new ObjectName(
            ApiTypes.Accounts,
            name.Namespace,
            served.Annotation("kubernetes.io/service-account.name") ?? "default"
        );
        if (await client.FindAsync(owner, cancellationToken) is not { } account)
        {
            return Skipped(
                name,
                $"is a token of the service account {owner.Name}, which does not exist",
                "restore both",
                true
            );
        }

        var secret = Portable(name, served);
        if (account.TextAt("metadata", "uid") == served.Annotation(AccountUid))
        {
            await CreateAsync(name, secret, cancellationToken);
            return null;
        }

        secret.RemoveWithin("data", "token", "ca.crt", "namespace");
        secret.ObjectAt("metadata")!.RemoveWithin("annotations", AccountUid);
        await CreateAsync(name, secret, cancellationToken);
        var found = await new Poll(client.Clock, s_tokenTimeout, s_pause).UntilAsync(
            () => client.FindAsync(name, cancellationToken),
            written => written.At("data", "token") is not null,
            cancellationToken
        );
        return found.At("data", "token") is null
            ? Refused(
                name,
                "was created, but the cluster has issued no token for it",
                "check that kube-controller-manager runs"
            )
            : new(
                Severity.Notice,
                Codes.Objects.TokenReissued,
                SubjectOf(name),
                "has a new token, because its service account was created again",
                "give the new token to the clients outside the cluster that had the old one"
            );
    }

    private async Task<JsonObject> CreateAsync(ObjectName name, JsonObject secret, CancellationToken cancellationToken)
    {
        var created = await client.CreateAsync(
            ApiTypes.Secrets,
            name.Namespace,
            JsonSerializer.SerializeToUtf8Bytes(secret),
            ApiWrite.Plain,
            cancellationToken
        );
        Written++;
        return created.ToJson();
    }

    // An owner reference holds the uid of an object that is gone, and the cluster would delete the Secret for it.
    private JsonObject Portable(ObjectName name, JsonObject served)
    {
        var secret = DecodedObjects.Stripped(name, served.DeepClone().AsObject());
        secret.RemoveWithin("metadata", IsResolved ? [] : ["finalizers", "generateName"]);
        return secret;
    }

    private static string SubjectOf(ObjectName name) => $"{name.Namespace}/{name.Name}";

    private static Finding Skipped(ObjectName name, string why, string hint, bool isWanted) =>
        new(isWanted ? Severity.Warning : Severity.Notice, Codes.Objects.SecretSkipped, SubjectOf(name), why, hint);

    private static Finding Refused(ObjectName name, string why, string hint) =>
        new(Severity.Warning, Codes.Objects.SecretRefused, SubjectOf(name), why, hint);

    private static Finding Unowned(ObjectName name) =>
        new(
            Severity.Notice,
            Codes.Objects.SecretUnowned,
            SubjectOf(name),
            "was restored without its owner references",
            "if its controller does not adopt it, add the owner reference with `kubectl edit`; a Secret that the controller recreates may have other passwords"
        );
}

/// <param name="IsNamed">An entry of the selection names it.</param>
/// <param name="IsNeeded">A selected object refers to it.</param>
internal sealed record SecretUse(bool IsSelected, bool IsNamed, bool IsNeeded, bool IsCopy);
