using Dr.Errors;
using Dr.Service.Queues;
using Dr.Service.Scheduling;
using Dr.Service.Work;

namespace Dr.Service.Execution;

/// <summary>Runs a job when this process has a free slot. Jobs that were due before a pause wait until it ends.</summary>
internal sealed class JobConsumer(JobRun run, JobSlots places, Pauses pauses) : IJobConsumer
{
    // Another instance may have a free slot. Returning jobs at once would drain the queue and leave the other instances idle.
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(1);

    /// <exception cref="LeaseHeldException">No slot was free for a minute, or another run is doing the job.</exception>
    /// <exception cref="DrException">Its cluster is paused (<see cref="ErrorCode.Cancelled"/>), or it failed.</exception>
    public async Task RunAsync(JobItem item, CancellationToken cancellationToken)
    {
        var place = places.Of(item);
        if (!await place.WaitAsync(s_timeout, cancellationToken))
        {
            throw new LeaseHeldException($"no job slot is free for the {item}", "wait for other jobs to finish");
        }

        try
        {
            await RunUnlessPausedAsync(item, cancellationToken);
        }
        finally
        {
            place.Release();
        }
    }

    private async Task RunUnlessPausedAsync(JobItem item, CancellationToken cancellationToken)
    {
        // A pause withdraws jobs from the shared queue but not from the fallback queues. Jobs requested after the pause still run.
        if (await FindPauseAsync(item.Cluster, cancellationToken) is { } pause && item.DueAt < pause.Since)
        {
            throw Paused($"the {item} was due before its cluster was paused");
        }

        try
        {
            await run.RunAsync(item, cancellationToken);
        }
        catch (Exception exception)
            when (exception is not LeaseHeldException && !cancellationToken.IsCancellationRequested)
        {
            if (await FindPauseAsync(item.Cluster, cancellationToken) is not null)
            {
                throw Paused($"the {item} failed while its cluster is paused: {exception.Message}", exception);
            }

            throw;
        }
    }

    private async Task<JobPause?> FindPauseAsync(ClusterName cluster, CancellationToken cancellationToken)
    {
        try
        {
            return await pauses.FindAsync(cluster, cancellationToken);
        }
        catch (DrException)
        {
            // An unreadable schedule must not block all attempts.
            return null;
        }
    }

    private static DrException Paused(string text, Exception? reason = null) =>
        new(ErrorCode.Cancelled, text, "resume the cluster; due jobs then start again", reason);
}
