using Dr.Errors;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery;
using Dr.Sources.MySql.Recovery.Preflight;

namespace Dr.Sources.MySql.Tests;

/// <summary>What Dr derives from a server survey: lock strategies, findings and refusals.</summary>
public sealed class ServerRulesTests
{
    [Theory]
    [InlineData("8.4.3", "RELOAD, PROCESS, LOCK TABLES", false, "read-lock table-locks one-connection")]
    [InlineData("8.4.3", "RELOAD, PROCESS", false, "read-lock one-connection")]
    [InlineData("8.4.3", "RELOAD, LOCK TABLES", false, "table-locks one-connection")]
    [InlineData("8.4.3", "RELOAD", false, "one-connection")]
    [InlineData("8.4.3", "RELOAD, PROCESS, LOCK TABLES", true, "read-lock one-connection")]
    [InlineData("8.4.3", "LOCK TABLES", true, "one-connection")]
    [InlineData("10.5.29-MariaDB", "RELOAD, LOCK TABLES", false, "backup-stage table-locks one-connection")]
    public void The_least_blocking_lock_strategy_available_to_the_account_comes_first(
        string version,
        string rights,
        bool isGalera,
        string names
    )
    {
        var survey = Survey(Good) with
        {
            Flavour = ServerFlavour.Parse(version, ""),
            Grants = Grants.Parse([$"GRANT {rights} ON *.* TO `dr`@`%`"]),
            Galera = isGalera ? new GaleraState(3, "Primary", "Synced", true, "", "", false) : null,
        };

        var strategies = LockStrategy.For(survey, ["cattle"], ["`cattle`.`t`"]);

        Assert.Equal(names, string.Join(' ', strategies.Select(strategy => strategy.Name)));
    }

    [Theory]
    [InlineData("10.0.0.7", null, false, "mysql.unverified")]
    [InlineData("10.0.0.7", null, true, "")]
    [InlineData("127.0.0.1", null, false, "")]
    [InlineData(null, "/run/mysqld/mysqld.sock", false, "")]
    public void An_unverified_connection_to_a_remote_server_is_reported(
        string? host,
        string? socket,
        bool hasTls,
        string reported
    )
    {
        var connection = new MySqlConnectionOptions
        {
            Host = host,
            Socket = socket,
            User = "dr",
            Tls = hasTls ? new MySqlTlsOptions("ca.pem") : null,
        };

        var findings = SurveyFindings.Of(Survey(Good), new MySqlCaptureOptions(), connection);

        Assert.Equal(reported, string.Join(' ', findings.Select(finding => finding.Code)));
    }

    [Fact]
    public void Unmet_Rancher_requirements_are_reported_with_the_value_and_how_to_set_it()
    {
        var survey = Survey(
            new()
            {
                ["max_connections"] = "151",
                ["max_allowed_packet"] = "16777216",
                ["innodb_default_row_format"] = "compact",
                ["innodb_file_format"] = "Barracuda",
                ["character_set_server"] = "latin1",
                ["innodb_file_per_table"] = "OFF",
                ["innodb_buffer_pool_size"] = "134217728",
                ["innodb_log_file_size"] = "50331648",
            }
        );

        var findings = RancherRequirements.Of(survey, nodes: 4, "db:3306");

        Assert.Equal(
            [
                "mysql.max-connections",
                "mysql.row-format",
                "mysql.max-packet",
                "mysql.redo-log",
                "mysql.buffer-pool",
                "mysql.character-set",
                "mysql.file-per-table",
            ],
            findings.Select(finding => finding.Code)
        );
        Assert.All(
            findings,
            finding =>
            {
                var variable = finding.Message.Split(' ')[0];
                Assert.StartsWith($"{variable} is {survey[variable]}", finding.Message, StringComparison.Ordinal);
                Assert.Contains("Rancher needs ", finding.Message, StringComparison.Ordinal);
                Assert.Contains($"{variable} = ", finding.Hint, StringComparison.Ordinal);
            }
        );
        Assert.Contains("SET GLOBAL max_connections = 200", findings[0].Hint, StringComparison.Ordinal);
        Assert.Empty(RancherRequirements.Of(Survey(Good), nodes: 3, "db:3306"));
        Assert.Single(RancherRequirements.Of(Survey(new(Good) { ["max_connections"] = "150" }), nodes: 1, "db:3306"));
    }

    [Theory]
    [InlineData("Antelope", "compact", "")]
    [InlineData("Antelope", "dynamic", "mysql.row-format")]
    [InlineData("Barracuda", "dynamic", "")]
    [InlineData("Barracuda", "compact", "mysql.row-format")]
    public void The_required_row_format_depends_on_the_file_format(string file, string rows, string reported)
    {
        var survey = Survey(new(Good) { ["innodb_file_format"] = file, ["innodb_default_row_format"] = rows });

        var findings = RancherRequirements.Of(survey, nodes: 3, "db:3306");

        Assert.Equal(reported, string.Join(' ', findings.Select(finding => finding.Code)));
    }

    [Theory]
    [InlineData(100, 48, "mysql.redo-log")]
    [InlineData(100, 256, "")]
    [InlineData(256, 48, "")]
    [InlineData(16, 256, "mysql.redo-log")]
    public void The_redo_log_is_checked_by_the_setting_that_MySQL_uses(long capacity, long file, string reported)
    {
        var survey = Survey(
            new(Good) { ["innodb_redo_log_capacity"] = $"{capacity << 20}", ["innodb_log_file_size"] = $"{file << 20}" }
        );

        var findings = RancherRequirements.Of(survey, nodes: 3, "db:3306");

        Assert.Equal(reported, string.Join(' ', findings.Select(finding => finding.Code)));
    }

    [Theory]
    [InlineData(99L, true)]
    [InlineData(100L, false)]
    [InlineData(null, false)]
    public void A_disk_with_less_free_space_than_the_captured_data_is_reported(long? free, bool isReported) =>
        Assert.Equal(isReported, SurveyFindings.OfFreeSpace(free, 100, "db:3306").Any());

    [Theory]
    [InlineData("Synced", false, 3, "")]
    [InlineData("Joined", false, 3, "mysql.galera-not-synced")]
    [InlineData("Donor/Desynced", true, 3, "")]
    [InlineData("Synced", false, 2, "mysql.galera-small")]
    public void A_Galera_node_is_evaluated_by_its_status(string state, bool isDesynced, int members, string reported)
    {
        var galera = new GaleraState(members, "Primary", state, true, "", "", isDesynced);

        var here = new MySqlConnectionOptions { Host = "127.0.0.1", User = "dr" };
        var findings = SurveyFindings.Of(Survey(Good) with { Galera = galera }, new MySqlCaptureOptions(), here);

        Assert.Equal(reported, string.Join(' ', findings.Select(finding => finding.Code)));
    }

    [Theory]
    [InlineData("Replicate_Wild_Ignore_Table", "mysql.%,cat%.audit\\_log", true)]
    [InlineData("Replicate_Wild_Ignore_Table", "mysql.%", false)]
    [InlineData("Replicate_Ignore_DB", "mysql,cattle", true)]
    [InlineData("Replicate_Do_DB", "mysql,cattle", false)]
    [InlineData("Replicate_Do_DB", "mysql", true)]
    [InlineData("Replicate_Wild_Do_Table", "cattle.%", false)]
    [InlineData("Replicate_Do_Table", "cattle.agent", true)]
    public void A_replica_that_filters_part_of_a_captured_schema_is_reported(
        string filter,
        string value,
        bool isReported
    )
    {
        var replica = new SqlRow([filter, "Seconds_Behind_Source"], [value, "0"]);
        var here = new MySqlConnectionOptions { Host = "127.0.0.1", User = "dr" };
        var survey = Survey(Good) with { Replication = [replica] };

        var findings = SurveyFindings.Of(survey, new MySqlCaptureOptions(), here);

        var reported = string.Join(' ', findings.Select(finding => finding.Code));
        Assert.Equal(isReported ? "mysql.replication-filtered" : "", reported);
    }

    [Theory]
    [InlineData("non-Primary", true)]
    [InlineData("Primary", false)]
    public void A_Galera_node_that_is_partitioned_or_not_ready_is_not_captured(string status, bool isReady)
    {
        var survey = Survey(Good) with { Galera = new GaleraState(1, status, "Initialized", isReady, "", "", false) };

        var refused = Assert.Throws<SourceUnavailableException>(() => SurveyFindings.RefuseUnfit(survey, "db:3306"));

        Assert.Contains("db:3306", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("5.6.51", "mysql.version-unsupported")]
    [InlineData("10.1.48-MariaDB", "mysql.version-unsupported")]
    [InlineData("8.0.40", "mysql.version")]
    [InlineData("10.11.11-MariaDB", "mysql.version")]
    [InlineData("5.7.44", "")]
    public void A_version_is_checked_for_Dr_and_for_Rancher(string version, string reported) =>
        Assert.Equal(reported, Evaluate(survey => survey with { Flavour = ServerFlavour.Parse(version, "") }));

    [Fact]
    public void A_server_in_recovery_mode_or_a_replica_is_refused_as_a_target()
    {
        Assert.Equal(
            "mysql.force-recovery",
            Evaluate(survey =>
                survey with
                {
                    Variables = new Dictionary<string, string>(Good) { ["innodb_force_recovery"] = "1" },
                }
            )
        );
        Assert.Equal("mysql.target-replica", Evaluate(survey => survey with { Replication = [new SqlRow([], [])] }));
    }

    private static string Evaluate(Func<ServerSurvey, ServerSurvey> change)
    {
        var state = new TargetState
        {
            Endpoint = "db:3306",
            Survey = change(Survey(Good)),
            Existing = new Dictionary<string, int>(),
            Account = "root@%",
            Engines = new HashSet<string>(),
            Collations = new HashSet<string>(),
            Accounts = null,
            FreeBytes = null,
        };
        return string.Join(
            ' ',
            TargetRules.Evaluate(state, new MySqlInventory { User = "root" }).Select(finding => finding.Code)
        );
    }

    private static Dictionary<string, string> Good { get; } =
        new()
        {
            ["max_connections"] = "151",
            ["max_allowed_packet"] = "33554432",
            ["innodb_default_row_format"] = "dynamic",
            ["character_set_server"] = "utf8mb3",
            ["innodb_file_per_table"] = "ON",
            ["innodb_buffer_pool_size"] = "1073741824",
            ["innodb_log_file_size"] = "268435456",
        };

    private static ServerSurvey Survey(Dictionary<string, string> variables) =>
        new()
        {
            Flavour = ServerFlavour.Parse("5.7.44", ""),
            Variables = variables,
            Grants = Grants.Parse([]),
            Replication = [],
        };
}
