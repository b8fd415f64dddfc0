namespace Dr.Testing.Servers;

/// <summary>PostgreSQL as a plain process on a loopback address of its own, or in the network of the lab. Ready in about two seconds.</summary>
public sealed class PostgresServer : IAsyncDisposable
{
    private const string Account = "postgres";
    private readonly TestFolder _folder = TestFolder.Create("postgres");
    private readonly LoopbackSubnet? _subnet;
    private readonly IReadOnlyList<string> _inside;
    private readonly ProcessRunner _runner;
    private Mount? _disk;

    private PostgresServer(Lab? lab)
    {
        _inside = lab?.Inside() ?? [];
        _subnet = lab is null ? LoopbackSubnet.Claim() : null;
        Address = _subnet?.Address(1) ?? Lab.Outside;
        string[] command =
        [
            .. _inside,
            "setpriv",
            .. AsAccount,
            Tool("postgres"),
            "-D",
            Data,
            "-c",
            $"listen_addresses={Address}",
            "-c",
            "unix_socket_directories=",
            "-c",
            "fsync=off",
        ];
        _runner = new ProcessRunner(command[0], command[1..], _folder.Path);
    }

    public string Address { get; }

    public string ConnectionString => $"Host={Address};Username={Account};Database={Account}";

    private string Data => Path.Combine(_folder.Path, "data");

    private string Filler => Path.Combine(Data, "ballast");

    private string Saved => Path.Combine(_folder.Path, "saved");

    // why: it refuses to run as root
    private static string[] AsAccount =>
        Environment.IsPrivilegedProcess ? [$"--reuid={Account}", $"--regid={Account}", "--clear-groups"] : [];

    /// <param name="disk">The size of a dedicated data disk, such as <c>200m</c>; null uses the machine's disk.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public static Task<PostgresServer> StartAsync(string? disk = null, CancellationToken cancellationToken = default) =>
        StartAsync(new PostgresServer(lab: null), disk, cancellationToken);

    /// <summary>Starts a server that is reachable from the lab machines. Every account except its own needs a password there.</summary>
    public static Task<PostgresServer> StartAsync(Lab lab, CancellationToken cancellationToken) =>
        StartAsync(new PostgresServer(lab), disk: null, cancellationToken);

    private static async Task<PostgresServer> StartAsync(
        PostgresServer server,
        string? disk,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await server.MakeAsync(disk, cancellationToken);
            await server.BeginAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Stops the server and closes all connections. <see cref="BeginAsync"/> starts it again.</summary>
    public Task EndAsync(CancellationToken cancellationToken = default) =>
        _runner.EndAsync(Signals.Interrupt, cancellationToken);

    /// <summary>Stops the server, closes all connections, saves a copy of its data, and restarts it.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken = default)
    {
        await EndAsync(cancellationToken);
        (await StockTools.RunAsync("cp", ["-a", Data, Saved], cancellationToken: cancellationToken)).Succeeded();
        await BeginAsync(cancellationToken);
    }

    /// <summary>Restarts the server with the data saved by <see cref="SaveAsync"/>, which simulates a restore from backup.</summary>
    public async Task GoBackAsync(CancellationToken cancellationToken = default)
    {
        await EndAsync(cancellationToken);
        Directory.Delete(Data, recursive: true);
        Directory.Move(Saved, Data);
        await BeginAsync(cancellationToken);
    }

    /// <summary>Starts the server on its existing data.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken = default)
    {
        await _runner.StartAsync(cancellationToken);
        string[] ask = ["-h", Address, "-U", Account];
        await Waiting.UntilAsync(
            "PostgreSQL is ready",
            Waiting.WaitTimeout,
            async token => (await RunAsync("pg_isready", ask, token)).ExitCode == 0,
            cancellationToken
        );
    }

    /// <summary>Fills its dedicated disk completely.</summary>
    public void Fill() => Ballast.Fill(Filler);

    /// <summary>Frees the space used by <see cref="Fill"/>.</summary>
    public void ReleaseSpace() => File.Delete(Filler);

    /// <summary>The end of its log.</summary>
    public Task<string> LogAsync(CancellationToken cancellationToken = default) => _runner.LogAsync(cancellationToken);

    /// <summary>Queries one value as text, without Dr's client.</summary>
    public async Task<string> AskAsync(string sql, CancellationToken cancellationToken = default)
    {
        string[] arguments = ["-h", Address, "-U", Account, "-d", Account, "-XAtc", sql];
        return (await RunAsync("psql", arguments, cancellationToken)).Succeeded().Output.Trim();
    }

    public async ValueTask DisposeAsync()
    {
        await _runner.DisposeAsync();
        if (_disk is not null)
        {
            await _disk.DisposeAsync();
        }

        _folder.Dispose();
        _subnet?.Dispose();
    }

    private async Task MakeAsync(string? disk, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Data);
        _disk = disk is null ? null : await Mount.TmpfsAsync(Data, disk, cancellationToken);
        if (Environment.IsPrivilegedProcess)
        {
            (await StockTools.RunAsync("chown", [Account, Data], cancellationToken: cancellationToken)).Succeeded();
        }

        string[] make = [.. AsAccount, Tool("initdb"), "-D", Data, "-U", Account, "--auth=trust", "--no-sync"];
        (await StockTools.RunAsync("setpriv", make, folder: "/", cancellationToken: cancellationToken)).Succeeded();
        if (_subnet is null)
        {
            string[] rules = [$"host all {Account} samenet trust", "host all all samenet scram-sha-256"];
            await File.AppendAllLinesAsync(Path.Combine(Data, "pg_hba.conf"), rules, cancellationToken);
        }
    }

    private Task<ToolResult> RunAsync(string tool, string[] arguments, CancellationToken cancellationToken)
    {
        string[] command = [.. _inside, Tool(tool), .. arguments];
        return StockTools.RunAsync(command[0], command[1..], cancellationToken: cancellationToken);
    }

    // Debian keeps each version's programs in a folder of its own.
    private static string Tool(string name) =>
        Directory.Exists("/usr/lib/postgresql")
            ? Directory.GetFiles("/usr/lib/postgresql", name, SearchOption.AllDirectories).Order().Last()
            : throw new FileNotFoundException($"{name} is missing. hint: run eng/packages.sh tests", name);
}
