using System.Text;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Records when the configuration files in the data directory change, because the WAL does not have them.</summary>
internal sealed class SettingsWatch(LogWriter log)
{
    /// <summary>A digest of those files. Patroni writes the others from its own state.</summary>
    public const string Query = $"""
        SELECT md5(string_agg(pg_read_binary_file(name, 0, 1000000, true), '' ORDER BY name))
        FROM unnest(ARRAY['postgresql.auto.conf', 'postgresql.conf', 'pg_hba.conf', 'pg_ident.conf']) AS name
        WHERE name = 'postgresql.auto.conf' OR (pg_stat_file('{PatroniState.SettingsFile}', true)).size IS NULL
        """;

    private DateTimeOffset _unchangedAt = log.Open.Until;

    public void Add(WalPoll poll)
    {
        var fingerprint = log.Fingerprints.Of(Encoding.UTF8.GetBytes(poll.Settings));
        var known = log.Open.Facts.Settings;
        if (known is null || !log.Fingerprints.CanCompare(known.Fingerprint))
        {
            log.Open.Facts = log.Open.Facts with { Settings = new(fingerprint, known?.Changed) };
        }
        else if (known.Fingerprint != fingerprint)
        {
            log.Open.ChangeSettings(fingerprint, new(_unchangedAt, poll.AnsweredAt));
        }

        _unchangedAt = poll.AskedAt;
    }
}
