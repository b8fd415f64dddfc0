using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Checks the inventory's cluster and reports what would prevent a restore. Read-only.</summary>
internal sealed class ObjectsPreflight(TargetCluster target)
{
    /// <param name="facts">The objects to restore; null to check only the cluster.</param>
    public async Task<PreflightReport> RunAsync(ObjectsSourceFacts? facts, CancellationToken cancellationToken)
    {
        try
        {
            using var client = await target.ConnectAsync(cancellationToken);
            var types = await target.TypesAsync(client, cancellationToken);
            List<Finding> findings =
            [
                .. Capabilities(client, facts),
                .. facts is null ? [] : MissingTypes(types, facts),
                .. await new WritePermissions(client, target.Inventory).RunAsync(types, facts, cancellationToken),
            ];
            var measured = new MeasuredCluster(ClusterErrorMap.Name(client.Server), client.Capabilities.Text);
            return Report(FindingList.Shorten(findings), measured);
        }
        catch (ClusterException e)
        {
            var place = target.Inventory.Place;
            var silent = Finding.Of(Severity.Critical, Codes.Objects.Unusable, place, e);
            return Report([silent], new MeasuredCluster(place, null));
        }
    }

    private IEnumerable<Finding> Capabilities(ApiClient client, ObjectsSourceFacts? facts)
    {
        var capabilities = client.Capabilities;
        var server = ClusterErrorMap.Name(client.Server);
        var rehearsal = target.Inventory.Rehearse;
        if (!capabilities.DryRun && rehearsal != RehearsalMode.None)
        {
            yield return new Finding(
                rehearsal == RehearsalMode.Sample ? Severity.Notice : Severity.Critical,
                Codes.Objects.NoRehearsal,
                server,
                $"Kubernetes {capabilities.Text} does not support dryRun=All, so a rehearsal would write",
                target.Inventory.Hint(
                    "to write the objects without a dry run, set objects.rehearse: none; do not set it if you only want a test",
                    ""
                )
            );
        }

        var here = capabilities.Version;
        if (Version(facts?.Server) is { } there && (here.Major, here.Minor).CompareTo((there.Major, there.Minor)) < 0)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Objects.OlderServer,
                server,
                $"Kubernetes {capabilities.Text} is older than the captured {facts!.Server}: fields that it does not know are dropped",
                "restore into a server of the same version or a newer one; the run compares every field and names what is lost"
            );
        }
    }

    private static Version? Version(string? text)
    {
        try
        {
            return text is null ? null : ApiCapabilities.Parse(new JsonObject { ["gitVersion"] = text }).Version;
        }
        catch (FormatException)
        {
            // A version that cannot be parsed is not compared.
            return null;
        }
    }

    private IEnumerable<Finding> MissingTypes(TypeMatch types, ObjectsSourceFacts facts)
    {
        var hasDefinitions = facts.Types.Any(type => type.Type == CustomTypes.Definitions);
        foreach (var type in facts.Types)
        {
            var captured = type.ToResource();
            var found = types.For(captured);
            // why: a custom type comes with its definition, which is among the objects
            if (found is null && !(hasDefinitions && RestoreStages.Of(captured) == RestoreStage.CustomResources))
            {
                yield return new Finding(
                    Severity.Warning,
                    Codes.Objects.TypeMissing,
                    type.Type,
                    $"the target serves no {type.Kind}; {type.Objects} objects of {type.ApiVersion} cannot be restored",
                    Refusals.HeirOf(captured)
                        ?? $"install what serves them first, or leave them out {target.Inventory.Hint("with --select", "of the selection")}"
                );
            }
            else if (found is not null && found.ApiVersion != captured.ApiVersion)
            {
                yield return new Finding(
                    Severity.Notice,
                    Codes.Objects.TypeConverted,
                    type.Type,
                    $"{type.Objects} objects of {type.ApiVersion} are written as {found.ApiVersion}; fields that differ in that version are compared afterwards"
                );
            }
        }
    }

    private static PreflightReport Report(IReadOnlyList<Finding> findings, MeasuredCluster cluster) =>
        new(findings) { Cluster = cluster, Targets = [cluster.Address] };
}
