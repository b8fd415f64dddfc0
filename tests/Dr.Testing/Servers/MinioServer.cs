using System.Text;

namespace Dr.Testing.Servers;

/// <summary>
/// MinIO on one disk, which lies in memory, over plain HTTP on a loopback address of its own, or in the network of the lab. Ready in about
/// a second. Its owner has the keys of <see cref="RadosGateway"/>'s user.
/// </summary>
public sealed class MinioServer : IAsyncDisposable
{
    /// <summary>The one key of its built-in KMS.</summary>
    public const string KmsKey = "dr-test-key";

    // why not 9000, the usual one: it listens on 127.0.0.1 too, and would take a share of the requests to a MinIO that this machine has
    private const int Port = 9017;
    private readonly TestFolder _folder = TestFolder.Create("minio");
    private readonly LoopbackSubnet? _subnet;
    private readonly IReadOnlyList<string> _inside;
    private readonly ProcessRunner _process;
    private Mount? _disk;
    private int _asked;

    private MinioServer(Lab? lab)
    {
        _inside = lab?.Inside() ?? [];
        _subnet = lab is null ? LoopbackSubnet.Claim() : null;
        var address = $"{_subnet?.Address(1) ?? Lab.Outside}:{Port}";
        Endpoint = new Uri($"http://{address}");
        string[] command =
        [
            .. _inside,
            "/usr/bin/env",
            $"MINIO_ROOT_USER={RadosGateway.UserAccessKey}",
            $"MINIO_ROOT_PASSWORD={RadosGateway.UserSecretKey}",
            "MINIO_BROWSER=off",
            "MINIO_UPDATE=off",
            $"MINIO_KMS_SECRET_KEY={KmsKey}:{Convert.ToBase64String(new byte[32])}",
            Program("minio"),
            "server",
            "--quiet",
            $"--address={address}",
            $"--certs-dir={_folder.SubFolder("certs")}",
            Path.Combine(Disk, "data"),
        ];
        _process = new ProcessRunner(command[0], command[1..], _folder.Path);
    }

    public Uri Endpoint { get; }

    private string Disk => _folder.File("disk");

    private string Filler => Path.Combine(Disk, "ballast");

    /// <param name="disk">The size of its disk.</param>
    /// <param name="cancellationToken">Ends the start.</param>
    public static Task<MinioServer> StartAsync(string disk = "2g", CancellationToken cancellationToken = default) =>
        StartAsync(new MinioServer(lab: null), disk, cancellationToken);

    /// <summary>One that the machines of the lab reach, and this process does not.</summary>
    public static Task<MinioServer> StartAsync(Lab lab, CancellationToken cancellationToken) =>
        StartAsync(new MinioServer(lab), "2g", cancellationToken);

    private static async Task<MinioServer> StartAsync(
        MinioServer server,
        string disk,
        CancellationToken cancellationToken
    )
    {
        try
        {
            server._disk = await Mount.TmpfsAsync(server._folder.SubFolder("disk"), disk, cancellationToken);
            await server._process.StartAsync(cancellationToken);
            await Waiting.UntilAsync("MinIO answers", Waiting.Patience, server.IsReadyAsync, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Another user, who may do what a policy allows, and nothing else.</summary>
    public async Task CreateUserAsync(string name, string secretKey, string policy, CancellationToken cancellationToken)
    {
        var file = _folder.File($"{name}.json");
        await File.WriteAllTextAsync(file, policy, cancellationToken);
        (await AskAsync(["admin", "policy", "create", "dr", name, file], cancellationToken)).Succeeded();
        (await AskAsync(["admin", "user", "add", "dr", name], cancellationToken, $"{secretKey}\n")).Succeeded();
        (await AskAsync(["admin", "policy", "attach", "dr", name, "--user", name], cancellationToken)).Succeeded();
    }

    /// <summary>What the client of its makers does for the owner. To it this server is <c>dr</c>: <c>mb dr/bucket</c>.</summary>
    public async Task<ToolResult> AskAsync(
        IReadOnlyList<string> command,
        CancellationToken cancellationToken,
        string input = ""
    )
    {
        var keys = $"{RadosGateway.UserAccessKey}:{RadosGateway.UserSecretKey}";
        var environment = new Dictionary<string, string>
        {
            ["MC_HOST_dr"] = $"http://{keys}@{Endpoint.Authority}",
            // why: it writes there when it starts, and users are made at once
            ["MC_CONFIG_DIR"] = _folder.SubFolder($"mc-{Interlocked.Increment(ref _asked)}"),
            // why: a proxy of this machine cannot be reached from the lab's network
            ["NO_PROXY"] = "*",
        };
        using var typed = new MemoryStream(Encoding.UTF8.GetBytes(input));
        string[] client = [.. _inside, Program("mc"), .. command];
        return await StockTools.RunAsync(
            client[0],
            client[1..],
            typed,
            environment,
            cancellationToken: cancellationToken
        );
    }

    /// <summary>Leaves not a byte on its disk.</summary>
    public void Fill() => Ballast.Fill(Filler);

    /// <summary>Takes back what <see cref="Fill"/> did.</summary>
    public void MakeRoom() => File.Delete(Filler);

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        if (_disk is not null)
        {
            await _disk.DisposeAsync();
        }

        _subnet?.Dispose();
        _folder.Dispose();
    }

    private static string Program(string name) => TestCache.Require($"s3/bin/{name}", "eng/s3.sh");

    private async Task<bool> IsReadyAsync(CancellationToken cancellationToken)
    {
        if (_process.HasEnded)
        {
            throw new InvalidOperationException(await _process.LogAsync(cancellationToken));
        }

        // why not by ourselves: this process is not in the lab's network
        string[] ask = [.. _inside, "curl", "--silent", "--fail", "--noproxy", "*", $"{Endpoint}minio/health/ready"];
        return (await StockTools.RunAsync(ask[0], ask[1..], cancellationToken: cancellationToken)).ExitCode == 0;
    }
}
