using System.Text;

namespace Dr.Testing.Servers;

/// <summary>
/// MinIO on one in-memory disk, over plain HTTP, on its own loopback address or in the lab's network. Ready in about a second. Its owner
/// has the same keys as the user of <see cref="RadosGateway"/>.
/// </summary>
public sealed class MinioServer : IAsyncDisposable
{
    /// <summary>The one key of its built-in KMS.</summary>
    public const string KmsKey = "dr-test-key";

    // why not the default 9000: MinIO also listens on 127.0.0.1, and would take some of the requests meant for a local MinIO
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
    /// <param name="cancellationToken">Cancels the start.</param>
    public static Task<MinioServer> StartAsync(string disk = "2g", CancellationToken cancellationToken = default) =>
        StartAsync(new MinioServer(lab: null), disk, cancellationToken);

    /// <summary>Starts a server that is reachable from the lab machines, but not from this process.</summary>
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
            await Waiting.UntilAsync("MinIO answers", Waiting.WaitTimeout, server.IsReadyAsync, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Creates a user with only the permissions of the given policy.</summary>
    public async Task CreateUserAsync(string name, string secretKey, string policy, CancellationToken cancellationToken)
    {
        var file = _folder.File($"{name}.json");
        await File.WriteAllTextAsync(file, policy, cancellationToken);
        (await AskAsync(["admin", "policy", "create", "dr", name, file], cancellationToken)).Succeeded();
        (await AskAsync(["admin", "user", "add", "dr", name], cancellationToken, $"{secretKey}\n")).Succeeded();
        (await AskAsync(["admin", "policy", "attach", "dr", name, "--user", name], cancellationToken)).Succeeded();
    }

    /// <summary>Runs the MinIO client as the owner. This server's alias is <c>dr</c>, as in <c>mb dr/bucket</c>.</summary>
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
            // why: mc writes to this folder at startup, and users are created concurrently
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

    /// <summary>Fills its disk completely.</summary>
    public void Fill() => Ballast.Fill(Filler);

    /// <summary>Frees the space used by <see cref="Fill"/>.</summary>
    public void ReleaseSpace() => File.Delete(Filler);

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

        // why curl: this process is not in the lab's network
        string[] ask = [.. _inside, "curl", "--silent", "--fail", "--noproxy", "*", $"{Endpoint}minio/health/ready"];
        return (await StockTools.RunAsync(ask[0], ask[1..], cancellationToken: cancellationToken)).ExitCode == 0;
    }
}
