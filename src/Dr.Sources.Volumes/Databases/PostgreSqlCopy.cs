using Dr.Errors;
using Dr.Sources.Volumes.Editing;

namespace Dr.Sources.Volumes.Databases;

/// <summary>
/// A base backup by PostgreSQL's low-level API: restic reads the data files in backup mode, and then the WAL of that time. The backup
/// mode and the replication slot that keeps the WAL both end with the session.
/// </summary>
internal sealed class PostgreSqlCopy(PostgreSqlLogin login, SessionHost node, NodeSession session) : IServerCopy
{
    private const string Label = "backup_label";
    private const string Control = "pg_control";
    private const string Slot = "'dr_' || pg_backend_pid()";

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
        var (process, wal) = (login.Server.Process, login.Server.Parts["pg_wal"]);
        var session = await NodeSession.StartAsync(
            node,
            new SessionDisk(process.Id, wal.Seen, Needed: 0) { IsNodeDisk = wal.Volume.Path is not null },
            process.Enter(PostgreSqlLogin.Psql).Arguments,
            cancellationToken
        );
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

    /// <summary>Ends the backup mode, after restic has read the data files.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        // A replica is consistent at the position in this file, so it must be read after the data files and before the end.
        string control,
            again = await ReadControlAsync(cancellationToken);
        do
        {
            (control, again) = (again, await ReadControlAsync(cancellationToken));
        } while (control != again);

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
    /// <param name="others">Stopped copies, the primaries last.</param>
    public async Task AlignAsync(IEnumerable<PostgreSqlCopy> others, CancellationToken cancellationToken)
    {
        if (
            !IsReplica
            || others.Where(other => !other.IsReplica && other.Server.Family == Server.Family).ToList()
                is not [var primary]
        )
        {
            return;
        }

        var (own, end) = (_stopped!.Value, primary._stopped!.Value.Wal.SegmentEnd);
        var poll = new Poll(node.Clock, s_replication, s_interval);
        if (
            await poll.UntilAsync(
                () => PositionAsync("receive", cancellationToken),
                received => !(received < end),
                cancellationToken
            ) < end
        )
        {
            return;
        }

        _stopped = own with { Wal = own.Wal with { End = Math.Max(own.Wal.End, end) } };
    }

    public async Task FinishAsync(
        IReadOnlyDictionary<string, SnapshotEditor> editors,
        CancellationToken cancellationToken
    )
    {
        var (range, label, control) = _stopped!.Value;
        if (
            (await QueryAsync("SELECT 'pg_tblspc/' || pg_ls_dir('pg_tblspc')", cancellationToken))
                .Except(Server.Parts.Keys)
                .Any()
        )
        {
            throw new SourceUnavailableException(
                "a tablespace was created during the backup, or cannot be read",
                "run the backup again"
            );
        }

        var names = range.Select(await QueryAsync("SELECT name FROM pg_ls_waldir()", cancellationToken));
        var part = await node.StoreAsync(session, names, cancellationToken);

        // If the slot was invalidated, a segment may have been recycled while it was read.
        var slots = await QueryAsync(
            $"SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary UNION ALL SELECT '' FROM pg_replication_slots WHERE slot_name = {Slot} AND restart_lsn IS NOT NULL AND to_jsonb(pg_replication_slots) ->> 'wal_status' IS DISTINCT FROM 'lost'",
            cancellationToken
        );
        var stored = await editors[Wal.Volume.Name].OpenAsync(part, cancellationToken);
        if (!slots.Contains("") || !names.TrueForAll(stored.Has))
        {
            throw WalRange.Removed();
        }

        var wal = await editors[Wal.Volume.Name].OpenAsync(Wal.Path, cancellationToken);
        var archived = await wal.OpenAsync("archive_status", cancellationToken);
        await wal.MergeAsync(stored, cancellationToken);
        foreach (var name in names)
        {
            // The source archives these. A restored server that did so again could fail on the existing files for ever.
            await archived.WriteAsync($"{name}.done", [], stored, name, cancellationToken);
        }

        var data = await editors[Server.Data.Volume.Name].OpenAsync(Server.Data.Path, cancellationToken);
        var global = await data.OpenAsync("global", cancellationToken);
        await data.WriteAsync(Label, label, stored, names[0], cancellationToken);
        await global.WriteAsync(Control, control, stored, names[0], cancellationToken);
        await KeepSlotsAsync(await data.OpenAsync("pg_replslot", cancellationToken), slots, cancellationToken);
    }

    public ValueTask DisposeAsync() => session.DisposeAsync();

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
        await session.SendAsync(login.Variables, cancellationToken);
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
        (_start, _segmentSize, IsReplica) = (Number(row[0]), Number(row[1]), row[2] == "t");
    }

    private async Task<string> ReadControlAsync(CancellationToken cancellationToken) =>
        (await RowAsync($"SELECT encode(pg_read_binary_file('global/{Control}'), 'hex')", cancellationToken))[0];

    private async Task<long> PositionAsync(string kind, CancellationToken cancellationToken) =>
        Number((await RowAsync($"SELECT coalesce(pg_last_wal_{kind}_lsn() - '0/0', 0)", cancellationToken))[0]);

    private async Task<string[]> RowAsync(string query, CancellationToken cancellationToken) =>
        (await QueryAsync(query, cancellationToken))[0].Split('|');

    private Task<List<string>> QueryAsync(string query, CancellationToken cancellationToken) =>
        session.RequestAsync($"{query};\n\\echo {NodeSession.End}", cancellationToken);
}
