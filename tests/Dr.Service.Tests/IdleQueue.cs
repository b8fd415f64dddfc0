using Dr.Service.Queues;
using Hangfire;

namespace Dr.Service.Tests;

/// <summary>A queue that no server reads.</summary>
internal static class IdleQueue
{
    private static readonly JobStorage s_storage = QueueServices.InMemory();

    public static JobQueue Create() => new(new BackgroundJobClient(s_storage), s_storage, TimeProvider.System);
}
