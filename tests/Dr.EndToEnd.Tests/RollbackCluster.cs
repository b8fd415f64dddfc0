using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The shop in a cluster whose controllers create pods, bind claims and collect garbage.</summary>
public abstract class RollbackCluster : ShopCluster
{
    private protected const string RollBack = "rollback namespace/shop --from latest --no-files --yes";

    private protected override ApiServerOptions Options =>
        new()
        {
            Controllers =
            [
                .. base.Options.Controllers.Union([
                    "deployment",
                    "replicaset",
                    "statefulset",
                    "job",
                    "garbagecollector",
                    "persistentvolume-binder",
                    "pvc-protection",
                ]),
            ],
        };

    private protected static string Workload(
        string kind,
        string name,
        string image,
        string spec = "",
        string metadata = ""
    ) =>
        $$"""
            {apiVersion: apps/v1, kind: {{kind}}, metadata: {name: {{name}}, namespace: shop, {{metadata}} }, spec: {selector: {matchLabels: {app: {{name}} } },
              template: {metadata: {labels: {app: {{name}} } }, spec: {containers: [{name: main, image: {{image}} }] } }, {{spec}} } }
            """;

    private protected static string Disk(string name) =>
        $$"""
            {apiVersion: v1, kind: PersistentVolume, metadata: {name: {{name}} }, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
              csi: {driver: disks.example, volumeHandle: {{name}} } } }
            """;

    private protected static string Definition(string group, string kind) =>
        $$"""
            {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: {{kind.ToLowerInvariant()}}s.{{group}} },
              spec: {group: {{group}}, scope: Namespaced, names: {kind: {{kind}}, plural: {{kind.ToLowerInvariant()}}s},
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} } }] } }
            """;

    private protected static string UndoOf(ProgramResult rollback) =>
        $"{rollback.Output.TrimEnd().Split('\n')[^1].Trim()["dr-restore ".Length..]} --yes";

    private protected Task ApplyAsync(params string[] objects) =>
        Server.ApplyAsync($"{{apiVersion: v1, kind: List, items: [{string.Join(",\n", objects)}]}}", Cancellation);

    private protected Task<string> FieldAsync(string name, string path) =>
        KubectlAsync($"-n shop get {name} --ignore-not-found -o jsonpath={{{path}}}");

    private protected async Task AssertImagesAsync(string images) =>
        Assert.Equal(
            images,
            await new Poll(TimeProvider.System, TimeSpan.FromMinutes(1)).UntilAsync(
                () => FieldAsync("pods", ".items[*].spec.containers[0].image"),
                found => found == images,
                Cancellation
            )
        );
}
