using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Alerts;
using Dr.Service.Logging;
using Dr.Service.Scheduling;
using Dr.Service.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Hosting;

/// <summary>Runs one host per configuration, in sequence. The next host restarts the jobs that were running.</summary>
internal sealed class ServiceReloadLoop(Func<DrConfiguration> read, ProgramEnvironment environment) : IDisposable
{
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_horizon = TimeSpan.FromMinutes(5);
    private readonly SemaphoreSlim _reloads = new(0);

    // Why the newest dr.yaml was rejected; null if it is in use.
    private Exception? _refusal;

    /// <summary>Reloads the configuration. An invalid one changes nothing.</summary>
    public void Reload() => _reloads.Release();

    /// <exception cref="DrException">The first configuration is invalid, or a host failed to start or stopped unexpectedly.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        DrConfiguration? worked = null;
        for (var configuration = read(); configuration is not null; )
        {
            try
            {
                // An unavailable database must not prevent backups, even after a reboot.
                var away = await SharedDatabase.PrepareAsync(configuration, environment, cancellationToken);
                await using var host = ServiceHost.Build(configuration, environment, away: away);
                ReportRefusal(host);
                await host.BeginAsync(cancellationToken);
                worked = configuration;
                // Only after startup: a host cannot be stopped while it starts, and two reloads may arrive within a second.
                configuration = await NextAsync(host, configuration, isAlone: away is not null, cancellationToken);
                await host.EndAsync();
            }
            // The new configuration may refer to a missing file, which must not prevent backups.
            catch (Exception exception)
                when (exception is not OperationCanceledException
                    && worked is not null
                    && configuration is not null
                    && !ReferenceEquals(worked, configuration)
                )
            {
                _refusal = exception;
                configuration = worked;
            }
        }
    }

    public void Dispose() => _reloads.Dispose();

    /// <param name="isAlone">Whether the database was unavailable when the host started.</param>
    /// <returns>The next configuration; null if the service is stopping.</returns>
    /// <exception cref="DrException">The host stopped after a fatal error. The service manager restarts the service.</exception>
    private async Task<DrConfiguration?> NextAsync(
        WebApplication host,
        DrConfiguration configuration,
        bool isAlone,
        CancellationToken end
    )
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(host.Lifetime.ApplicationStopping, end);
        while (true)
        {
            try
            {
                if (await _reloads.WaitAsync(isAlone ? s_checkInterval : s_horizon, either.Token))
                {
                    var next = read();
                    if (!isAlone)
                    {
                        // A typo must not disconnect this instance from the others.
                        await SharedDatabase.RefuseAwayAsync(next, environment, either.Token);
                    }

                    _refusal = null;
                    return next;
                }

                Horizon(host, configuration);
                if (isAlone && await MayJoinAsync(host, configuration, either.Token))
                {
                    return configuration;
                }
            }
            catch (OperationCanceledException)
            {
                return end.IsCancellationRequested
                    ? null
                    : throw new DrException(
                        ErrorCode.Failed,
                        "a component of the service failed, so the service stopped",
                        "start the service again; the last lines of its log show the cause"
                    );
            }
            catch (DrException exception)
            {
                _refusal = exception;
                ReportRefusal(host);
            }
        }
    }

    /// <summary>Warns about an edited dr.yaml. Without a reload, an error in it would show only when the next start fails.</summary>
    private void Horizon(WebApplication host, DrConfiguration running)
    {
        var dispatcher = host.Services.GetRequiredService<AlertDispatcher>();
        // A rejected file has already been reported.
        if (_refusal is null && PendingConfigurationCheck.Evaluate(read, running) is { } alert)
        {
            dispatcher.Found(alert);
        }
        else
        {
            dispatcher.Over(Codes.Work.ConfigurationUnread);
        }
    }

    /// <summary>Whether the database is available again, and joining it would neither restart a job nor lose a pause.</summary>
    private async Task<bool> MayJoinAsync(WebApplication host, DrConfiguration configuration, CancellationToken end)
    {
        if (
            host.Services.GetRequiredService<JobTracker>().Running.Count > 0
            || configuration.Clusters.Any(cluster => host.Services.GetRequiredService<Pauses>().Has(cluster.Name))
        )
        {
            return false;
        }

        try
        {
            return await SharedDatabase.PrepareAsync(configuration, environment, end) is null;
        }
        catch (DrException)
        {
            // The connection string file is being edited. An alert already reports that this instance works alone.
            return false;
        }
    }

    /// <summary>Logs and alerts, because a signal returns no result. Otherwise a new cluster gets no backup, and the next start fails.</summary>
    private void ReportRefusal(WebApplication host)
    {
        if (_refusal is null)
        {
            return;
        }

        var next = (_refusal as DrException)?.Hint ?? "check the addresses, ports and files that changed in dr.yaml";
        var hint = $"{next}; then `systemctl reload dr-service`";
        host.Logger.ConfigurationRefused(_refusal.Message, hint);
        host.Services.GetRequiredService<AlertDispatcher>()
            .Found(
                new Alert(
                    Severity.Warning,
                    Codes.Work.ConfigurationRefused,
                    "",
                    $"cannot reload dr.yaml on {Environment.MachineName}, so the previous configuration stays in use, and the next start may fail: {_refusal.Message}",
                    hint
                )
            );
    }
}
