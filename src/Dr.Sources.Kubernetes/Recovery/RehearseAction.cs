using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Tries with <c>dryRun=All</c> what is about to be written. Writes nothing.</summary>
/// <remarks>
/// An object whose namespace does not exist yet is tried in <c>default</c>. This validates its fields, but not against its own
/// namespace's accounts, limits and quotas. Custom resources whose definition does not exist yet cannot be tried.
/// </remarks>
internal sealed class RehearseAction(TargetCluster target) : IStepAction
{
    private const int OfEachType = 3;
    private const string StandIn = "default";
    private const string AddressRanges = "servicecidrs.networking.k8s.io";
    private static readonly Finding s_skipped = new(Severity.Notice, "untried", "", "");

    public string Name => ObjectsSteps.Rehearse;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var mode = target.Inventory.Rehearse;
        using var client = await target.ConnectAsync(cancellationToken);
        if (mode == RehearsalMode.None || !client.Capabilities.DryRun)
        {
            return StepOutcome.Of("nothing was rehearsed");
        }

        var types = await target.TypesAsync(client, cancellationToken);
        using var staged = StagedObjects.Open(context.Folder);
        var tried = mode == RehearsalMode.Sample ? Sample(staged) : staged.Objects;
        var (done, skipped, refused) = await TryAsync(client, types, staged, tried, cancellationToken);
        var text = $"{done} objects would be accepted, {refused.Count} refused, {skipped} cannot be tried yet";
        if (mode == RehearsalMode.Only)
        {
            StagedObjects.Remove(context.Folder);
        }

        return mode == RehearsalMode.All && refused.Count > 0
            ? throw new DrException(
                ErrorCode.Failed,
                $"nothing was written, because {refused.Count} objects would be refused; the first: {refused[0].Message}",
                refused[0].Hint.Length > 0
                    ? refused[0].Hint
                    : "leave them out with --select, or set objects.rehearse: sample to continue without them"
            )
            : StepOutcome.Of(text, FindingList.Shorten(refused));
    }

    private static List<StagedObject> Sample(StagedObjects staged) =>
        [.. staged.Objects.GroupBy(item => item.Name.Type).SelectMany(type => type.Take(OfEachType))];

    private async Task<(int Done, int Skipped, List<Finding> Refused)> TryAsync(
        ApiClient client,
        TypeMatch types,
        StagedObjects staged,
        IReadOnlyList<StagedObject> objects,
        CancellationToken cancellationToken
    )
    {
        var spaces = await Spaces.ReadAsync(client, cancellationToken);
        var done = 0;
        var skipped = 0;
        var refused = new List<Finding>();
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = target.Inventory.Connections,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForEachAsync(
            objects,
            options,
            async (one, token) =>
            {
                var finding = await TryAsync(client, types, staged, one, spaces, token);
                lock (refused)
                {
                    done += finding is null ? 1 : 0;
                    skipped += finding == s_skipped ? 1 : 0;
                    if (finding is not null && finding != s_skipped)
                    {
                        refused.Add(finding);
                    }
                }
            }
        );
        return (done, skipped, refused);
    }

    private async Task<Finding?> TryAsync(
        ApiClient client,
        TypeMatch types,
        StagedObjects staged,
        StagedObject one,
        IReadOnlySet<string> spaces,
        CancellationToken cancellationToken
    )
    {
        if (types.For(one.Name) is not { } name)
        {
            return s_skipped;
        }

        if (one.IsKept(target.Inventory))
        {
            return null;
        }

        var content = staged.Read(one);
        VersionChanges.Apply(content, name.Type);
        new ObjectChanges(target.Inventory).Apply(one.Name, content, one.WasThere);
        var isElsewhere = name.Namespace is { } space && !spaces.Contains(space);
        if (isElsewhere)
        {
            name = name with { Namespace = StandIn };
            content["metadata"]!["namespace"] = StandIn;
        }

        try
        {
            await staged.RequiredStatus.WriteAsync(
                one.Name,
                content,
                () => new ObjectWriter(client).RehearseAsync(name, content, one.WasThere, cancellationToken)
            );
            return null;
        }
        // Accounts and quotas belong to the namespace, which does not exist yet.
        catch (ClusterException e)
            when (isElsewhere && e.Kind is ClusterErrorKind.Forbidden or ClusterErrorKind.NotFound)
        {
            return s_skipped;
        }
        catch (ClusterException e) when (staged.Objects.Any(other => Provides(other.Name, e, content)))
        {
            return s_skipped;
        }
        catch (ClusterException e) when (Refusals.IsOfObject(e))
        {
            return Refusals.Of(one.Name, e, target.Inventory) with
            {
                Code = Codes.Objects.WouldBeRefused,
                Severity = Severity.Warning,
            };
        }
    }

    /// <summary>Whether that object is what the server found missing: the priority class, or a range for an address.</summary>
    private static bool Provides(ObjectName other, ClusterException refusal, JsonObject content) =>
        other.Type.Kind == "PriorityClass"
            ? other.Name == content.TextAt("spec", "priorityClassName")
                && refusal.Status?.Mentions("no PriorityClass with name") == true
            : other.Type.Name == AddressRanges && Refusals.IsOfRange(refusal);
}
