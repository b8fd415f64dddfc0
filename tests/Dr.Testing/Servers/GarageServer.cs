using Xunit;

namespace Dr.Testing.Servers;

/// <summary>
/// A class fixture with one Garage node on its own loopback address, over plain HTTP, with one bucket and one key. Garage has no
/// conditional puts, versions, locks or request ids. Ready in a second.
/// </summary>
public sealed class GarageServer : IAsyncLifetime
{
    public const string Bucket = "garage";
    internal const string KeyId = "GK000000000000000000000001";
    internal const string Secret = "6472207465737420736563726574206f66206e6f2076616c7565203030303031";
    private readonly TestFolder _folder = TestFolder.Create("garage");
    private readonly LoopbackSubnet _subnet = LoopbackSubnet.Claim();
    private readonly ProcessRunner _process;

    public GarageServer() => _process = new ProcessRunner(Program, ["-c", Configuration, "server"], _folder.Path);

    public Uri Endpoint => new($"http://{_subnet.Address(1)}:3900");

    private static string Program
    {
        get
        {
            Tier.RequireSlow("Garage");
            return TestCache.Require("s3/bin/garage", "eng/s3.sh");
        }
    }

    private string Configuration => _folder.File("garage.toml");

    public async ValueTask InitializeAsync()
    {
        var stop = TestContext.Current.CancellationToken;
        // why sqlite: the default engine, lmdb, cannot store Dr's longest keys
        var configuration = $"""
            metadata_dir = "{_folder.File("meta")}"
            data_dir = "{_folder.File("data")}"
            db_engine = "sqlite"
            metadata_fsync = false
            replication_factor = 1
            rpc_bind_addr = "{_subnet.Address(1)}:3901"
            rpc_public_addr = "{_subnet.Address(1)}:3901"
            rpc_secret = "{Secret}"

            [s3_api]
            api_bind_addr = "{Endpoint.Authority}"
            s3_region = "us-east-1"
            """;
        await File.WriteAllTextAsync(Configuration, configuration, stop);
        await _process.StartAsync(stop);
        await Waiting.UntilAsync(
            "Garage answers",
            Waiting.WaitTimeout,
            async token => (await RunAsync(["status"], token)).ExitCode == 0,
            stop
        );
        var node = (await RunAsync(["node", "id", "-q"], stop)).Succeeded().Output.Split('@')[0];
        string[][] steps =
        [
            ["layout", "assign", node, "--zone", "one", "--capacity", "1G"],
            ["layout", "apply", "--version", "1"],
            ["key", "import", "--yes", KeyId, Secret],
            ["bucket", "create", Bucket],
            ["bucket", "allow", "--read", "--write", Bucket, "--key", KeyId],
        ];
        foreach (var step in steps)
        {
            (await RunAsync(step, stop)).Succeeded();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _subnet.Dispose();
        _folder.Dispose();
    }

    private Task<ToolResult> RunAsync(string[] command, CancellationToken cancellationToken) =>
        StockTools.RunAsync(Program, ["-c", Configuration, .. command], cancellationToken: cancellationToken);
}
