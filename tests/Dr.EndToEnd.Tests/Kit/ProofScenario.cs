using Dr.Proofs;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Sets up an installation to prove points, and checks that a proof leaves nothing behind.</summary>
internal static class ProofScenario
{
    /// <summary>Configures the folders of the stock servers. A folder without the server simulates a missing one.</summary>
    /// <remarks>
    /// By default the sandbox is inside the store, so the next check of the store detects anything that it deletes by mistake.
    /// </remarks>
    public static void CanProve(
        this Stage stage,
        string? mysql = null,
        string? kubernetes = null,
        string directory = "store",
        string? etcd = null,
        params string[] more
    )
    {
        var binaries =
            $"binaries: {{ etcd: {etcd ?? Machines.Version.Folder}, mysql: {mysql ?? MariaDb}, kubernetes: {kubernetes ?? "/none"} }}";
        stage.Configure(settings => settings with { Proof = [binaries, $"directory: {directory}", .. more] });
    }

    public static ProgramCall Prove(this Stage stage, params string[] more) =>
        stage.Service(["prove", Stage.Cluster, "--json", .. more]);

    /// <summary>Asserts that no process or file of a proof remains. A proof keeps everything in its own folder.</summary>
    public static void HasNoSandbox(this Stage stage)
    {
        Assert.Empty(Machines.Processes(Sandbox(stage)));
        Assert.False(Directory.Exists(Sandbox(stage)), $"{Sandbox(stage)} is left");
    }

    public static string Sandbox(this Stage stage) => Path.Combine(stage.Store, $"{Stage.Cluster}.sandbox");

    /// <summary>The state of the newest point in the store.</summary>
    public static async Task<PointState> StateAsync(this Stage stage, CancellationToken cancellationToken)
    {
        using var points = stage.Points();
        return (await points.SelectAsync("latest", cancellationToken)).State;
    }

    private static string MariaDb { get; } = Path.GetDirectoryName(StockTools.MariaDb("mariadbd"))!;
}
