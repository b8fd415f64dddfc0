using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;

namespace Dr.Sources.MySql.Capture;

/// <summary>Builds the facts under <c>sources.mysql</c> in the manifest. Pure.</summary>
internal static class CapturedFacts
{
    // Settings that a restore target must match or allow for.
    private static readonly string[] s_settings =
    [
        "innodb_default_row_format",
        "innodb_file_format",
        "innodb_file_per_table",
        "innodb_large_prefix",
        "innodb_page_size",
        "innodb_strict_mode",
        "lower_case_table_names",
        "max_allowed_packet",
        "max_connections",
        "explicit_defaults_for_timestamp",
        "default_storage_engine",
        "log_bin_trust_function_creators",
        "event_scheduler",
        "time_zone",
        "system_time_zone",
    ];

    public static MySqlFacts Of(CaptureView view, MySqlContents contents, long largest, DateTimeOffset endedAt)
    {
        var survey = view.Survey;
        var tables = contents.Schemas.SelectMany(schema => schema.Tables).ToList();
        return new MySqlFacts
        {
            Flavour = Word(survey.Flavour.Name),
            ServerVersion = survey.Flavour.VersionText,
            Endpoint = view.Endpoint,
            Role = survey.Role,
            InstallUuid = survey.Rancher?.Id,
            RancherEndpoint = survey.Rancher?.Endpoint,
            Position = view.Snapshot.Moment.Position,
            Behind = Behind(survey, view.StartedAt),
            LockStrategy = view.Snapshot.Strategy.Name,
            SecondsLocked = Math.Round(view.Snapshot.Moment.Locked.TotalSeconds, 4),
            Connections = view.Snapshot.Connections,
            Schemas = [.. contents.Schemas.Select(schema => schema.Name)],
            Tables = tables.Count,
            Rows = tables.Sum(table => table.Content.Rows),
            LargestStatement = largest,
            SqlMode = survey["sql_mode"] ?? "",
            CharacterSet = survey["character_set_server"] ?? "",
            Collation = survey["collation_server"] ?? "",
            Settings = s_settings
                .Where(survey.Variables.ContainsKey)
                .ToDictionary(name => name, name => survey.Variables[name], StringComparer.Ordinal),
            SnapshotAt = view.Snapshot.Moment.At,
            StartedAt = view.StartedAt,
            EndedAt = endedAt,
        };
    }

    /// <param name="startedAt">A time before the survey. The snapshot is later than the survey, so it has at least as much.</param>
    public static MySqlBehind? Behind(ServerSurvey survey, DateTimeOffset startedAt)
    {
        var lags = survey.Replication.Select(row => new ReplicaChannel(row).SecondsBehind).ToList();
        if (survey.IsHiddenReplica || survey.Galera is { MayBeBehind: true } || lags.Contains(null))
        {
            return new MySqlBehind();
        }

        // The server rounds the lag down.
        return lags.Max() is > 0 and var seconds ? new MySqlBehind(startedAt.AddSeconds(-seconds - 1)) : null;
    }

    private static string Word(FlavourName name) =>
        name switch
        {
            FlavourName.MariaDb => "mariadb",
            FlavourName.Percona => "percona",
            _ => "mysql",
        };
}
