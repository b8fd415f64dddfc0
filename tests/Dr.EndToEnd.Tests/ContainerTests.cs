using Dr.EndToEnd.Tests.Kit;
using Dr.Proofs;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// Runs the image of deploy/container in plain Docker, with the minimal privileges that its page documents. <see cref="PodTests"/> runs it
/// in a cluster.
/// </summary>
[Slow]
public sealed class ContainerTests(WholePoint whole) : IClassFixture<WholePoint>, IAsyncDisposable
{
    private const string Configuration = "clusters: [{name: production}]\nstore: {file: {directory: /var/lib/dr}}\n";

    private const string Proving = """
        clusters: [{name: production}]
        store: {file: {directory: /mnt}}
        signing: {key: keys/signing.key, trusted: [keys/signing.pub.pem]}
        identities: [keys/identity.age]
        """;

    private static readonly string s_name = $"dr-test-{Environment.ProcessId}-image";
    private static readonly string[] s_run =
    [
        "run",
        $"--name={s_name}",
        "--network=none",
        "--read-only",
        "--tmpfs=/tmp",
        "--cap-drop=ALL",
        "--security-opt=no-new-privileges",
        "--volume=/var/lib/dr",
    ];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Docker_reports_the_service_as_healthy()
    {
        var image = await PodSite.BuildImageAsync(Cancellation);
        using var folder = TestFolder.Create("container");
        await File.WriteAllTextAsync(folder.File("dr.yaml"), Configuration, Cancellation);

        // why: the health check command must be the image's, but its interval may differ
        string[] often = ["--detach", $"--volume={folder.Path}:/etc/dr:ro", "--health-interval=1s", image];
        (await DockerAsync([.. s_run, .. often])).Succeeded();

        await Waiting.UntilAsync("Docker finds it healthy", Waiting.WaitTimeout, _ => IsHealthyAsync(), Cancellation);
    }

    [Fact]
    public async Task A_point_with_etcd_and_a_database_is_proven_with_only_the_tools_in_the_image()
    {
        var image = await PodSite.BuildImageAsync(Cancellation);
        await using var stage = await whole.CopyAsync(Cancellation);
        await File.WriteAllTextAsync(stage.File("container.yaml"), Proving, Cancellation);
        string[] give = ["--recursive", "10001", stage.File("keys"), stage.Store];
        (await StockTools.RunAsync("chown", give, cancellationToken: Cancellation)).Succeeded();

        string[] prove =
        [
            $"--volume={stage.File("container.yaml")}:/etc/dr/dr.yaml:ro",
            $"--volume={stage.File("keys")}:/etc/dr/keys:ro",
            $"--volume={stage.Store}:/mnt",
            image,
            "prove",
            Stage.Cluster,
        ];
        (await DockerAsync([.. s_run, .. prove])).Succeeded();

        Assert.Equal(PointState.Proven, await stage.StateAsync(Cancellation));
    }

    public async ValueTask DisposeAsync() => await DockerAsync("rm", "--force", "--volumes", s_name);

    private static async Task<bool> IsHealthyAsync()
    {
        var seen = await DockerAsync("inspect", "--format={{.State.Status}}, {{.State.Health.Status}}", s_name);
        Assert.StartsWith("running", seen.Succeeded().Output, StringComparison.Ordinal);
        return seen.Output.Trim() == "running, healthy";
    }

    private static Task<ToolResult> DockerAsync(params string[] words) => StockTools.RunAsync("docker", words);
}
