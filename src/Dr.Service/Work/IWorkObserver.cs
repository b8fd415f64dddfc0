using Dr.Runs;

namespace Dr.Service.Work;

/// <summary>Receives the events of every job in this process. It must neither block nor throw.</summary>
internal interface IWorkObserver
{
    void Started(WorkItem item, DateTimeOffset at) { }

    /// <summary>A step reported progress. Steps may run concurrently.</summary>
    void Progressed(WorkItem item, RunEvent step) { }

    void Ended(WorkOutcome outcome);
}
