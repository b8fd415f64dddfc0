using System.Text.Json;
using Dr.Json;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>What a running PostgreSQL server reports about its replication and its archive.</summary>
/// <param name="Identifier">Its system identifier.</param>
/// <param name="Followers">The physical replicas that stream from it.</param>
internal sealed record ServerState(string Identifier, bool IsReplica, long Timeline, int Followers)
{
    /// <summary>A regular expression for the commands that keep no archive. CloudNativePG's is configured in its Cluster.</summary>
    public const string NoArchive = @"^\s*(|:|(/usr)?(/bin/)?true|exit 0|cd \.|/controller/manager .*)\s*$";

    // A command may hold a password, so it is not printed.
    public const string Query = $"""
        SELECT json_build_object(
            'identifier', ((system_identifier + 18446744073709551616) % 18446744073709551616)::text,
            'isReplica', pg_is_in_recovery(),
            'timeline', timeline,
            'startedAt', pg_postmaster_start_time(),
            'segmentSize', pg_size_bytes(current_setting('wal_segment_size')),
            'pageSize', current_setting('wal_block_size')::int,
            'history', pg_read_file('pg_wal/' || upper(lpad(to_hex(timeline), 8, '0')) || '.history', 0, 500000, true),
            'isStreaming', received_tli IS NOT NULL,
            'followsArchive', coalesce(current_setting('primary_conninfo', true) = '' AND current_setting('restore_command', true) <> '', false),
            'followers', (SELECT count(*) FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
                WHERE a.datid IS NULL AND r.state IN ('streaming', 'catchup')),
            'lacksStandby', current_setting('synchronous_standby_names') <> ''
                AND current_setting('synchronous_commit') NOT IN ('off', 'local')
                AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')),
            'hasArchiver', current_setting('archive_mode') <> 'off' AND archiver <> '',
            'archives', current_setting('archive_mode') <> 'off' AND archiver !~ '{NoArchive}',
            'lastArchived', CASE WHEN last_archived_time >= pg_postmaster_start_time() THEN last_archived_wal END,
            'failing', CASE WHEN last_failed_time > greatest(last_archived_time, pg_postmaster_start_time()) THEN last_failed_wal END,
            'patroniScope', CASE WHEN (pg_stat_file('{PatroniState.SettingsFile}', true)).size > 0 THEN current_setting('cluster_name') END)
        FROM pg_control_system(), pg_control_checkpoint(),
            pg_stat_archiver LEFT JOIN pg_stat_wal_receiver ON status = 'streaming',
            concat(current_setting('archive_library', true), current_setting('archive_command')) AS archiver,
            LATERAL (SELECT CASE WHEN pg_is_in_recovery() THEN coalesce(received_tli, timeline_id)
                ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END AS timeline) AS current
        """;

    /// <summary>The history file of its timeline; null if there is none.</summary>
    public string? History { get; init; }

    /// <summary>By its own clock.</summary>
    public DateTimeOffset StartedAt { get; init; }

    /// <summary>Of its WAL, like <see cref="PageSize"/>.</summary>
    public long SegmentSize { get; init; }

    public int PageSize { get; init; }

    public bool IsStreaming { get; init; }

    /// <summary>It is set up to get its WAL only from an archive.</summary>
    public bool FollowsArchive { get; init; }

    /// <summary>Its commits wait for a synchronous standby that is not there.</summary>
    public bool LacksStandby { get; init; }

    public bool HasArchiver { get; init; }

    /// <inheritdoc cref="DatabaseMember.Archives"/>
    public bool Archives { get; init; }

    /// <summary>Null if it has archived no file since its start.</summary>
    public string? LastArchived { get; init; }

    /// <summary>The file of its last attempt to archive, if that has failed.</summary>
    public string? Failing { get; init; }

    /// <summary>Null unless Patroni manages it.</summary>
    public string? PatroniScope { get; init; }

    public DatabaseMember ToMember() =>
        new(Identifier, IsReplica ? MemberRole.Replica : MemberRole.Primary)
        {
            Timeline = Timeline,
            Archives = Archives,
            Followers = Followers,
            Scope = PatroniScope,
        };

    /// <returns>Null if it is not the output of <see cref="Query"/>.</returns>
    public static ServerState? Parse(string output)
    {
        try
        {
            return JsonSerializer.Deserialize<ServerState>(output, DrJson.Line);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public bool DescendsFrom(long timeline) =>
        Timeline == timeline || $"\n{History}".Contains($"\n{timeline}\t", StringComparison.Ordinal);
}
