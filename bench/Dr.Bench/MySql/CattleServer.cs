using System.Diagnostics;
using System.Globalization;
using Dr.Bench.Comparisons;

namespace Dr.Bench.MySql;

/// <summary>A stock MariaDB with default durability, stopped on dispose. Its PID is written to a file in case this process is killed.</summary>
/// <remarks>Contenders connect over TCP, as they do to a real server. Only the benchmark's own statements use the socket.</remarks>
internal sealed class CattleServer : IAsyncDisposable
{
    public const string Address = "127.0.0.26";
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);
    private readonly BenchSettings _settings;
    private readonly Process _process;
    private readonly string _pidFile;
    private readonly string _socket;

    private CattleServer(BenchSettings settings, Process process, string socket, string pidFile)
    {
        _settings = settings;
        _process = process;
        _pidFile = pidFile;
        _socket = socket;
    }

    public int Pid => _process.Id;

    /// <summary>Starts one on a data directory; <paramref name="more"/> are further arguments.</summary>
    /// <exception cref="BenchException">It does not become ready.</exception>
    public static async Task<CattleServer> StartAsync(
        BenchSettings settings,
        string data,
        IReadOnlyList<string> more,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var log = Path.Join(settings.Work, "mariadb.log");
        var socket = Path.Join(settings.Work, "mariadb.sock");
        string[] arguments =
        [
            $"--datadir={data}",
            .. Flags,
            $"--socket={socket}",
            $"--pid-file={data}.server",
            $"--bind-address={Address}",
            $"--innodb-buffer-pool-size={BufferPoolMiB(settings)}M",
            .. more,
        ];
        var start = new ProcessStartInfo(
            "/bin/sh",
            [
                "-c",
                "log=$0; exec \"$@\" >\"$log\" 2>&1 </dev/null",
                log,
                Path.Join(settings.MariaDbPrograms, "mariadbd"),
                .. arguments,
            ]
        );
        var process = Process.Start(start)!;
        var pidFile = Path.Join(settings.Work, "mariadb.pid");
        await File.WriteAllTextAsync(pidFile, process.Id.ToString(CultureInfo.InvariantCulture), cancellationToken);
        var server = new CattleServer(settings, process, socket, pidFile);
        try
        {
            await server.BecomeReadyAsync(clock, log, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Also used to create the data directory. Running as root requires an explicit flag.</summary>
    public static IEnumerable<string> Flags =>
        [
            .. Environment.IsPrivilegedProcess ? (string[])["--user=root"] : [],
            "--innodb-log-file-size=512M",
            "--max-allowed-packet=64M",
            "--character-set-server=utf8mb3",
        ];

    /// <summary>The size of the rows, and less than rows and indexes together, because a real server rarely holds a whole database in memory.</summary>
    public static int BufferPoolMiB(BenchSettings settings) => settings.LargeMiB;

    /// <summary>What the stock client prints for a statement.</summary>
    /// <exception cref="BenchException">It failed.</exception>
    public Task<string> AskAsync(string sql, CancellationToken cancellationToken) =>
        BenchEnvironment.OutputAsync(
            Path.Join(_settings.MariaDbPrograms, "mariadb"),
            ["--no-defaults", "--user=root", $"--socket={_socket}", "--batch", "--skip-column-names", "--execute", sql],
            cancellationToken
        );

    /// <summary>Shuts the server down cleanly, so that the next start needs no crash recovery.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await AskAsync("SHUTDOWN", cancellationToken);
        await _process.WaitForExitAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        File.Delete(_pidFile);
    }

    private async Task BecomeReadyAsync(TimeProvider clock, string log, CancellationToken cancellationToken)
    {
        var started = clock.GetTimestamp();
        while (true)
        {
            try
            {
                // The client prints an error to the terminal if the server is not listening yet.
                if (File.Exists(_socket))
                {
                    await AskAsync("SELECT 1", cancellationToken);
                    return;
                }

                throw new BenchException("there is no socket yet");
            }
            catch (BenchException) when (!_process.HasExited && clock.GetElapsedTime(started) < s_timeout)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), clock, cancellationToken);
            }
            catch (BenchException exception)
            {
                throw new BenchException($"MariaDB did not become ready ({exception.Message}); see {log}");
            }
        }
    }
}
