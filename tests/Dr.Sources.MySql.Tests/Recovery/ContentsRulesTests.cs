using Dr.Findings;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Recovery.Preflight;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Anything that the target would interpret differently from the source is reported before the first write.</summary>
public sealed class ContentsRulesTests
{
    private static readonly Digest s_text = Digest.Of("text"u8);
    private static readonly ArtifactName s_rows = ArtifactName.Parse("mysql/cattle/10-t.sql");
    private static readonly HashSet<string> s_root = ["root@%"];
    private static readonly TargetState s_logging = Server("log_bin=ON", "log_bin_trust_function_creators=OFF");

    [Fact]
    public void A_server_that_supports_everything_captured_has_no_findings() =>
        Assert.Equal("", Evaluate(Captured, Server()));

    [Fact]
    public void An_unsupported_engine_collation_or_sequence_is_refused() =>
        Assert.Equal(
            "Critical mysql.engine-missing, Critical mysql.sequence-missing, Critical mysql.collation-missing",
            Evaluate(
                Captured with
                {
                    Tables = [Table("Aria", "utf8mb4_uca1400_ai_ci")],
                    Sequences = [new MySqlObjectFacts("sequence", "s", s_text)],
                },
                Server()
            )
        );

    [Fact]
    public void Functions_that_a_binary_log_forbids_are_refused_and_the_setting_is_named()
    {
        var captured = Captured with { Routines = [new MySqlObjectFacts("function", "f", s_text)] };

        Assert.Equal(
            "Critical mysql.function-creators",
            Evaluate(captured, Server("log_bin=ON", "log_bin_trust_function_creators=OFF"))
        );
        Assert.Equal("", Evaluate(captured, Server("log_bin=ON", "log_bin_trust_function_creators=ON")));
        Assert.Equal("", Evaluate(captured, Server("log_bin=OFF", "log_bin_trust_function_creators=OFF")));
    }

    [Theory]
    [InlineData("`f`(a INT) RETURNS int(11)\n    DETERMINISTIC\nRETURN 1", false)]
    [InlineData("`f`(a INT) RETURNS int(11)\n    MODIFIES SQL DATA\n    DETERMINISTIC\nRETURN 1", false)]
    [InlineData("`f`(a INT,\nb INT) RETURNS int(11)\n    READS SQL DATA\nRETURN 1", false)]
    [InlineData("`f`() RETURNS int(11)\n    MODIFIES SQL DATA\nRETURN 1", true)]
    [InlineData("`f`() RETURNS int(11)\nRETURN 1 -- ) RETURNS x\n    DETERMINISTIC\n", true)]
    public void A_function_counts_as_declared_only_if_its_definition_has_the_required_characteristic(
        string function,
        bool isReported
    )
    {
        var code = $"DELIMITER ;;\nCREATE DEFINER=`a b`@`%` FUNCTION {function}\n;;\nDELIMITER ;\n";

        Assert.Equal(isReported, CodeRules.Evaluate(With(s_logging, "SUPER"), "cattle", code).Any());
        Assert.Empty(CodeRules.Evaluate(Server(), "cattle", code));
    }

    [Fact]
    public void Routines_of_other_accounts_are_refused_without_the_privilege_to_compare_them()
    {
        var captured = Captured with
        {
            Definers = ["root@%"],
            Routines = [new MySqlObjectFacts("procedure", "p", s_text, "root@%")],
        };

        Assert.Equal("Critical mysql.routines-hidden", Evaluate(captured, May("")));
        Assert.Equal("", Evaluate(captured, May(", SHOW_ROUTINE")));

        static TargetState May(string rights) =>
            With(Server(), $"SET_ANY_DEFINER, SYSTEM_USER{rights}") with
            {
                Accounts = s_root,
            };
    }

    [Fact]
    public void A_definer_that_may_have_SYSTEM_USER_is_reported_if_the_restoring_account_lacks_it()
    {
        var captured = Captured with { Definers = ["root@%"] };
        var server = With(Server(), "SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER");
        var anonymous = new HashSet<string>();

        Assert.Equal("Warning mysql.definer-right", Evaluate(captured, server with { Accounts = s_root }));
        Assert.Equal("Warning mysql.definer-missing", Evaluate(captured, server with { Accounts = anonymous }));
        var mighty = With(Server(), "SET_ANY_DEFINER, SYSTEM_USER");
        Assert.Equal("", Evaluate(captured, mighty with { Accounts = s_root }));
    }

    [Fact]
    public void A_missing_definer_is_refused_if_the_account_lacks_the_privilege_for_it()
    {
        var captured = Captured with { Definers = ["root@%", "ghost@nowhere"] };
        var server = With(Server(), "SET_ANY_DEFINER, SYSTEM_USER") with { Accounts = s_root };

        Assert.Equal("Warning mysql.definer-missing, Critical mysql.definer-right", Evaluate(captured, server));
    }

    [Theory]
    [InlineData("8.4.3", "SET_ANY_DEFINER, SYSTEM_USER", "Warning mysql.definer-right")]
    [InlineData("8.4.3", "SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER, SYSTEM_USER", "")]
    [InlineData("8.4.3", "SUPER, SYSTEM_USER", "")]
    [InlineData("8.0.33", "SET_USER_ID, SYSTEM_USER", "")]
    [InlineData("5.7.44", "SUPER", "")]
    [InlineData("10.11.6-MariaDB", "SUPER", "")]
    [InlineData("11.8.3-MariaDB", "SUPER", "Critical mysql.definer-right")]
    [InlineData("11.8.3-MariaDB", "SET USER", "")]
    public void Definers_that_cannot_be_checked_are_reported_with_the_privileges_needed_if_they_are_missing(
        string version,
        string rights,
        string reported
    )
    {
        var server = With(Server(), rights);
        server = server with { Survey = server.Survey with { Flavour = ServerFlavour.Parse(version, "") } };

        var findings = DefinerRules.Evaluate(server, Captured with { Definers = ["ghost@nowhere"] }).ToList();

        Assert.Contains("ghost@nowhere", findings[0].Message, StringComparison.Ordinal);
        Assert.Equal(
            ["Notice mysql.definers-hidden", .. reported.Length > 0 ? new[] { reported } : []],
            findings.Select(finding => $"{finding.Severity} {finding.Code}")
        );
    }

    [Fact]
    public void A_collation_unknown_to_an_older_server_of_the_same_flavour_is_refused()
    {
        var definitions = new SchemaDefinitions(
            ["CREATE TABLE `t` (\n  `v` varchar(9) COLLATE utf8mb4_0900_ai_ci DEFAULT NULL\n) ENGINE=InnoDB"],
            [],
            "SET SESSION sql_mode = '', character_set_client = utf8mb4, collation_connection = utf8mb4_0900_ai_ci;\nCREATE OR REPLACE VIEW `w` AS select 1;\n"
        );

        var findings = FlavourRules.Evaluate(Server(), ServerFlavour.Parse("9.1.0", ""), Captured, definitions);

        Assert.Equal(["cattle.t", "cattle.w"], findings.Select(finding => finding.Subject));
    }

    [Fact]
    public void A_server_that_requires_primary_keys_is_refused_unless_the_account_can_override_that()
    {
        var wanting = Server("sql_require_primary_key=ON");

        Assert.Equal(Severity.Critical, KeyRequired(wanting)?.Severity);
        Assert.Null(KeyRequired(With(wanting, "SESSION_VARIABLES_ADMIN")));
        Assert.Null(KeyRequired(Server("sql_require_primary_key=ON", "sql_generate_invisible_primary_key=ON")));
        Assert.Null(KeyRequired(Server("sql_require_primary_key=OFF")));
    }

    [Theory]
    [InlineData("innodb_force_primary_key=ON", "innodb_force_primary_key = OFF")]
    [InlineData("innodb_force_primary_key=OFF", null)]
    [InlineData("pxc_strict_mode=ENFORCING", "pxc_strict_mode = PERMISSIVE")]
    [InlineData("pxc_strict_mode=PERMISSIVE", null)]
    public void A_primary_key_requirement_that_cannot_be_overridden_is_refused_for_any_account(
        string setting,
        string? instead
    )
    {
        var reported = KeyRequired(With(Server(setting), "SUPER"));

        Assert.Equal(instead is not null, reported is { Severity: Severity.Critical });
        Assert.Contains(instead ?? "", reported?.Hint ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void Events_that_the_server_would_not_run_are_reported()
    {
        var captured = Captured with { Events = [new MySqlObjectFacts("event", "e", s_text, Enabled: true)] };

        Assert.Equal("Notice mysql.event-scheduler", Evaluate(captured, Server("event_scheduler=OFF")));
        Assert.Equal("", Evaluate(captured, Server("event_scheduler=ON")));
    }

    [Fact]
    public void Rows_that_Galera_does_not_replicate_are_reported()
    {
        var captured = Captured with { Tables = [Table("MyISAM", "utf8mb4_general_ci")] };

        Assert.Equal("Warning mysql.galera-unreplicated", Evaluate(captured, Node()));
        Assert.Equal("", Evaluate(captured, Server()));
    }

    [Fact]
    public void A_table_too_large_for_one_Galera_transaction_is_reported()
    {
        var captured = Captured with { Data = [new MySqlDataFacts(s_rows, [new MySqlPartFacts("t", default)])] };

        Assert.Equal("Warning mysql.galera-write-set", Evaluate(captured, Node("wsrep_max_ws_size=99")));
        Assert.Equal("", Evaluate(captured, Node("wsrep_max_ws_size=99", "wsrep_trx_fragment_size=9")));
        Assert.Equal("", Evaluate(captured, Node("wsrep_max_ws_size=100")));
        Assert.Equal("", Evaluate(captured, Server("wsrep_max_ws_size=99")));
    }

    private static MySqlSchemaFacts Captured { get; } =
        new()
        {
            Name = "cattle",
            CharacterSet = "utf8mb4",
            Collation = "utf8mb4_general_ci",
            Structure = ArtifactName.Parse("mysql/cattle/00-structure.sql"),
            Data = [],
            Tables = [Table("InnoDB", "utf8mb4_general_ci")],
            Sequences = [],
            Views = [],
            Routines = [],
            Triggers = [],
            Events = [],
            Definers = [],
        };

    private static string Evaluate(MySqlSchemaFacts captured, TargetState server) =>
        string.Join(
            ", ",
            ContentsRules
                .Evaluate(server, new MySqlContents([captured]), new Dictionary<ArtifactName, long> { [s_rows] = 100 })
                .Select(finding => $"{finding.Severity} {finding.Code}")
        );

    private static Finding? KeyRequired(TargetState server) =>
        TargetRules
            .Evaluate(server, new MySqlInventory { User = "dr" })
            .SingleOrDefault(finding => finding.Code == "mysql.key-required");

    private static TargetState With(TargetState server, string rights) =>
        server with
        {
            Survey = server.Survey with { Grants = Grants.Parse([$"GRANT {rights} ON *.* TO `dr`@`%`"]) },
        };

    private static TargetState Node(params string[] variables)
    {
        var server = Server(variables);
        var galera = new GaleraState(3, "Primary", "Synced", true, "", "", false);
        return server with { Survey = server.Survey with { Galera = galera } };
    }

    private static TargetState Server(params string[] variables) =>
        new()
        {
            Endpoint = "db:3306",
            Survey = new ServerSurvey
            {
                Flavour = ServerFlavour.Parse("8.4.3", ""),
                Variables = variables.ToDictionary(
                    variable => variable.Split('=')[0],
                    variable => variable.Split('=')[1]
                ),
                Grants = Grants.Parse([]),
                Replication = [],
            },
            Existing = new Dictionary<string, int>(),
            Account = "dr@%",
            Engines = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "InnoDB", "MyISAM" },
            Collations = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "utf8mb4_general_ci" },
            Accounts = null,
            FreeBytes = null,
        };

    private static MySqlTableFacts Table(string engine, string collation) =>
        new()
        {
            Name = "t",
            Engine = engine,
            Transactional = engine == "InnoDB",
            RowFormat = "Dynamic",
            Collation = collation,
            Columns = [],
            Key = [],
            ForeignKeys = [],
            Content = default,
            Definition = s_text,
        };
}
