using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>A session of dr-node with the WAL of one primary, and an ordinary connection that holds a temporary slot.</summary>
internal sealed class WalSession(WalServer server, TimeProvider clock) : IAsyncDisposable
{
    private const string Slot = "'dr_wal_' || pg_backend_pid()";

    // The timeout ends the slot if dr-node itself is suspended. Two slots stay free, for a backup and for a new replica.
    private const string Setup = $"""
        SELECT (SELECT setting FROM pg_settings WHERE name = 'wal_writer_delay'),
          (SELECT set_config(name, '2min', false) FROM pg_settings WHERE name = 'idle_session_timeout'),
          CASE WHEN (SELECT count(*) FROM pg_replication_slots) + 2 < current_setting('max_replication_slots')::int
            THEN (pg_create_physical_replication_slot({Slot}, true, true)).lsn END
        """;

    private const string Positions = $"""
        SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::int8, pg_current_wal_insert_lsn() - '0/0', pg_current_wal_flush_lsn() - '0/0',
          ({SettingsWatch.Query})
        """;

    private readonly NodeSession _node = server.Server.Process.StartSession(
        new()
        {
            IsLongLived = true,
            ReplyTimeout = TimeSpan.FromSeconds(25),
            Ending = TimeSpan.FromSeconds(3),
        }
    );
    private long? _held;
    private long _flushed;
    private WalProgress? _progress;

    /// <summary>The node's reply to the last query.</summary>
    public ServerAnswer Answer { get; private set; } = new(WalState.Running, null);

    /// <summary>When that query was sent.</summary>
    public DateTimeOffset AskedAt { get; private set; }

    /// <summary>Within this time, the server writes a commit that it has acknowledged without waiting for the disk.</summary>
    public TimeSpan WriteDelay { get; private set; }

    /// <exception cref="DrException">The node or the server does not answer.</exception>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        var wal = server.Server.Parts["pg_wal"];
        var space = new ReserveSpace(server.Server.Process.Key, wal.Seen, Needed: 0)
        {
            IsNodeDisk = wal.Volume.Path is not null,
        };
        await _node.RequestAsync(
            new OpenWal(
                space,
                $"{server.Server.Data.Seen}/postmaster.pid",
                server.Timeline,
                server.Layout.SegmentSize,
                Client(server.Variables)
            ),
            cancellationToken
        );
        var row = (await QueryAsync(Setup, cancellationToken) ?? throw Lost()).Split('|');
        WriteDelay = TimeSpan.FromMilliseconds(3 * long.Parse(row[0], null)) + TimeSpan.FromSeconds(2);
        _held = row[2].Length == 0 ? null : WalHistory.PositionOf(row[2]);
    }

    /// <summary>Lets the server remove the WAL before a position.</summary>
    public async Task ReleaseAsync(long position, CancellationToken cancellationToken)
    {
        if (position / server.Layout.SegmentSize > _held / server.Layout.SegmentSize && position <= _flushed)
        {
            await QueryAsync(
                $"SELECT pg_replication_slot_advance({Slot}, '{position >> 32:X}/{(uint)position:X}')",
                cancellationToken
            );
            _held = position;
        }
    }

    /// <param name="read">The end of what Dr has read; null if it has not started.</param>
    /// <returns>Null if the connection has ended.</returns>
    public async Task<WalPoll?> PollAsync(long? read, CancellationToken cancellationToken)
    {
        _progress = _flushed == 0 ? null : new(_held, read ?? _flushed, _flushed);
        if (await QueryAsync(Positions, cancellationToken) is not { } row)
        {
            return null;
        }

        var fields = row.Split('|');
        var numbers = Array.ConvertAll(fields[..^1], text => long.Parse(text, null));
        _flushed = numbers[2];
        return new(
            AskedAt,
            clock.GetUtcNow(),
            DateTimeOffset.UnixEpoch.AddTicks(numbers[0] * TimeSpan.TicksPerMicrosecond),
            server.Layout.BeforeHeader(numbers[1]),
            _flushed
        )
        {
            Settings = fields[^1],
        };
    }

    /// <param name="query">It has one row.</param>
    /// <returns>Null if the connection has ended.</returns>
    public async Task<string?> QueryAsync(string query, CancellationToken cancellationToken)
    {
        AskedAt = clock.GetUtcNow();
        Answer = await _node.RequestAsync(new QueryServer($"{query};\n", _progress), cancellationToken);
        return Answer.Output;
    }

    /// <summary>Uses a short connection, because an open one would block <c>DROP DATABASE</c>.</summary>
    /// <returns>Null if it has failed.</returns>
    public async Task<string?> QueryAsync(string database, string query, CancellationToken cancellationToken)
    {
        var name = SshCommandLine.Quote(database).Replace("\n", "'\"$newline\"'", StringComparison.Ordinal);
        var client = Client(
            $"{server.Variables} PGDATABASE={name}\nSET statement_timeout = '10s'; SET lock_timeout = '1s'; {query};"
        );
        return (await _node.RequestAsync(new QueryOnce(client), cancellationToken)).Output;
    }

    /// <summary>Reads from a position up to a limit, the end of its segment, or the last page that fits.</summary>
    /// <returns>The number of bytes; 0 if the segment is gone.</returns>
    public async Task<int> ReadAsync(long position, long limit, byte[] buffer, CancellationToken cancellationToken)
    {
        var segmentEnd = server.Layout.SegmentEnd(position);
        var end = Math.Min(Math.Min(limit, segmentEnd), position - (position % server.Layout.PageSize) + buffer.Length);
        using var output = new MemoryStream(buffer);
        await _node.RequestAsync(
            new ReadWal(server.History.TimelineBefore(segmentEnd), position, (int)(end - position)),
            output,
            cancellationToken
        );
        return (int)output.Position;
    }

    public SourceUnavailableException Lost() =>
        new(
            Answer.State == WalState.Released
                ? "Dr has released its WAL to protect its disk"
                : "its server has ended Dr's connection",
            "read the log of its pod"
        );

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private RunProgram Client(string input) =>
        server.Server.Process.Enter(server.Psql) with
        {
            Input = Encoding.UTF8.GetBytes($"{input}\n"),
        };
}

/// <summary>A primary, and how to log in to it. It is not a record, because a record would print the password.</summary>
internal sealed class WalServer(DatabaseServer server, WalLayout layout, WalHistory history)
{
    public DatabaseServer Server => server;

    public WalLayout Layout => layout;

    public WalHistory History => history;

    public long Timeline => history.Timeline;

    public string Claim => server.Data.Volume.Name;

    /// <summary>By its own clock.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The script that starts a client.</summary>
    public required string Psql { get; init; }

    /// <inheritdoc cref="ServerProcess.Variables"/>
    public required string Variables { get; init; }
}

/// <param name="AskedAt">By Dr's clock. Each commit before this time ends at or before <paramref name="Inserted"/>.</param>
/// <param name="Flushed">The WAL is in its files up to here.</param>
internal sealed record WalPoll(
    DateTimeOffset AskedAt,
    DateTimeOffset AnsweredAt,
    DateTimeOffset ServerTime,
    long Inserted,
    long Flushed
)
{
    /// <inheritdoc cref="SettingsWatch.Query"/>
    public string Settings { get; init; } = "";
}
