using System.Text.Json;
using Dr.Infrastructure.FileSystem;
using Dr.Json;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>The next segment of a database's log, while it is filled. It has one range of bytes on one timeline.</summary>
internal sealed class OpenSegment : IDisposable
{
    // A long series of commits that are kept apart must not run ahead of the clock.
    private const int MaxDelayMilliseconds = 10;

    private const long FullSize = 16 << 20;
    private const int MaxInMemory = 32 << 10;

    private static readonly byte[] s_zeros = new byte[MaxInMemory];

    private readonly string _scratch;
    private readonly SegmentHeader _header;
    private readonly LogFacts _before;
    private readonly LogNotes _notes;
    private TimeRange? _inexact;

    /// <param name="header">As if it were empty.</param>
    /// <param name="scratch">A private folder for temporary files.</param>
    public OpenSegment(SegmentHeader header, LogFacts facts, string scratch)
    {
        _scratch = scratch;
        _header = header;
        _before = Facts = facts;
        _notes = new(facts.LastCommit, facts.LastEvents);
        _inexact = header.Inexact;
        Data = new ScratchStream(scratch, MaxInMemory);
        Position = header.From.Offset;
        Until = header.Until;
    }

    /// <summary>May end with a part of a record.</summary>
    public Stream Data { get; }

    /// <summary>The end of the last whole record.</summary>
    public long Position { get; private set; }

    /// <inheritdoc cref="SegmentHeader.Until"/>
    public DateTimeOffset Until { get; private set; }

    public LogFacts Facts { get; set; }

    /// <summary>A backup may be waiting for it.</summary>
    public bool IsUrgent { get; set; }

    public bool IsFull => Position - _header.From.Offset >= FullSize;

    /// <summary>Whether only time has passed, which the index can record.</summary>
    public bool IsIdle => Position == _header.From.Offset && Facts == _before && _inexact == _header.Inexact;

    public void Advance(long position) => Position = position;

    /// <summary>Discards what follows the last whole record, and fills the log with zeros up to a position.</summary>
    public void SkipTo(long position)
    {
        Data.SetLength(Data.Position = Position - _header.From.Offset);
        while (Position < position)
        {
            var count = (int)Math.Min(s_zeros.Length, position - Position);
            Data.Write(s_zeros, 0, count);
            Position += count;
        }
    }

    /// <summary>Records that every transaction up to that time is before <see cref="Position"/>.</summary>
    public void Confirm(DateTimeOffset time) => Until = time > Until ? CaptureEntry.Truncate(time) : Until;

    /// <summary>Records that a replay to these moments may have other transactions than the server had.</summary>
    public void MarkInexact(DateTimeOffset since, DateTimeOffset until) =>
        _inexact = until > since ? new TimeRange(since, until).Union(_inexact) : _inexact;

    /// <summary>Records a commit that ends at <see cref="Position"/>. Times never decrease.</summary>
    /// <param name="isApart">Whether it needs a millisecond of its own, so that all earlier commits can be restored without it.</param>
    /// <returns>The time that it has got.</returns>
    public DateTimeOffset AddCommit(DateTimeOffset time, bool isApart)
    {
        var own = Math.Max(time.AddTicks(-1).ToUnixTimeMilliseconds(), Until.ToUnixTimeMilliseconds()) + 1;
        var last = Facts.LastCommit?.Time.ToUnixTimeMilliseconds() ?? 0;
        var millisecond = Math.Max(own, isApart && last - own < MaxDelayMilliseconds ? last + 1 : last);
        if (millisecond == last && _notes.Ends.Count > 0)
        {
            _notes.Ends[^1] = Position;
        }
        else
        {
            _notes.Times.Add(millisecond);
            _notes.Ends.Add(Position);
            _notes.Counts.Add(Facts.Commits);
        }

        Facts = Facts with
        {
            Commits = Facts.Commits + 1,
            LastCommit = new(DateTimeOffset.FromUnixTimeMilliseconds(millisecond), new(Facts.Timeline, Position)),
        };
        return Facts.LastCommit.Time;
    }

    public void ChangeSettings(string fingerprint, TimeRange when)
    {
        var earlier = Facts.Settings?.Changed == _before.Settings?.Changed ? null : Facts.Settings?.Changed;
        Facts = Facts with { Settings = new(fingerprint, when.Union(earlier)) };
    }

    public void Add(LogEvent found)
    {
        _notes.Events.Add(found);
        Facts = Facts with { LastEvents = _header.Number };
    }

    /// <summary>Completes <see cref="Data"/>.</summary>
    /// <param name="fork">Null unless the next segment is on another timeline.</param>
    /// <returns>Its header without the link to its predecessor, and the next segment.</returns>
    public (SegmentHeader Header, OpenSegment Next) Close(LogBranch? fork)
    {
        var header = _header with
        {
            To = _header.From with { Offset = Position },
            Until = Until,
            Inexact = _inexact,
            Facts = JsonSerializer.SerializeToElement(Facts, DrJson.Line),
        };
        var next = new OpenSegment(
            SegmentWriter.After(header) with
            {
                From = header.To with { Offset = fork?.Start ?? Position },
            },
            Facts,
            _scratch
        );
        if (fork is null)
        {
            Data.Position = Position - _header.From.Offset;
            Data.CopyTo(next.Data);
        }
        else
        {
            next.Facts = Facts with { Branches = [.. Facts.Branches, fork], LastRecord = null };
        }

        SkipTo(Position);
        if (Data.Length + _notes.Events.Count > 0)
        {
            JsonSerializer.Serialize(Data, _notes, DrJson.Line);
        }

        return (header, next);
    }

    public void Dispose() => Data.Dispose();
}
