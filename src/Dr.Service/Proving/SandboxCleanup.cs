using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Logging;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Proving;

/// <summary>Removes the sandboxes of interrupted proofs at startup, so that unencrypted data does not remain until the next night.</summary>
internal sealed class SandboxCleanup(
    DrConfiguration configuration,
    ProgramEnvironment environment,
    ILogger<SandboxCleanup> logger
) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (var folder in PointProof.FoldersOf(configuration))
        {
            try
            {
                await PointProof.SweepAsync(folder, environment.Clock);
            }
            catch (DrException exception)
            {
                // The next proof retries, and fails with the same error if the problem persists.
                logger.SandboxLeft(Path.GetFileNameWithoutExtension(folder), exception.Message, exception.Hint);
            }
        }
    }
}
