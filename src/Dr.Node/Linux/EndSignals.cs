using System.Runtime.InteropServices;

namespace Dr.Node.Linux;

/// <summary>Turns the signals that would end the process into a call, so that it can clean up first.</summary>
internal sealed class EndSignals(Action received) : IDisposable
{
    private readonly List<PosixSignalRegistration> _registrations =
    [
        .. new[] { PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGHUP }.Select(signal =>
            PosixSignalRegistration.Create(
                signal,
                context =>
                {
                    context.Cancel = true;
                    received();
                }
            )
        ),
    ];

    public void Dispose() => _registrations.ForEach(registration => registration.Dispose());
}
