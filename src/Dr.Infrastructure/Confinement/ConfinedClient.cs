using System.Diagnostics;
using System.Runtime.InteropServices;
using Dr.Infrastructure.Hosts;

namespace Dr.Infrastructure.Confinement;

/// <summary>Runs the client of a database in a <see cref="ConfinedFolder"/>. It may also use the terminal, and connect to that one server.</summary>
/// <param name="server">The path of the server's socket.</param>
public sealed class ConfinedClient(ConfinedFolder folder, string server, TimeProvider clock)
{
    /// <summary>The exit code if there is no such program.</summary>
    public const int NotFound = 127;

    // The kernel closes the channel however Dr ends.
    private static readonly string s_supervisor = $$"""
        { read -r _ <&{{ConfinedLauncher.Channel}}; kill -s KILL 0; } >/dev/null 2>&1 &
        exec "$@" {{ConfinedLauncher.Channel}}<&-
        """;

    /// <summary>Runs it without input.</summary>
    /// <param name="output">Takes standard output; null to return it.</param>
    public Task<HostResult> RunAsync(
        IEnumerable<string> command,
        Stream? output,
        CancellationToken cancellationToken
    ) =>
        WithBrokerAsync(
            command,
            async arguments =>
                (
                    await new ChildProcess(arguments, clock)
                    {
                        Timeout = Timeout.InfiniteTimeSpan,
                        Output = output,
                        Variables = ConfinedLauncher.Variables,
                    }.RunAsync(cancellationToken)
                )!
        );

    /// <summary>Runs it with the input and the outputs of this process.</summary>
    /// <returns>Its exit code.</returns>
    public Task<int> AttachAsync(IEnumerable<string> command, CancellationToken cancellationToken) =>
        WithBrokerAsync(command, arguments => RunAttachedAsync(arguments, cancellationToken));

    private static async Task<int> RunAttachedAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(arguments[0], arguments[1..]);
        foreach (var (name, value) in ConfinedLauncher.Variables)
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;

        // At a prompt, Ctrl+C discards the line. The client has its own session, so the terminal does not signal it.
        using var interrupt = PosixSignalRegistration.Create(
            PosixSignal.SIGINT,
            signal => signal.Cancel = !Console.IsInputRedirected && Kernel.Signal(process.Id, Kernel.Interrupt) == 0
        );
        await using var cancellation = cancellationToken.Register(process.Kill);
        await process.WaitForExitAsync(CancellationToken.None);
        _ = Kernel.Signal(-process.Id, Kernel.Kill);
        cancellationToken.ThrowIfCancellationRequested();
        return process.ExitCode;
    }

    /// <param name="run">Starts the process before it returns its task.</param>
    private async Task<T> WithBrokerAsync<T>(IEnumerable<string> command, Func<string[], Task<T>> run)
    {
        using var channel = new DescriptorChannel();
        using var ended = new CancellationTokenSource();
        var launcher = ConfinedLauncher.CommandFor(folder.Path, folder.Programs, channel);
        var running = run([.. launcher, "/bin/sh", "-c", s_supervisor, "dr-confined", .. command]);
        channel.ChildEnd.Dispose();
        var brokering = Task.Factory.StartNew(
            Serve,
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        try
        {
            return await running;
        }
        finally
        {
            await ended.CancelAsync();
            await brokering;
        }

        void Serve()
        {
            using var listener = channel.Receive();
            if (listener is not null)
            {
                SocketBroker.Serve(listener, server, ended.Token);
            }
        }
    }
}
