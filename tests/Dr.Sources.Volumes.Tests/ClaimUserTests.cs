using Dr.Application.Recovery;
using Dr.Modules.Restores;
using Dr.Opening;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Volumes.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary><c>restore</c> waits for the workloads that use a claim whose files it has restored.</summary>
[Slow]
public sealed class ClaimUserTests : IAsyncDisposable
{
    private const string Container = "serviceAccountName: user, containers: [{name: main, image: none}]";

    // The point has all objects of the server, so it is not the shared one.
    private readonly SharedApiServer _servers = new();

    [Fact]
    public async Task Its_workloads_are_awaited_and_a_pod_from_before_does_not_count()
    {
        using var lab = await VolumeFixture.StartAsync(_servers);
        var (server, space) = (await _servers.GetAsync(), lab.Space);
        lab.Programs.Reconfigure("    volumes:", $"    objects: {{kubeconfig: {server.Kubeconfig}}}\n    volumes:");
        await lab.AddAsync("data-db-0");
        var point = await lab.BackUpAsync();
        await lab.UseAsync("data-db-0");
        await SetReadyAsync();
        await lab.DeleteAsync("pvc/data-db-0");
        await lab.DeleteAsync($"pv/{space}-data-db-0");
        Directory.Delete(lab.PathOf("data-db-0"), recursive: true);
        await server.ApplyAsync(
            string.Concat(
                Workload(
                    "StatefulSet",
                    "db",
                    "",
                    "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}],"
                ),
                Workload(
                    "Deployment",
                    "reader",
                    "volumes: [{name: data, persistentVolumeClaim: {claimName: data-db-0}}],"
                ),
                Workload("Deployment", "unrelated", "")
            ),
            VolumeFixture.Cancellation
        );

        var report = await RestoreAsync(lab, server, point);

        var missed = report.Rows.Where(row => row.State != ItemState.Reached).ToList();
        Assert.Equal(
            [$"Deployment/{space}/reader", $"StatefulSet/{space}/db", $"Pod/{space}/user"],
            missed.Select(row => row.Name)
        );
        Assert.Contains("it started before its files were restored", missed[^1].Reason, StringComparison.Ordinal);

        await lab.KubectlAsync($"-n {space} delete deployment/reader statefulset/db");
        await lab.DeleteAsync("pod/user");
        await lab.UseAsync("data-db-0");
        await SetReadyAsync();
        await File.WriteAllTextAsync(lab.PathOf("data-db-0/new"), "", VolumeFixture.Cancellation);

        Assert.Matches(@"workloads\s+1 of 1 ready", (await lab.RunAsync(0, $"dr-restore resume {report.Run}")).Out);
        Assert.True(File.Exists(lab.PathOf("data-db-0/new")));

        Task SetReadyAsync() =>
            lab.KubectlAsync(
                $$$"""-n {{{space}}} patch pod user --subresource=status -p {"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}"""
            );

        string Workload(string kind, string name, string pod, string spec = "") =>
            $$"""
                ---
                {apiVersion: apps/v1, kind: {{kind}}, metadata: {name: {{name}}, namespace: {{space}} }, spec: { {{spec}}
                  selector: {matchLabels: {app: {{name}} } }, template: {metadata: {labels: {app: {{name}} } }, spec: { {{pod}} {{Container}} } } } }

                """;
    }

    public ValueTask DisposeAsync() => _servers.DisposeAsync();

    // The inventory of `restore`, but with this machine as the node: the command itself reaches nodes only by SSH.
    private static async Task<RestoreReport> RestoreAsync(VolumeFixture lab, ApiServer server, string point)
    {
        var (points, cancellation) = (lab.Programs.Points, VolumeFixture.Cancellation);
        var node = new HostEntry($"{lab.Space}-a", "127.0.0.1", HostEntry.Local, lab.PathOf("host-a")) { Roles = [] };
        var inventory = new Inventory(ClusterName.Parse("production"), [node])
        {
            Objects = new ObjectsInventory
            {
                Kubeconfig = server.Kubeconfig,
                Select = [$"PersistentVolumeClaim/{lab.Space}/data-db-0"],
                IsTargeted = true,
                Volumes = VolumeMode.Keep,
                Wait = TimeSpan.FromSeconds(1),
            },
            Volumes = new VolumesInventory { Kubeconfig = server.Kubeconfig, KeepsFiles = true },
        };
        var source = new RestoreSource.FromPoint(
            await points.Catalog.OpenAsync(RecoveryPointId.Parse(point), cancellation),
            new PointReader(points.Store, points.Layout, [points.Identity])
        );
        var restore = new ClusterRestore(
            new RestoreSetup(lab.PathOf("state/runs"), TimeProvider.System, points.Random, points.Silent),
            lab.Programs.Modules
        );
        var plan = await restore.PlanAsync(inventory, source, ["objects", "volumes"], cancellation);
        return await restore.RunAsync(plan, source, cancellation);
    }
}
