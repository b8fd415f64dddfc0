using Dr.Errors;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>
/// A base backup by PostgreSQL's low-level API: restic reads the data files in backup mode, and then the WAL of that time. The backup
/// mode and the replication slot that keeps the WAL both end with the session.
/// </summary>
internal sealed class PostgreSqlCopy(PostgreSqlLogin login, SessionHost node, CopySession session) : IServerCopy
{
    private const string Label = "backup_label";
    private const string Control = PostgreSqlEngine.Control;
    private const string Slot = "'dr_' || pg_backend_pid()";

    private const string PermanentSlotsQuery = """
        SELECT slot_name
        FROM pg_replication_slots
        WHERE slot_type = 'physical' AND NOT temporary
        """;

    // The column wal_status came with PostgreSQL 13.
    private const string OwnSlotQuery = $"""
        SELECT slot_name
        FROM pg_replication_slots
        WHERE slot_name = {Slot}
          AND restart_lsn IS NOT NULL
          AND to_jsonb(pg_replication_slots) ->> 'wal_status' IS DISTINCT FROM 'lost'
        """;

    // What pg_basebackup leaves out. The server creates or ignores these when it starts.
    private static readonly string[] s_transient =
    [
        "postmaster.pid",
        "postmaster.opts",
        "tablespace_map",
        "pg_dynshmem/*",
        "pg_notify/*",
        "pg_serial/*",
        "pg_snapshots/*",
        "pg_stat_tmp/*",
        "pg_subtrans/*",
    ];

    private static readonly TimeSpan s_replication = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private long _start;
    private long _segmentSize;
    private (WalRange Wal, byte[] Label, byte[] Control)? _stopped;

    public DatabaseServer Server => login.Server;

    public bool IsReplica { get; private set; }

    public IEnumerable<(string Volume, string Pattern)> Excluded =>
        [
            .. s_transient.Select(Server.Data.Matching),
            .. Server
                .Parts.Values.Where(place => place == Server.Data || place.Volume != Server.Data.Volume)
                .SelectMany(place => new[] { place.Matching("**/pgsql_tmp*"), place.Matching("**/pg_internal.init*") }),
            Wal.Matching("[0-9A-F]???????????????????????*"),
            Wal.Matching("xlogtemp.*"),
            Wal.Matching("archive_status/*"),
        ];

    private VolumePlace Wal => Server.Parts["pg_wal"];

    public static async Task<PostgreSqlCopy> StartAsync(
        PostgreSqlLogin login,
        SessionHost node,
        CancellationToken cancellationToken
    )
    {
        var process = login.Server.Process;
        var wal = login.Server.Parts["pg_wal"];

        // The slot keeps WAL, so the session ends if that fills the disk.
        var space = new ReserveSpace(process.Key, wal.Seen, Needed: 0) { IsNodeDisk = wal.Volume.Path is not null };
        var session = await CopySession.StartAsync(node, space, process.Enter(PostgreSqlLogin.Psql), cancellationToken);
        try
        {
            var copy = new PostgreSqlCopy(login, node, session);
            await copy.BeginAsync(cancellationToken);
            return copy;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends the backup mode, which fixes the end of its WAL.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        // A replica is consistent at the position in this file, so it must be read after the data files and before the end.
        var control = await ReadStableControlAsync(cancellationToken);
        var stop = login.MajorVersion >= 15 ? "pg_backup_stop(false)" : "pg_stop_backup(false, false)";
        var row = await RowAsync(
            $"SELECT lsn - '0/0', encode(convert_to(labelfile, 'UTF8'), 'hex') FROM {stop}",
            cancellationToken
        );
        var end = Math.Max(Number(row[0]), IsReplica ? await PositionAsync("replay", cancellationToken) : 0);
        _stopped = (new(_start, end, _segmentSize), Convert.FromHexString(row[1]), Convert.FromHexString(control));
    }

    /// <summary>
    /// Extends a replica's WAL to the end of its primary's. Restored from different positions, one would need WAL that the other
    /// lacks, and they would not replicate. A replica that lags keeps its own end.
    /// </summary>
    public async Task AlignAsync(IReadOnlyList<IServerCopy> group, CancellationToken cancellationToken)
    {
        var primaries = group
            .OfType<PostgreSqlCopy>()
            .Where(other => !other.IsReplica && other.Server.Family == Server.Family);
        if (!IsReplica || Server.Family is null || primaries.ToList() is not [var primary])
        {
            return;
        }

        var end = primary._stopped!.Value.Wal.SegmentEnd;
        var poll = new Poll(node.Clock, s_replication, s_interval);
        if (
            await poll.UntilAsync(
                async () => await PositionAsync("receive", cancellationToken) >= end,
                cancellationToken
            )
        )
        {
            var own = _stopped!.Value;
            _stopped = own with { Wal = own.Wal with { End = Math.Max(own.Wal.End, end) } };
        }
    }

    public async Task FinishAsync(
        IReadOnlyDictionary<string, SnapshotEditor> editors,
        CancellationToken cancellationToken
    )
    {
        var (range, label, control) = _stopped!.Value;
        await RequireKnownTablespacesAsync(cancellationToken);
        var names = range.Select(await QueryAsync("SELECT name FROM pg_ls_waldir()", cancellationToken));
        var stored = await StoreWalAsync(names, editors[Wal.Volume.Name], cancellationToken);

        var data = await editors[Server.Data.Volume.Name].OpenAsync(Server.Data.Path, cancellationToken);
        var global = await data.OpenAsync("global", cancellationToken);
        await data.WriteAsync(Label, label, stored, names[0], cancellationToken);
        await global.WriteAsync(Control, control, stored, names[0], cancellationToken);
        var slots = await QueryAsync(PermanentSlotsQuery, cancellationToken);
        await KeepSlotsAsync(await data.OpenAsync("pg_replslot", cancellationToken), slots, cancellationToken);
    }

    public ValueTask DisposeAsync() => session.DisposeAsync();

    private async Task RequireKnownTablespacesAsync(CancellationToken cancellationToken)
    {
        var tablespaces = await QueryAsync("SELECT 'pg_tblspc/' || pg_ls_dir('pg_tblspc')", cancellationToken);
        if (tablespaces.Except(Server.Parts.Keys).Any())
        {
            throw new SourceUnavailableException(
                "a tablespace was created during the backup, or cannot be read",
                "run the backup again"
            );
        }
    }

    /// <summary>Adds files of <c>pg_wal</c> to the snapshot of its volume.</summary>
    /// <returns>Those files.</returns>
    private async Task<SnapshotDirectory> StoreWalAsync(
        List<string> names,
        SnapshotEditor editor,
        CancellationToken cancellationToken
    )
    {
        var stored = await editor.OpenAsync(await session.StoreAsync(names, cancellationToken), cancellationToken);

        // If the slot was invalidated, a segment may have been recycled while it was read.
        if (await QueryAsync(OwnSlotQuery, cancellationToken) is [] || !names.TrueForAll(stored.Has))
        {
            throw WalRange.Removed();
        }

        var wal = await editor.OpenAsync(Wal.Path, cancellationToken);
        var archived = await wal.OpenAsync("archive_status", cancellationToken);
        await wal.MergeAsync(stored, cancellationToken);
        foreach (var name in names)
        {
            // The source archives these. A restored server that did so again could fail on the existing files for ever.
            await archived.WriteAsync($"{name}.done", [], stored, name, cancellationToken);
        }

        return stored;
    }

    // A replica that names a physical slot cannot connect without it. A logical slot would need WAL from before the backup.
    private static async Task KeepSlotsAsync(
        SnapshotDirectory slots,
        List<string> physical,
        CancellationToken cancellationToken
    )
    {
        foreach (var name in slots.Keys)
        {
            if (!physical.Contains(name) || !(await slots.OpenAsync(name, cancellationToken)).Has("state"))
            {
                await slots.RemoveKeyAsync(name, cancellationToken);
            }
        }
    }

    private static long Number(string text) => long.Parse(text, provider: null);

    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        await session.WriteLineAsync(login.Variables, cancellationToken);
        await QueryAsync(
            "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')",
            cancellationToken
        );
        await QueryAsync($"SELECT pg_create_physical_replication_slot({Slot}, true, true)", cancellationToken);
        var start = login.MajorVersion >= 15 ? "pg_backup_start('dr', true)" : "pg_start_backup('dr', true, false)";
        var row = await RowAsync(
            $"SELECT {start} - '0/0', pg_size_bytes(current_setting('wal_segment_size')), pg_is_in_recovery()",
            cancellationToken
        );
        _start = Number(row[0]);
        _segmentSize = Number(row[1]);
        IsReplica = row[2] == "t";
    }

    // The server may write the file while it is read.
    private async Task<string> ReadStableControlAsync(CancellationToken cancellationToken)
    {
        var last = await ReadControlAsync(cancellationToken);
        while (true)
        {
            var again = await ReadControlAsync(cancellationToken);
            if (again == last)
            {
                return last;
            }

            last = again;
        }
    }

    private async Task<string> ReadControlAsync(CancellationToken cancellationToken) =>
        (await RowAsync($"SELECT encode(pg_read_binary_file('global/{Control}'), 'hex')", cancellationToken))[0];

    private async Task<long> PositionAsync(string kind, CancellationToken cancellationToken) =>
        Number((await RowAsync($"SELECT coalesce(pg_last_wal_{kind}_lsn() - '0/0', 0)", cancellationToken))[0]);

    private async Task<string[]> RowAsync(string query, CancellationToken cancellationToken) =>
        (await QueryAsync(query, cancellationToken))[0].Split('|');

    private Task<List<string>> QueryAsync(string query, CancellationToken cancellationToken) =>
        session.ExchangeAsync($"{query};\n\\echo {NodeSession.EndOfAnswer}", cancellationToken);
}
