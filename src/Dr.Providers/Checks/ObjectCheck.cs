using Dr.Catalogs;
using Dr.Objects.Leaks;
using Dr.Providers.Cluster.Capture;
using Dr.Providers.Cluster.Client;
using Dr.Providers.CommandLine;
using Dr.Providers.Configuration;

namespace Dr.Providers.Checks;

/// <summary>Asks an API server what it serves, and whether the account may list all that would be exported and no Secret.</summary>
internal sealed class ObjectCheck(
    ClusterOptions cluster,
    RecoveryPoint? newest,
    string state,
    TimeProvider clock,
    CheckList list
)
{
    private const string Name = "objects";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (cluster.Objects is { } objects)
        {
            var place = objects.Connection.Kubeconfig ?? "in-cluster";
            await list.LookAsync(Name, place, () => LookAsync(objects, cancellationToken));
        }
    }

    private async Task<string> LookAsync(ObjectOptions objects, CancellationToken cancellationToken)
    {
        var rules = objects.ReadRules();
        var look = await ListingRights.RunAsync(objects.Connection, clock, cancellationToken);
        list.Find(look.Findings);
        if (objects.Capture.Leaks == LeakPolicy.Block)
        {
            using var client = await ApiClient.ConnectAsync(objects.Connection, clock, cancellationToken);
            list.Find(
                await BlockingLeaks.FindAsync(client, rules, cluster.Name, Path.Combine(state, Name), cancellationToken)
            );
        }

        list.Find(SourceIdentity.Objects.Compare(cluster.Name, look.ClusterUid, newest));
        return $"Kubernetes {look.Version}, {HumanText.Count(look.Types, "type")} to export";
    }
}
