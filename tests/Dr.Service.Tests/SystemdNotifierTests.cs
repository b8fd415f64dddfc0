using System.Net;
using System.Net.Sockets;
using System.Text;
using Dr.Application.Configuration;
using Dr.Infrastructure.Files;
using Dr.Service.Hosting;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests;

public sealed class SystemdNotifierTests : IAsyncDisposable
{
    private const string Ready = "READY=1\nWATCHDOG=1";
    private readonly ProgramFixture _fixture = new("systemd") { Clock = TimeProvider.System };
    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly CancellationTokenSource _stop = new();
    private Task<ProgramRun>? _run;

    [Fact]
    public async Task Systemd_is_notified_of_readiness_and_liveness_and_never_of_a_stop_during_a_reload()
    {
        var name = $"dr-test-{Path.GetFileName(_fixture.Folder)}";
        _socket.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        _fixture.Variables["NOTIFY_SOCKET"] = $"@{name}";
        _fixture.Variables["WATCHDOG_USEC"] = "20000";

        var reload = new TaskCompletionSource<Action>();
        _run = _fixture.RunAsync(
            async (_, environment) =>
            {
                using var life = new ServiceReloadLoop(() => Read(environment.Variable), environment);
                reload.SetResult(life.Reload);
                await life.RunAsync(_stop.Token);
                return 0;
            }
        );

        Assert.Equal(Ready, await ReceiveAsync());
        Assert.Equal("WATCHDOG=1", await ReceiveAsync());
        (await reload.Task)();
        var next = await ReceiveAsync();
        while (next == "WATCHDOG=1")
        {
            next = await ReceiveAsync();
        }

        Assert.Equal(Ready, next);
        Assert.Equal("WATCHDOG=1", await ReceiveAsync());
        await _stop.CancelAsync();
        Assert.Equal(0, (await _run).ExitCode);
    }

    [Fact]
    public async Task A_configuration_that_fails_to_start_is_rolled_back_and_the_page_reports_it()
    {
        var name = $"dr-test-{Path.GetFileName(_fixture.Folder)}";
        _socket.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        _fixture.Variables["NOTIFY_SOCKET"] = $"@{name}";
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        using var subnet = LoopbackSubnet.Claim();
        var page = new Uri($"http://{subnet.Address(1)}:8420");
        var (reads, reload) = (0, new TaskCompletionSource<Action>());
        _run = _fixture.RunAsync(
            async (_, environment) =>
            {
                using var life = new ServiceReloadLoop(Next, environment);
                reload.SetResult(life.Reload);
                await life.RunAsync(_stop.Token);
                return 0;

                DrConfiguration Next()
                {
                    var (read, missing) = (Read(environment.Variable), _fixture.PathOf("not-there"));
                    return read with
                    {
                        Service = ++reads switch
                        {
                            1 => read.Service with { Listen = page },
                            2 => read.Service with { Database = SecretReference.Parse(missing, missing) },
                            _ => read.Service with { Listen = new Uri($"http://{taken.LocalEndpoint}") },
                        },
                    };
                }
            }
        );

        Assert.Equal(Ready, await ReceiveAsync());
        // why: the first reload stops nothing, so only the second one restarts the service
        (await reload.Task)();
        (await reload.Task)();
        Assert.Equal(Ready, await ReceiveAsync());
        using var visitor = new HttpClient();
        Assert.Contains($"{taken.LocalEndpoint}", await visitor.GetStringAsync(page), StringComparison.Ordinal);
        await _stop.CancelAsync();

        var ended = await _run;
        Assert.Equal((0, 3), (ended.ExitCode, reads));
        Assert.Contains("keeping the current configuration", ended.Error, StringComparison.Ordinal);
        Assert.Contains("not-there", ended.Error, StringComparison.Ordinal);
        Assert.Contains($"{taken.LocalEndpoint}", ended.Error, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        // why: anything that a failed test left running would write to a closed log
        await _stop.CancelAsync();
        await (_run ?? Task.CompletedTask);
        _stop.Dispose();
        _socket.Dispose();
        _fixture.Dispose();
    }

    private DrConfiguration Read(Func<string, string?> variable) =>
        DrConfiguration.Read(_fixture.PathOf("dr.yaml"), variable) with
        {
            Service = new ServiceOptions { Listen = new Uri("http://127.0.0.1:0") },
        };

    private async Task<string> ReceiveAsync()
    {
        var received = new byte[64];
        var length = await _socket
            .ReceiveAsync(received, TestContext.Current.CancellationToken)
            .AsTask()
            .WaitAsync(TimeSpan.FromMinutes(2));
        return Encoding.ASCII.GetString(received, 0, length);
    }
}
