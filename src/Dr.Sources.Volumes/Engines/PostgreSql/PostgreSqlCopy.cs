using Dr.Errors;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>
/// A base backup by PostgreSQL's low-level API: restic reads the data files in backup mode, and then the WAL up to the moment of
/// the namespace. The backup mode and the replication slot that keeps the WAL both end with the session.
/// </summary>
internal sealed class PostgreSqlCopy(PostgreSqlLogin login, SessionHost node, CopyConnection connection) : IServerCopy
{
    private const string Label = "backup_label";
    private const string Control = PostgreSqlEngine.Control;

    private static readonly TimeSpan s_replication = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private long _start;
    private long _segmentSize;
    private (WalRange Wal, byte[] Label, byte[] Control)? _stopped;
    private long _mark;
    private bool _sharesClaim;
    private List<DatabaseTrait>? _traits;

    public DatabaseServer Server => login.Server;

    public bool IsReplica { get; private set; }

    public IEnumerable<(string Volume, string Pattern)> Excluded => BackupExclusions.Of(Server, Wal);

    public IEnumerable<(string Volume, string Prefix)> Owned => BackupExclusions.OwnedBy(Server);

    private WalRange Range => _stopped!.Value.Wal.Until(_mark);

    private VolumePlace Wal => Server.Parts["pg_wal"];

    public static async Task<PostgreSqlCopy> StartAsync(
        PostgreSqlLogin login,
        SessionHost node,
        CancellationToken cancellationToken
    )
    {
        var connection = await CopyConnection.OpenAsync(login, node, cancellationToken);
        try
        {
            var copy = new PostgreSqlCopy(login, node, connection);
            await copy.BeginAsync(cancellationToken);
            return copy;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends the backup mode. The copy is consistent at each position from then on.</summary>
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
        var wal = new WalRange(_start, end, _segmentSize);
        // A primary has switched to the next segment.
        _stopped = (
            IsReplica ? wal : wal.Until(wal.SegmentEnd),
            Convert.FromHexString(row[1]),
            Convert.FromHexString(control)
        );
    }

    public async Task<bool> MarkAsync(CancellationToken cancellationToken)
    {
        _mark = IsReplica
            ? await PositionAsync("replay", cancellationToken)
            : await connection.ReadPositionAsync(cancellationToken);
        return true;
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

        await primary.FlushAsync(cancellationToken);
        var end = primary.Range.End;
        var poll = new Poll(node.Clock, s_replication, s_interval);
        if (
            await poll.UntilAsync(
                async () => await PositionAsync("receive", cancellationToken) >= end,
                cancellationToken
            )
        )
        {
            _mark = end;
        }
    }

    public async Task FinishAsync(
        IReadOnlyDictionary<string, SnapshotEditor> editors,
        CancellationToken cancellationToken
    )
    {
        var (_, label, control) = _stopped!.Value;
        if (!IsReplica)
        {
            await FlushAsync(cancellationToken);
        }

        await RequireKnownTablespacesAsync(cancellationToken);
        var names = Range.Select(await QueryAsync("SELECT name FROM pg_ls_waldir()", cancellationToken));
        var stored = await StoreWalAsync(names, editors[Wal.Volume.Name], cancellationToken);

        var data = await editors[Server.Data.Volume.Name].OpenAsync(Server.Data.Path, cancellationToken);
        var global = await data.OpenAsync("global", cancellationToken);
        await data.WriteAsync(Label, label, stored, names[0], cancellationToken);
        await global.WriteAsync(Control, control, stored, names[0], cancellationToken);
        var slots = await QueryAsync(CopyStatements.PermanentSlots, cancellationToken);
        await KeepSlotsAsync(await data.OpenAsync("pg_replslot", cancellationToken), slots, cancellationToken);
        _traits = await connection.ReadTraitsAsync(cancellationToken);
        _sharesClaim = await OtherFiles.ExistAsync(Server, editors, cancellationToken);
    }

    public DatabaseMember? Complete(DatabaseMember? member) =>
        member is null
            ? null
            : member with
            {
                LogEnd = IsReplica || member.Role != MemberRole.Primary ? null : Range.End,
                SharesClaim = _sharesClaim,
                Traits = _traits,
            };

    public ValueTask DisposeAsync() => connection.DisposeAsync();

    private async Task FlushAsync(CancellationToken cancellationToken) =>
        await QueryAsync(
            $"SELECT pg_switch_wal() WHERE pg_current_wal_flush_lsn() - '0/0' < {Range.End}",
            cancellationToken
        );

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
        var stored = await editor.OpenAsync(
            await connection.Session.StoreAsync(names, cancellationToken),
            cancellationToken
        );

        // Each recovery then ends at the moment, with or without Dr.
        foreach (var name in names.Where(Range.EndsIn).Where(stored.Has))
        {
            var cut = await connection.Session.StoreUntilAsync(name, Range.End % _segmentSize, cancellationToken);
            await stored.TakeContentAsync(
                name,
                await editor.OpenAsync(cut, cancellationToken),
                StoredPart.Output,
                cancellationToken
            );
        }

        // If the slot was invalidated, a segment may have been recycled while it was read.
        if (await QueryAsync(CopyStatements.OwnSlot, cancellationToken) is [] || !names.TrueForAll(stored.Has))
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
        await QueryAsync(
            $"SELECT pg_create_physical_replication_slot({CopyStatements.Slot}, true, true)",
            cancellationToken
        );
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
        connection.QueryAsync(query, cancellationToken);
}
