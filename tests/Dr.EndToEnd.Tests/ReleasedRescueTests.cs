using System.Text.Json.Nodes;
using Dr.Catalogs;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The CSI volumes, stored programs and rescue kit that a release wrote (<c>tests/released/README.md</c>).</summary>
public sealed class ReleasedRescueTests : IAsyncLifetime
{
    private static readonly string[] s_withKit = ["--kit", "rescue-kit.tar", "--store-directory", "store"];

    // Dr needs the programs of a source only if it is configured. No test connects to these.
    private readonly ReleasedStage _released = new(
        Release.Third,
        "clusters: [{name: lab, etcd: {endpoints: ['http://127.0.0.1:1']}, objects: {kubeconfig: none}}]"
    );

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private Stage Stage => _released.Stage;

    public ValueTask InitializeAsync()
    {
        // The stored programs are launchers for these names, so a sandbox starts only through them.
        var folder = Directory.CreateDirectory(Stage.File("real")).FullName;
        string[] programs =
        [
            EtcdVersion.V35.Binary("etcd"),
            StockTools.Etcdutl(EtcdVersion.V35),
            KubernetesVersion.V134.Binary("kube-apiserver"),
        ];
        foreach (var program in programs)
        {
            File.CreateSymbolicLink(Path.Combine(folder, $"real-{Path.GetFileName(program)}"), program);
        }

        Stage.Environment["PATH"] = $"{folder}:{Stage.Environment["PATH"]}";
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => _released.DisposeAsync();

    [Theory]
    [InlineData("list")]
    [InlineData("show", "latest")]
    public Task Every_value_that_the_release_printed_is_still_printed(params string[] command) =>
        _released.AssertStillPrintedAsync(command);

    [Fact]
    public async Task The_kit_and_the_store_are_enough_to_verify_and_read_the_point_and_its_changes()
    {
        KeepOnlyKitAndStore();

        await _released.RestoreAsync(["verify", "latest", "--depth", "opened", .. s_withKit]);
        await _released.AssertSameFetchAsync(s_withKit);
        var file = await _released.RestoreAsync(["get", "latest", "volumes:media/archive/files/a b", .. s_withKit]);
        var late = await _released.RestoreAsync([
            "get",
            "latest",
            "objects:ConfigMap/media/late",
            "--at",
            "now",
            .. s_withKit,
        ]);

        Assert.Equal("archive\n", file.Output);
        Assert.Contains("green", late.Output, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task The_stored_programs_are_installed_and_prove_the_point()
    {
        var tools = (await _released.ServiceAsync("tools", "--json")).Json;

        Assert.Equal(Stored(_released.Printed("tools")), Stored(tools));
        Assert.Equal(3, Stored(tools).Count());
        await _released.ServiceAsync("prove", "lab");

        static IEnumerable<string> Stored(JsonNode report) =>
            from program in report["programs"]!.AsArray()
            where program["origin"] is not null
            select $"{program["name"]} {program["version"]} {program["origin"]} {program["sha256"]}";
    }

    [Fact, Slow]
    public async Task The_files_of_a_CSI_volume_are_restored_with_their_metadata()
    {
        await using var server = await ApiServer.StartAsync(new ApiServerOptions { Controllers = [] }, Cancellation);
        await AddLocalClaimAsync(server, Directory.CreateDirectory(Stage.File("photos")).FullName);
        await File.WriteAllTextAsync(
            Stage.File("inventory.yaml"),
            $$"""
            cluster: lab
            hosts: [{name: new, address: 127.0.0.1, roles: [worker], directory: {{Stage.File("host")}} }]
            volumes: {kubeconfig: {{server.Kubeconfig}} }
            """,
            Cancellation
        );

        string[] run = ["run", "latest", "--inventory", "inventory.yaml", "--only", "volumes", "--yes"];
        var restore = await _released.RestoreAsync([
            .. run,
            "--select",
            "PersistentVolumeClaim/media/photos",
            "--json",
        ]);

        Assert.Equal("unknown", $"{restore.Json["volumes"]!["consistency"]![0]!["consistency"]}");
        const string Digest =
            "cd photos && stat -c '%u:%g %a' . && tar --sort=name --numeric-owner -c files | sha256sum";
        Assert.Equal(
            await File.ReadAllTextAsync(_released.Original("photos.digest"), Cancellation),
            await _released.RunToolAsync("sh", "-c", Digest)
        );
    }

    [Fact]
    public async Task A_point_that_the_release_remembered_is_reported_if_it_vanishes()
    {
        // why: the record applies only to a store at the same location
        var remembered = await File.ReadAllTextAsync(_released.Original("state/points/lab.json"), Cancellation);
        Directory.CreateDirectory(Stage.File("state/points"));
        await File.WriteAllTextAsync(
            Stage.File("state/points/lab.json"),
            remembered.Replace($"{_released.Printed("list")["store"]}", Stage.Store, StringComparison.Ordinal),
            Cancellation
        );
        Directory.Delete(Stage.File("store/lab/points"), recursive: true);
        using var points = Stage.Points();

        var known = new KnownPoints(Stage.File("state"), points.Reader, points.Layout, TimeProvider.System);

        Assert.Equal(KnownPoints.Code, (await known.CheckAsync([], Cancellation))?.Code);
    }

    // Only a kubelet can mount a CSI volume, so the claim is bound to a local volume here.
    private static Task AddLocalClaimAsync(ApiServer server, string folder) =>
        server.ApplyAsync(
            $$"""
            {apiVersion: v1, kind: Namespace, metadata: {name: media} }
            ---
            {apiVersion: v1, kind: Node, metadata: {name: new, labels: {kubernetes.io/hostname: new} } }
            ---
            {apiVersion: v1, kind: PersistentVolume, metadata: {name: photos}, spec: {capacity: {storage: 2Gi},
              accessModes: [ReadWriteOnce], local: {path: {{folder}} }, claimRef: {namespace: media, name: photos},
              nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [new]}]}]} } } }
            ---
            {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: photos, namespace: media},
              spec: {accessModes: [ReadWriteOnce], volumeName: photos, resources: {requests: {storage: 2Gi} } } }
            """,
            Cancellation
        );

    private void KeepOnlyKitAndStore()
    {
        File.Copy(_released.Original("rescue-kit.tar"), Stage.File("rescue-kit.tar"));
        File.Delete(Stage.File("dr.yaml"));
        Directory.Delete(Stage.File("keys"), recursive: true);
        Stage.Environment["XDG_STATE_HOME"] = Stage.File("state");
    }
}
