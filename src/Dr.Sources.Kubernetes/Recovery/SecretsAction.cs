using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>
/// Copies Secrets from the point's etcd snapshot to the target: those that the selection covers, and those that selected objects refer to.
/// They are held in memory only. They are written before any workload or operator, which might otherwise generate new ones.
/// </summary>
internal sealed class SecretsAction(TargetCluster target, RestoreSource source) : IStepAction
{
    // A token is bound to the uid of its service account, and the cluster deletes it if that differs.
    private const string TokenType = "kubernetes.io/service-account-token";
    private const string HelmType = "helm.sh/release.v1";

    private readonly ObjectSelection _selection = new(target.Inventory.Namespaces, target.Inventory.Select);
    private readonly NamespaceMapping _mapping = new(target.Inventory.NamespaceMapping);

    public string Name => ObjectsSteps.Secrets;

    public bool RerunOnResume => false;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var found = await ReadAsync(context, client.Clock, cancellationToken);
        await WriteNamespacesAsync(client, context.Folder, cancellationToken);
        var (written, findings) = (0, new List<Finding>());
        foreach (var (captured, secret) in found)
        {
            var (isSelected, name) = (_selection.Covers(captured, secret), _mapping.Apply(captured, secret));
            var finding = secret.TextAt("type") switch
            {
                TokenType => Skipped(
                    name,
                    "is a service account token, which is not valid for the recreated account",
                    "create a new token if one is needed"
                ) with
                {
                    Severity = _selection.Names(captured) ? Severity.Warning : Severity.Notice,
                },
                HelmType when name != captured => Skipped(
                    name,
                    "records a Helm release, through which Helm would change the original's objects",
                    ""
                ),
                _ => await WriteAsync(client, name, secret, isSelected, cancellationToken),
            };
            written += finding is null or { Code: "objects.secret-unowned" } ? 1 : 0;
            findings.AddRange(finding is null ? [] : [finding]);
        }

        return StepOutcome.With(
            $"{written} of {HumanText.Count(found.Count, "Secret")} restored",
            new RestoredSecrets(written),
            FindingList.Shorten(findings)
        );
    }

    private async Task<List<(ObjectName Name, JsonObject Content)>> ReadAsync(
        StepContext context,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var needed = context
            .Facts<StageFacts>(ObjectsSteps.Stage)
            .Secrets.Select(need => (need.Namespace, need.Name))
            .ToHashSet();
        var spaces = _selection.Namespaces?.Union(needed.Select(need => need.Namespace).OfType<string>());
        return
        [
            .. from secret in await SnapshotSecrets.ListAsync(
                source,
                spaces,
                ApiRequest.Json,
                new InnerProgress(context),
                clock,
                cancellationToken
            )
            let name = ObjectName.Of(CoreTypes.Secrets, secret)
            where
                !_mapping.IsDisplaced(name)
                && (_selection.Covers(name, secret) || needed.Contains((_mapping.Of(name.Namespace), name.Name)))
            select (name, secret),
        ];
    }

    // The load writes them again, which changes nothing, and reports those that the server rejects.
    private async Task WriteNamespacesAsync(ApiClient client, string folder, CancellationToken cancellationToken)
    {
        using var staged = StagedObjects.Open(folder);
        var load = new ObjectLoad(
            client,
            await TargetCluster.TypesAsync(client, cancellationToken),
            staged,
            target.Inventory
        );
        await load.WriteAsync(
            "namespaces",
            [.. staged.Objects.Where(item => item.Name.Type.Name == "namespaces")],
            _ => { },
            cancellationToken
        );
    }

    private async Task<Finding?> WriteAsync(
        ApiClient client,
        ObjectName name,
        JsonObject served,
        bool isSelected,
        CancellationToken cancellationToken
    )
    {
        var secret = Portable(served);
        try
        {
            if (await client.FindAsync(name, cancellationToken) is not { } existing)
            {
                await client.CreateAsync(
                    CoreTypes.Secrets,
                    name.Namespace,
                    JsonSerializer.SerializeToUtf8Bytes(secret),
                    ApiWrite.Plain,
                    cancellationToken
                );
                return served.ListAt("metadata", "ownerReferences").Any() ? Unowned(name) : null;
            }

            if (JsonNode.DeepEquals(existing["data"], secret["data"]))
            {
                return null;
            }

            if (target.Inventory.Existing == ExistingMode.Keep || (target.Inventory.IsTargeted && !isSelected))
            {
                var kept = Skipped(
                    name,
                    "exists with other data, and was left unchanged",
                    target.Inventory.IsTargeted
                        ? "to replace its data, name it and add --overwrite"
                        : "set objects.existing: replace in the inventory to replace its data"
                );
                return isSelected ? kept with { Severity = Severity.Warning } : kept;
            }

            existing["data"] = secret["data"]?.DeepClone();
            await client.ReplaceAsync(name, JsonSerializer.SerializeToUtf8Bytes(existing), cancellationToken);
            return null;
        }
        catch (ClusterException exception) when (exception.Status is { Code: < 500 } status)
        {
            // The server's message is left out, because a webhook may quote the values.
            return new Finding(
                Severity.Warning,
                "objects.secret-refused",
                $"{name.Namespace}/{name.Name}",
                $"the API server refused it with HTTP {status.Code} ({exception.Kind.Word()})",
                "check that its namespace exists, that the account may write Secrets, and that the existing one is not immutable"
            );
        }
    }

    // An owner reference holds the uid of an object that is gone, and the cluster would delete the Secret for it.
    private static JsonObject Portable(JsonObject served)
    {
        var secret = served.DeepClone().AsObject();
        (secret["apiVersion"], secret["kind"]) = (CoreTypes.Secrets.ApiVersion, CoreTypes.Secrets.Kind);
        var metadata = secret["metadata"]!.AsObject();
        foreach (
            var key in metadata
                .Select(field => field.Key)
                .Except(["name", "namespace", "labels", "annotations"])
                .ToList()
        )
        {
            metadata.Remove(key);
        }

        return secret;
    }

    private static Finding Skipped(ObjectName name, string why, string hint) =>
        new(Severity.Notice, "objects.secret-skipped", $"{name.Namespace}/{name.Name}", why, hint);

    private static Finding Unowned(ObjectName name) =>
        new(
            Severity.Notice,
            "objects.secret-unowned",
            $"{name.Namespace}/{name.Name}",
            "was restored without its owner references",
            "if its controller does not adopt it, delete it so that the controller recreates it"
        );

    // The sandbox's steps are not steps of this run, so they are shown as progress of this one.
    private sealed class InnerProgress(StepContext context) : IProgress<RunEvent>
    {
        public void Report(RunEvent value)
        {
            if (value.Kind == RunEventKind.Started)
            {
                context.Report($"sandbox: {value.Text}");
            }
        }
    }
}

/// <summary>How many Secrets have the data of the point.</summary>
internal sealed record RestoredSecrets(int Secrets);
