using System.Buffers.Binary;
using System.Text;
using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Reads the role of a PostgreSQL server from the files of its snapshot.</summary>
internal static partial class StoredCluster
{
    // A server writes its command line there when it starts. Base backups leave the file out.
    private const string CommandLine = "postmaster.opts";

    // Offsets in pg_control. Before PostgreSQL 11, it has one more position in front of the timeline.
    private const int VersionOffset = 8;
    private const int TimelineOffset = 48;
    private const int Version11 = 1100;

    // A later one overrides an earlier one. The first is Patroni's, and the third CloudNativePG's.
    private static readonly string[] s_settings =
    [
        "postgresql.base.conf",
        "postgresql.conf",
        "custom.conf",
        "postgresql.auto.conf",
    ];

    private static readonly string[] s_ofReplica = ["standby.signal", "recovery.signal", "recovery.conf"];

    /// <inheritdoc cref="IServerRecovery.IdentifyAsync"/>
    public static async Task<DatabaseMember?> IdentifyAsync(StoredDirectory data, CancellationToken cancellationToken)
    {
        var files = await data.ListAsync("", cancellationToken);
        var isBaseBackup = !files.Contains(CommandLine) && files.Contains("backup_label");
        if (isBaseBackup && data.Database.Consistency != Consistency.Database)
        {
            return null;
        }

        var control = await data.ReadAsync($"global/{PostgreSqlEngine.Control}", cancellationToken);
        if (control.Length < 2 * TimelineOffset)
        {
            return null;
        }

        var offset =
            BinaryPrimitives.ReadInt32LittleEndian(control.AsSpan(VersionOffset)) < Version11
                ? TimelineOffset + sizeof(long)
                : TimelineOffset;
        var settings = await ReadSettingsAsync(data, cancellationToken);
        return new(
            $"{BinaryPrimitives.ReadUInt64LittleEndian(control)}",
            files.Intersect(s_ofReplica).Any() ? MemberRole.Replica : MemberRole.Primary
        )
        {
            Timeline = BinaryPrimitives.ReadUInt32LittleEndian(control.AsSpan(offset)),
            Archives = Archives(settings),
            Scope = files.Contains(PatroniState.SettingsFile) ? settings.GetValueOrDefault("cluster_name", "") : null,
        };
    }

    // Without these settings, it may have them in files elsewhere.
    private static bool? Archives(Dictionary<string, string> settings)
    {
        var archiver = settings.GetValueOrDefault("archive_library") + settings.GetValueOrDefault("archive_command");
        return archiver.Length == 0 || settings.GetValueOrDefault("archive_mode") == "off"
            ? null
            : !NoArchive().IsMatch(archiver);
    }

    private static async Task<Dictionary<string, string>> ReadSettingsAsync(
        StoredDirectory data,
        CancellationToken cancellationToken
    )
    {
        var settings = new Dictionary<string, string>();
        foreach (var file in s_settings)
        {
            var lines = Encoding.UTF8.GetString(await data.ReadAsync(file, cancellationToken)).Split('\n');
            foreach (var (name, value) in PostgreSqlSettings.In(lines))
            {
                settings[name] = value;
            }
        }

        return settings;
    }

    [GeneratedRegex(ServerState.NoArchive)]
    private static partial Regex NoArchive();
}
