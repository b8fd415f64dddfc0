using System.Runtime.InteropServices;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Hosting;

namespace Dr.Service.Commands;

internal sealed class RunCommand(ProgramEnvironment environment)
    : DrCommand(environment, "run", "Run the scheduler and the web interface.")
{
    public override IReadOnlyList<Example> Examples =>
        [new("dr-service run", "run in the foreground; SIGTERM stops it cleanly, SIGHUP reloads dr.yaml")];

    public override bool EndsWithTerminal => false;

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        using var life = new ServiceReloadLoop(invocation.ReadConfiguration, invocation.ProgramEnvironment);
        using var hangUp = PosixSignalRegistration.Create(
            PosixSignal.SIGHUP,
            signal =>
            {
                signal.Cancel = true;
                life.Reload();
            }
        );
        await life.RunAsync(cancellationToken);
        return null;
    }
}
