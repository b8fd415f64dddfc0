using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;

namespace Dr.Service.Tests.Alerts;

/// <summary>Records the notices that it receives, and can simulate failures.</summary>
internal sealed class RecordingChannel(string name) : IAlertChannel, IHeartbeat
{
    public string Name => name;

    public Severity From { get; init; } = Severity.Warning;

    public TimeSpan Repeat { get; init; } = TimeSpan.FromDays(7);

    public bool IsBroken { get; set; }

    /// <summary>Passes the health check, but rejects every message.</summary>
    public bool IsRevoked { get; set; }

    /// <summary>Accepts a message, but never acknowledges it.</summary>
    public bool IsSilent { get; set; }

    public int Beats { get; private set; }

    public List<Notice> Notices { get; } = [];

    /// <summary>One word per event: <c>+work.backup-failed</c> when it fired, <c>-work.backup-failed</c> when it was resolved.</summary>
    public IEnumerable<string> Received => Notices.Select(notice => (notice.IsOver ? "-" : "+") + notice.Alert.Code);

    public async Task SendAsync(IReadOnlyList<Notice> notices, CancellationToken cancellationToken)
    {
        await ReachAsync(cancellationToken);
        if (IsRevoked)
        {
            throw new DrException(ErrorCode.Failed, "it answered 404", "make a new address");
        }

        if (IsSilent)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        }

        Notices.AddRange(notices);
    }

    public async Task BeatAsync(CancellationToken cancellationToken)
    {
        await ReachAsync(cancellationToken);
        Beats++;
    }

    public Task<string> ReachAsync(CancellationToken cancellationToken) =>
        IsBroken
            ? Task.FromException<string>(new DrException(ErrorCode.Failed, "the line is cut", "mend it"))
            : Task.FromResult("works");
}
