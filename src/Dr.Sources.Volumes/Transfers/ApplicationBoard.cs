using System.Collections.Concurrent;
using Dr.Infrastructure.Wording;
using Dr.Recovery.Running;

namespace Dr.Sources.Volumes.Transfers;

/// <summary>Which applications of a rebuild serve, and what is left for the others. Safe for concurrent use.</summary>
internal sealed class ApplicationBoard(VolumeTransfers transfers, TimeProvider clock)
{
    public const string Starting = "starting";
    public const string Serving = "serving";
    public const string NotServing = "NOT serving";
    public const string NotChecked = "not checked";
    public const string Failed = "NOT restored";

    private const int MaxNamed = 6;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, string> _states = new();
    private readonly Lock _lock = new();
    private long? _reportedAt;

    /// <summary>Whether an application still waits for its files.</summary>
    public bool IsTransferring => Unfinished.Any();

    private IEnumerable<IGrouping<string, VolumeTransfer>> Unfinished =>
        transfers
            .All.GroupBy(transfer => transfer.Snapshot.Application())
            .Where(application => !_states.ContainsKey(application.Key));

    /// <param name="state">One of the constants.</param>
    public void Set(string application, string state) => _states[application] = state;

    /// <summary>Until it is disposed, this step may be the one that prints the summary.</summary>
    public ITimer Follow(StepContext context) =>
        clock.CreateTimer(_ => ReportIfDue(context), null, TimeSpan.Zero, s_interval / 6);

    public string Describe()
    {
        var rate = transfers.MeasureRate();
        var waiting = new List<string>();
        var ahead = 0L;
        foreach (var application in Unfinished)
        {
            var left = application.Sum(transfer => transfer.Snapshot.Bytes - transfer.Done);
            ahead += left;
            var time = ahead / rate is > 0 and < int.MaxValue and var seconds
                ? $", about {HumanText.Age(TimeSpan.FromSeconds(seconds))}"
                : "";
            waiting.Add(
                left == 0
                    ? $"{application.Key} (being verified)"
                    : $"{application.Key} ({HumanText.Size(left)} left{time})"
            );
        }

        var byState = _states.ToLookup(pair => pair.Value, pair => pair.Key);
        var groups = new[] { Serving, Starting, NotChecked, NotServing, Failed }
            .Select(state => (State: state, Names: byState[state].Order(StringComparer.Ordinal).ToList()))
            .Append((State: "waiting for data", Names: waiting));
        return string.Join(
            "; ",
            groups.Where(group => group.Names.Count > 0).Select(group => $"{group.State}: {Shorten(group.Names)}")
        );
    }

    private static string Shorten(List<string> names) =>
        string.Join(
            ", ",
            names.Count <= MaxNamed + 2
                ? names
                : [.. names[..MaxNamed], $"{names.Count - MaxNamed - 1} more", names[^1]]
        );

    private void ReportIfDue(StepContext context)
    {
        lock (_lock)
        {
            if (_reportedAt is not { } last || clock.GetElapsedTime(last) >= s_interval)
            {
                _reportedAt = clock.GetTimestamp();
                context.Report(Describe());
            }
        }
    }
}
