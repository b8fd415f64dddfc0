using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Saves the objects of the running application, and surveys it again, because staging may have taken hours.</summary>
internal sealed class SaveAction(TargetCluster target, RestoreSource source, RestoreSetup setup) : IStepAction
{
    public string Name => RollbackSteps.Save;

    public bool RerunOnResume => true;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (context.HadStarted(RollbackSteps.Stop))
        {
            return context.Before!;
        }

        var plan = context.Plan;
        using var client = await target.ConnectAsync(cancellationToken);
        var types = await target.TypesAsync(client, cancellationToken);
        var states = await ApplicationStates.ReadAsync(client, types, plan.Inventory, source, cancellationToken);
        var changes = await new RollbackSurvey(client, types, states, plan).RunAsync(source, cancellationToken);
        var members = states.Live.Values.Where(item => !HeldClaims.IsHeld(item.Content)).ToList();
        await AddManagedFieldsAsync(client, members, cancellationToken);
        var others = await ReadContextAsync(client, states, members, cancellationToken);
        if (File.Exists(SavedObjects.FileIn(context.Folder)))
        {
            File.Delete(SavedObjects.FileIn(context.Folder));
        }

        await SavedObjects.WriteAsync(
            new(setup, plan.Run, source, SavedObjects.Part),
            plan.Origin.Point!.Value,
            [
                .. members.Select(item => (item, ObjectRole.Selected)),
                .. others.Select(item => (item, ObjectRole.Context)),
            ]
        );
        return StepOutcome.With(HumanText.Count(members.Count, "object"), changes, []);
    }

    /// <summary>A listed object has only the names of its field managers. An undo needs their fields, or the next apply conflicts with it.</summary>
    private static async Task AddManagedFieldsAsync(
        ApiClient client,
        List<ServedObject> members,
        CancellationToken cancellationToken
    )
    {
        foreach (var member in members.Where(member => !member.IsRoutine))
        {
            var whole = await client.FindAsync(member.Name, cancellationToken);
            if (whole.At("metadata", "managedFields") is { } managers)
            {
                member.Content["metadata"]!["managedFields"] = managers.DeepClone();
            }
        }
    }

    /// <summary>The volumes of the claims, and the rest of the namespace, which an undo must not take for new.</summary>
    private static async Task<List<ServedObject>> ReadContextAsync(
        ApiClient client,
        ApplicationStates states,
        List<ServedObject> members,
        CancellationToken cancellationToken
    )
    {
        var others = states.Listed.ToList();
        var volumes = members
            .Where(item => item.Name.Type == ApiTypes.Claims)
            .Select(claim => claim.Content.TextAt("spec", "volumeName"))
            .OfType<string>();
        foreach (var name in volumes.Select(volume => new ObjectName(ApiTypes.Volumes, null, volume)))
        {
            if (await client.FindAsync(name, cancellationToken) is { } content)
            {
                others.Add(new(name, content));
            }
        }

        return [.. others.ExceptBy(states.Live.Keys, item => item.Key)];
    }
}
