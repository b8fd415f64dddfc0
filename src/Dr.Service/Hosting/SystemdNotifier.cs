using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Dr.Infrastructure.CommandLine;
using Microsoft.Extensions.Hosting;

namespace Dr.Service.Hosting;

/// <summary>Sends readiness and watchdog notifications to systemd (sd_notify(3)), if it requests them.</summary>
/// <remarks>Never reports stopping: a reload stops one host and starts the next, and systemd would end the process.</remarks>
internal sealed class SystemdNotifier(ProgramEnvironment environment, IHostApplicationLifetime lifetime)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (environment.Variable("NOTIFY_SOCKET") is not { } address)
        {
            return;
        }

        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        // A leading @ represents the zero byte of an abstract socket name.
        socket.Connect(new UnixDomainSocketEndPoint(address[0] == '@' ? $"\0{address[1..]}" : address));
        using var timer = new PeriodicTimer(Interval(), environment.Clock);
        await AwaitStartAsync(stoppingToken);
        // After a reload, the watchdog has not been reset since the previous host stopped.
        Notify(socket, "READY=1\nWATCHDOG=1");
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Notify(socket, "WATCHDOG=1");
        }
    }

    // Half of the watchdog timeout, as the manual advises. Without a watchdog, systemd ignores the notification.
    private TimeSpan Interval() =>
        long.TryParse(environment.Variable("WATCHDOG_USEC"), CultureInfo.InvariantCulture, out var microseconds)
            ? TimeSpan.FromMicroseconds(microseconds) / 2
            : TimeSpan.FromHours(1);

    private async Task AwaitStartAsync(CancellationToken cancellationToken)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = lifetime.ApplicationStarted.Register(started.SetResult);
        await started.Task.WaitAsync(cancellationToken);
    }

    private static void Notify(Socket socket, string state) => socket.Send(Encoding.ASCII.GetBytes(state));
}
