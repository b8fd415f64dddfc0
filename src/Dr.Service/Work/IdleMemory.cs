namespace Dr.Service.Work;

/// <summary>Returns memory to the system after the last job, because the service is mostly idle and shares its machine.</summary>
internal sealed class IdleMemory : IJobObserver
{
    private int _running;

    public void Started(JobItem item, DateTimeOffset at) => Interlocked.Increment(ref _running);

    public void Ended(JobOutcome outcome)
    {
        if (Interlocked.Decrement(ref _running) == 0)
        {
            // Otherwise the collector keeps the memory until it needs more. The pause is tens of milliseconds, and no job is running.
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }
    }
}
