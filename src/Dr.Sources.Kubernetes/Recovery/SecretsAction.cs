using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>
/// Copies Secrets from etcd's data to the target: those that the selection covers, and those that selected objects refer to.
/// They are held in memory only. They are written before any workload or operator, which might otherwise generate new ones.
/// </summary>
internal sealed class SecretsAction(TargetCluster target, ReplacedObjects replaced, RestoreSource source) : IStepAction
{
    private readonly ObjectSelection _selection = new(target.Inventory.Namespaces, target.Inventory.Select);
    private readonly NamespaceMapping _mapping = new(target.Inventory.NamespaceMapping, target.Inventory.Clones);

    public string Name => ObjectsSteps.Secrets;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        using var client = await target.ConnectAsync(cancellationToken);
        var needed = context
            .Facts<StageFacts>(ObjectsSteps.Stage)
            .Secrets.Select(need => (need.Namespace, need.Name))
            .ToHashSet();
        var found = (await ReadAsync(needed.Select(need => need.Namespace).OfType<string>(), cancellationToken))
            .Where(secret => !_mapping.IsDisplaced(secret.Name) && (secret.IsSelected || IsNeeded(secret.Name)))
            .ToList();
        var hasTokens =
            target.Inventory.Resolved is not null
            && found.Exists(secret => secret.Content.TextAt("type") == SecretWriter.TokenType);
        await WriteFirstAsync(
            client,
            hasTokens ? ["namespaces", "serviceaccounts"] : ["namespaces"],
            context.Folder,
            cancellationToken
        );
        var written = 0;
        var findings = new List<Finding>();
        var writer = new SecretWriter(client, target.Inventory, replaced);
        foreach (var (captured, secret, isSelected) in found)
        {
            var name = _mapping.Apply(captured, secret);
            var finding = await writer.WriteAsync(
                name,
                secret,
                new(isSelected, _selection.Names(captured), IsNeeded(captured), IsCopy: name != captured),
                cancellationToken
            );
            written += finding is null or { Code: Codes.Objects.SecretUnowned or Codes.Objects.TokenReissued } ? 1 : 0;
            findings.AddRange(finding is null ? [] : [finding]);
        }

        Refusals.StopRollback(context.Plan, findings);
        return StepOutcome.With(
            $"{written} of {HumanText.Count(found.Count, "Secret")} restored",
            new RestoredSecrets(written, writer.Written),
            FindingList.Shorten(findings)
        );

        bool IsNeeded(ObjectName name) => needed.Contains((_mapping.Of(name.Namespace), name.Name));
    }

    /// <param name="spaces">Those of the Secrets that selected objects refer to.</param>
    private async Task<IEnumerable<(ObjectName Name, JsonObject Content, bool IsSelected)>> ReadAsync(
        IEnumerable<string> spaces,
        CancellationToken cancellationToken
    ) =>
        (await DecodedObjects.ReadAsync(source, target.Inventory, cancellationToken))?.Secrets
        ?? (
            from secret in await SnapshotSecrets.ListAsync(
                source,
                _selection.Namespaces?.Union(spaces),
                cancellationToken
            )
            let name = ObjectName.Of(ApiTypes.Secrets, secret)
            select (name, secret, _selection.Covers(name, secret))
        );

    // The load writes them again, which changes nothing, and reports those that the server rejects.
    private async Task WriteFirstAsync(
        ApiClient client,
        string[] types,
        string folder,
        CancellationToken cancellationToken
    )
    {
        using var staged = StagedObjects.Open(folder);
        var load = new ObjectLoad(
            client,
            await target.TypesAsync(client, cancellationToken),
            staged,
            target.Inventory,
            replaced
        );
        foreach (var type in types)
        {
            await load.WriteAsync(
                type,
                [.. staged.Objects.Where(item => item.Name.Type.Name == type)],
                _ => { },
                cancellationToken
            );
        }
    }
}

/// <summary>How many Secrets have the data of the point.</summary>
/// <param name="Written">How many of them the step has created or replaced; null in a run of an earlier release.</param>
internal sealed record RestoredSecrets(int Secrets, int? Written = null);
