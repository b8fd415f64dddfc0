using System.Net;
using Dr.Service.Logging;
using Microsoft.Extensions.Logging;

namespace Dr.Service.WebServer;

/// <summary>Logs up to ten refused requests a second, and the count of the rest.</summary>
internal sealed class RefusalLog(TimeProvider clock, ILogger<RefusalLog> log)
{
    // After 10,000 lines in half a minute systemd drops a service's log, including lines about failed jobs.
    private const int MaxLines = 10;
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);
    private readonly Lock _counting = new();
    private DateTimeOffset _since;
    private int _count;

    public void Add(string method, string path, IPAddress? address, Refusal refusal)
    {
        lock (_counting)
        {
            var now = clock.GetUtcNow();
            if ((now - _since).Duration() >= s_second)
            {
                if (_count > MaxLines)
                {
                    log.RequestsRefused(_count - MaxLines);
                }

                (_since, _count) = (now, 0);
            }

            if (++_count <= MaxLines)
            {
                log.RequestRefused(method, path, address, refusal.Status, refusal.Reason);
            }
        }
    }
}
