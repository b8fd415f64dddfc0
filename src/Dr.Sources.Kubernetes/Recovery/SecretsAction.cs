using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Kubernetes.Comparison;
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

    private static readonly ResourceType s_secrets = new("", "v1", "Secret", "secrets", true);

    public string Name => ObjectsSteps.Secrets;

    public bool RerunOnResume => false;

    /// <exception cref="DrException">The source has no Secrets, or this machine cannot read them.</exception>
    public static RestoreSource.FromPoint Require(RestoreSource source)
    {
        if (source is not RestoreSource.FromPoint { Secrets: { } secrets } point)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot restore Secrets from {source.Origin}: an export has none",
                "give a POINT that holds etcd"
            );
        }

        secrets.EnsurePossible(point);
        return point;
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var point = Require(source);
        var found = await point.Secrets!.ReadAsync(
            point,
            Wanted(context),
            new InnerProgress(context),
            cancellationToken
        );
        using var client = await target.ConnectAsync(cancellationToken);
        await WriteNamespacesAsync(client, context.Folder, cancellationToken);
        var (written, findings) = (0, new List<Finding>());
        foreach (var secret in found)
        {
            var name = ObjectName.Of(s_secrets, secret);
            var finding =
                secret.TextAt("type") == TokenType
                    ? Skipped(
                        name,
                        "is a service account token, which is not valid for the recreated account",
                        "create a new token if one is needed"
                    )
                    : await WriteAsync(client, name, secret, cancellationToken);
            written += finding is null or { Code: "objects.secret-unowned" } ? 1 : 0;
            findings.AddRange(finding is null ? [] : [finding]);
        }

        if (found.Count == 0 && target.Inventory.Select.FirstOrDefault(NamesSecrets) is { } selector)
        {
            findings.Add(
                new Finding(
                    Severity.Warning,
                    "objects.selector-unmatched",
                    selector,
                    "this selector matches no Secret",
                    "`dr-restore ls POINT etcd:/registry/secrets/` lists them"
                )
            );
        }

        return StepOutcome.With(
            $"{written} of {HumanText.Count(found.Count, "Secret")} restored",
            new RestoredSecrets(written),
            FindingList.Shorten(findings)
        );
    }

    /// <summary>Whether a selector asks for Secrets by their kind, so that it matches nothing in the export.</summary>
    public static bool NamesSecrets(string selector) =>
        selector
            .Split(',')
            .Any(term =>
                ObjectSelection.Is(s_secrets, term.Trim().Replace("kind=", "", StringComparison.Ordinal).Split('/')[0])
            );

    private Func<JsonObject, bool> Wanted(StepContext context)
    {
        var selection = new ObjectSelection(target.Inventory.Namespaces, target.Inventory.Select);
        var needed = context
            .Facts<StageFacts>(ObjectsSteps.Stage)
            .Secrets.Select(need => (need.Namespace, need.Name))
            .ToHashSet();
        return secret =>
            ObjectName.Of(s_secrets, secret) is var name
            && (selection.Covers(name, secret) || needed.Contains((name.Namespace, name.Name)));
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
        CancellationToken cancellationToken
    )
    {
        var secret = Portable(served);
        try
        {
            if (await client.FindAsync(name, cancellationToken) is not { } existing)
            {
                await client.CreateAsync(
                    s_secrets,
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

            if (target.Inventory.Existing == ExistingMode.Keep)
            {
                return Skipped(
                    name,
                    "exists with other data, and was left unchanged",
                    "set objects.existing: replace in the inventory to replace its data"
                );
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
        (secret["apiVersion"], secret["kind"]) = (s_secrets.ApiVersion, s_secrets.Kind);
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
