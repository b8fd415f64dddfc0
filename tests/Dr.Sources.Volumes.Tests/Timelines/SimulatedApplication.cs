using System.Text.Json;
using Dr.Findings;
using Dr.Json;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Tests.Timelines;

/// <summary>An application with the claims <c>db</c> and <c>files</c>, and what happens to it. Its events depend only on its own seed.</summary>
internal sealed class SimulatedApplication(string name, int seed, bool hasFaults)
{
    private static readonly DatabaseMember s_member = new("1", MemberRole.Primary) { Timeline = 1 };

    private readonly Random _random = new(seed);
    private readonly Dictionary<string, string> _uids = new() { ["db"] = $"{name}-db", ["files"] = $"{name}-files" };
    private readonly Dictionary<string, VolumeSnapshot> _last = [];
    private int _serial;
    private long _offset;
    private int _failingDays;
    private int _damagedDays;
    private int _lostPackDays;
    private string? _restoredFrom;
    private SegmentHeader? _segment;

    public string Name => name;

    public string Database => $"{name}/db:/";

    public bool Exists => _uids.Count > 0;

    public bool HasDamagedDatabase => _damagedDays > 0;

    public bool HasLostPack => _lostPackDays > 0;

    /// <summary>Whether the primary store loses its newest snapshot of <c>files</c> today.</summary>
    public bool LosesSnapshot { get; private set; }

    public bool HasManualBackup { get; private set; }

    /// <summary>The test's own record: the last snapshot of each claim that has ended, and when that was.</summary>
    public List<(VolumeSnapshot Snapshot, DateTimeOffset At)> Ended { get; } = [];

    public string Stream => LogFacts.StreamOf($"{name}/db", "", s_member);

    public void BeginDay(DateTimeOffset now)
    {
        var fault = _random.Next(400);
        var days = _random.Next(1, 25);
        HasManualBackup = _random.Next(40) == 0;
        _failingDays--;
        _damagedDays--;
        _lostPackDays--;
        LosesSnapshot = hasFaults && fault == 0;
        switch (hasFaults ? fault : -1)
        {
            case 1 or 2:
                _failingDays = days;
                break;
            case 3:
                _damagedDays = days;
                break;
            case 4:
                _lostPackDays = days;
                break;
            case 5 or 6:
                End(now, "files");
                break;
            case 7:
                End(now, "db", "files");
                break;
            case 8 or 9:
                End(now, "files");
                Install("files");
                break;
            case >= 10 and < 18:
                _segment = null;
                break;
            case >= 18 and < 30:
                Install([.. "db files".Split(' ').Except(_uids.Keys)]);
                break;
        }
    }

    /// <summary>A new cluster has it installed, without its data.</summary>
    public void Reinstall(DateTimeOffset now)
    {
        string[] claims = [.. _uids.Keys];
        End(now, claims);
        Install(claims);
    }

    public void RestoreFrom(string cluster) => _restoredFrom = cluster;

    public List<CapturedVolume> Capture(DateTimeOffset now)
    {
        var volumes = new List<CapturedVolume>();
        foreach (var (claim, uid) in _uids)
        {
            var fails = _failingDays > 0 && claim == "files";
            var snapshot = fails ? Stale(claim) : _last[claim] = Fresh(claim, uid, now);
            Finding[] findings = fails
                ? [new(Severity.Warning, Codes.Volumes.NotCaptured, $"{name}/{claim}", "down")]
                : [];
            volumes.Add(new($"{name}/{claim}", uid, snapshot, findings));
        }
        return volumes;
    }

    /// <summary>Starts a chain unless one is open. The capture that follows is its first backup.</summary>
    public SegmentHeader? Follow(DateTimeOffset now, DateTimeOffset coveredFrom)
    {
        if (!_uids.ContainsKey("db"))
        {
            return null;
        }
        var facts = new LogFacts(now, 16, [new(1, _offset, $"{name}/db")]);
        var start = _segment?.To ?? new("1", _offset);
        _offset += 100;
        return _segment = new()
        {
            Cluster = SimulatedStore.Cluster,
            Source = Stream,
            Subject = Database,
            Chain = _segment?.Chain ?? SimulatedStore.IdAt(now),
            Number = (_segment?.Number ?? 0) + 1,
            From = start,
            To = new("1", _offset),
            Since = _segment?.Until ?? now,
            Until = now,
            WrittenAt = now,
            CoveredFrom = _segment?.CoveredFrom ?? coveredFrom,
            Facts = _segment?.Facts ?? JsonSerializer.SerializeToElement(facts, DrJson.Line),
            By = new("", "", 0, 0),
            KeepSeconds = 7 * 86_400,
        };
    }

    private VolumeSnapshot? Stale(string claim) =>
        _last.TryGetValue(claim, out var last) ? last with { IsStale = true } : null;

    private VolumeSnapshot Fresh(string claim, string uid, DateTimeOffset now) =>
        new()
        {
            Name = $"{name}/{claim}",
            Volume = uid,
            Uid = uid,
            Node = "a",
            IsPinned = true,
            Path = "/",
            SnapshotPath = "/",
            Snapshot = $"{name}-{++_serial}",
            Repository = name,
            CapturedAt = now,
            Files = 1,
            Bytes = 1,
            AddedBytes = 1,
            RestoredFrom = _restoredFrom,
            Databases =
                claim == "db"
                    ? [new("PostgreSQL", "", Consistency.Database) { Member = s_member with { LogEnd = _offset } }]
                    : null,
        };

    private void Install(params string[] claims) =>
        Array.ForEach(claims, claim => _uids[claim] = $"{name}-{claim}-{++_serial}");

    private void End(DateTimeOffset now, params string[] claims)
    {
        foreach (var claim in claims)
        {
            _uids.Remove(claim);
            _segment = claim == "db" ? null : _segment;
            if (_last.Remove(claim, out var snapshot))
            {
                Ended.Add((snapshot, now));
            }
        }
    }
}
