using Dr.Runs;

namespace Dr.Service.Work;

/// <summary>Receives the events of every job in this process. It must neither block nor throw.</summary>
internal interface IJobObserver
{
    void Started(JobItem item, DateTimeOffset at) { }

    /// <summary>A step reported progress. Steps may run concurrently.</summary>
    void Progressed(JobItem item, RunEvent step) { }

    void Ended(JobOutcome outcome);
}
