using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Writes the <see cref="HeldClaims"/>. The load writes them again, and reports those that the server rejects.</summary>
internal sealed class HoldAction(TargetCluster target, ReplacedObjects replaced) : IStepAction
{
    public string Name => ObjectsSteps.Claims;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var held = context.Plan.Claims!.Where(claim => claim.IsHeld).ToList();
        using var client = await target.ConnectAsync(cancellationToken);
        using var staged = StagedObjects.Open(context.Folder);
        var load = new ObjectLoad(
            client,
            await target.TypesAsync(client, cancellationToken),
            staged,
            target.Inventory,
            replaced
        );
        await WriteAsync(ApiTypes.Namespaces, claim => ClaimName.Of(claim.Name).Namespace);
        await WriteAsync(ApiTypes.Volumes, claim => claim.Volume);
        load.Adapt = claim => HeldClaims.Hold(claim, context.Plan.Run);
        await WriteAsync(ApiTypes.Claims, claim => claim.Name);
        return StepOutcome.Of(HumanText.Count(held.Count, "claim"));

        Task WriteAsync(ResourceType type, Func<PlannedClaim, string?> nameOf)
        {
            var names = held.Select(nameOf).ToHashSet();
            var missing = staged.Objects.Where(item =>
                item.Name.Type == type
                && !item.WasThere
                && names.Contains($"{item.Name.Namespace}/{item.Name.Name}".TrimStart('/'))
            );
            return load.WriteAsync(type.Name, [.. missing], _ => { }, cancellationToken);
        }
    }
}
