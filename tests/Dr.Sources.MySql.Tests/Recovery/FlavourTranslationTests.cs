using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Recovery.Definitions;
using Dr.Sources.MySql.Recovery.Preflight;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Translation of SQL between flavours, and the findings for SQL that has no equivalent.</summary>
public sealed class FlavourTranslationTests
{
    private static readonly ServerFlavour s_mariaDb = ServerFlavour.Parse("10.11.6-MariaDB", "");
    private static readonly ServerFlavour s_oldMariaDb = ServerFlavour.Parse("10.5.1-MariaDB", "");
    private static readonly ServerFlavour s_mySql = ServerFlavour.Parse("8.4.3", "");
    private static readonly ServerFlavour s_oldMySql = ServerFlavour.Parse("5.7.20", "");

    [Theory]
    [InlineData(
        "KEY `IGNORED` (`IGNORED`) COMMENT 'IGNORED' IGNORED",
        "KEY `IGNORED` (`IGNORED`) COMMENT 'IGNORED' INVISIBLE"
    )]
    [InlineData("`v` text DEFAULT concat(`a`,'x')", "`v` text DEFAULT (concat(`a`,'x'))")]
    [InlineData("`v` text DEFAULT 'x' COMMENT 'y'", "`v` text DEFAULT ('x') COMMENT 'y'")]
    [InlineData("`v` int(11) DEFAULT 7", "`v` int(11) DEFAULT 7")]
    [InlineData(
        "`v` timestamp NOT NULL DEFAULT current_timestamp()",
        "`v` timestamp NOT NULL DEFAULT current_timestamp()"
    )]
    public void MariaDB_syntax_is_translated_for_MySQL(string item, string expected) =>
        Assert.Equal(Table(expected), FlavourTranslation.Of(Table(item), s_mariaDb, s_mySql));

    [Theory]
    [InlineData("KEY `k` (`a`) /*!80000 INVISIBLE */", "KEY `k` (`a`) IGNORED")]
    [InlineData("`v` int DEFAULT NULL /*!80023 INVISIBLE */", "`v` int DEFAULT NULL INVISIBLE")]
    [InlineData("`v` int NOT NULL DEFAULT '7' /*!80023 INVISIBLE */", "`v` int NOT NULL DEFAULT '7' INVISIBLE")]
    [InlineData("`v` int NOT NULL /*!80023 INVISIBLE */", "`v` int NOT NULL /*!80023 INVISIBLE */")]
    [InlineData("`v` geomcollection NOT NULL", "`v` geometrycollection NOT NULL")]
    [InlineData("CONSTRAINT `c` CHECK ((`v` <> _utf8mb4'_utf8mb4'))", "CONSTRAINT `c` CHECK ((`v` <> '_utf8mb4'))")]
    public void MySQL_syntax_is_translated_for_MariaDB(string item, string expected) =>
        Assert.Equal(Table(expected), FlavourTranslation.Of(Table(item), s_mySql, s_mariaDb));

    [Fact]
    public void An_older_MySQL_gets_the_long_name_of_a_type() =>
        Assert.Equal(
            Table("`v` geometrycollection NOT NULL"),
            FlavourTranslation.Of(Table("`v` geomcollection NOT NULL"), s_mySql, s_oldMySql)
        );

    [Fact]
    public void Indexes_created_after_the_rows_are_translated_too()
    {
        const string maria = "ALTER TABLE `t`\n  ADD KEY `a` (`a`) IGNORED,\n  ADD UNIQUE KEY `b` (`b`)";
        const string mine = "ALTER TABLE `t`\n  ADD KEY `a` (`a`) INVISIBLE,\n  ADD UNIQUE KEY `b` (`b`)";
        const string mysql = "ALTER TABLE `t`\n  ADD KEY `a` (`a`) /*!80000 INVISIBLE */,\n  ADD UNIQUE KEY `b` (`b`)";

        Assert.Equal(mine, FlavourTranslation.Of(maria, s_mariaDb, s_mySql));
        Assert.Equal(maria, FlavourTranslation.Of(mysql, s_mySql, s_mariaDb));
        Assert.Equal(mysql, FlavourTranslation.Of(mysql, s_mySql, s_mySql));
        Assert.Equal(maria, FlavourTranslation.Of(maria, s_mariaDb, s_mariaDb));
    }

    [Fact]
    public void A_clause_that_an_older_server_does_not_support_is_reported_with_its_table()
    {
        const string text = "ALTER TABLE `t`\n  ADD KEY `a` (`a`) /*!80000 INVISIBLE */";
        Assert.Equal(text, FlavourTranslation.Of(text, s_mySql, s_oldMariaDb));

        var reported = Assert.Single(SkippedClauses.Findings(text, "s", s_oldMariaDb));

        Assert.Equal(("mysql.clause-skipped", "s.t"), (reported.Code, reported.Subject));
        Assert.Contains("INVISIBLE", reported.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("`v` text /*M!100301 COMPRESSED*/", false, true)]
    [InlineData("`v` text /*M!100301 COMPRESSED*/", true, false)]
    [InlineData("`v` text COMMENT '/*M!100301 COMPRESSED*/'", false, false)]
    [InlineData("KEY `k` (`v`) /*!50100 WITH PARSER `p` */", true, false)]
    [InlineData("KEY `k` (`v`) /*!50100 WITH PARSER `p` */", false, false)]
    [InlineData("`v` int /*!80023 INVISIBLE */", true, true)]
    [InlineData("`v` int /*!80023 INVISIBLE */", false, false)]
    [InlineData("`v` int /*!99999 OF THE FUTURE */", false, true)]
    public void A_clause_is_reported_only_if_the_server_skips_it(string item, bool onMariaDb, bool isReported) =>
        Assert.Equal(isReported, SkippedClauses.Findings(Table(item), "s", onMariaDb ? s_mariaDb : s_mySql).Count == 1);

    [Fact]
    public void Check_constraints_are_reported_if_the_server_ignores_them()
    {
        var table = Table("CONSTRAINT `c` CHECK (`v` > 0)");

        Assert.Empty(SkippedClauses.Findings(table, "s", s_mySql));
        var reported = Assert.Single(SkippedClauses.Findings(table, "s", s_oldMySql));

        Assert.Contains("ignores CHECK in", reported.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("9.1.0", "8.4.3", "`v` vector(3) DEFAULT NULL", "the type vector (column v)")]
    [InlineData("9.1.0", "9.1.0", "`v` vector(3) DEFAULT NULL", null)]
    [InlineData("11.8.3-MariaDB", "10.11.6-MariaDB", "`v` vector(3) NOT NULL", "the type vector (column v)")]
    [InlineData("11.8.3-MariaDB", "9.1.0", "`v` vector(3) NOT NULL", "the type vector (column v)")]
    [InlineData("8.0.33", "5.7.20", "`v` text DEFAULT (uuid())", "a default that is an expression (column v)")]
    [InlineData("10.11.6-MariaDB", "5.7.20", "`v` text DEFAULT 'x'", "a default that is an expression (column v)")]
    [InlineData("8.0.33", "5.7.20", "`v` datetime DEFAULT CURRENT_TIMESTAMP COMMENT ' DEFAULT ('", null)]
    [InlineData("8.0.33", "5.7.20", "KEY `k` ((`v` * 2))", "an index of expressions (KEY `k` ((`v` * 2)))")]
    [InlineData("8.0.33", "5.7.20", "KEY `k` (`v`(9)) /*!80000 INVISIBLE */", null)]
    [InlineData(
        "10.11.6-MariaDB",
        "10.5.1-MariaDB",
        "KEY `k` (`v`) IGNORED",
        "an IGNORED index (KEY `k` (`v`) IGNORED)"
    )]
    public void Syntax_that_another_version_does_not_support_is_detected(
        string from,
        string to,
        string item,
        string? reported
    ) => Assert.Equal(reported, Missing(from, to, Table(item)));

    [Theory]
    [InlineData("MyISAM", "8.0.33", "partitions of MyISAM")]
    [InlineData("InnoDB", "8.0.33", null)]
    [InlineData("MyISAM", "5.7.20", null)]
    public void Partitions_that_only_older_servers_support_are_detected(string engine, string to, string? reported)
    {
        const string parts = "\n/*!50100 PARTITION BY HASH (id)\nPARTITIONS 3 */";

        Assert.Equal(reported, Missing("5.7.20", to, $"CREATE TABLE `t` (\n  `id` int\n) ENGINE={engine}{parts}"));
    }

    [Theory]
    [InlineData("5.7.20", "ORACLE")]
    [InlineData("8.0.33", "TIME_TRUNCATE_FRACTIONAL")]
    [InlineData("10.11.6-MariaDB", "ORACLE")]
    public void A_server_gets_only_the_SQL_modes_that_it_supports(string server, string known)
    {
        var modes = new SqlModes(ServerFlavour.Parse(server, ""));

        Assert.Equal($"SET sql_mode = '{known}'", modes.Known("SET sql_mode = 'ORACLE,TIME_TRUNCATE_FRACTIONAL'"));
    }

    [Theory]
    [InlineData(
        " ENGINE=MyISAM DATA DIRECTORY='/a b/' INDEX DIRECTORY='/c/' COMMENT=' DATA DIRECTORY='",
        " ENGINE=MyISAM COMMENT=' DATA DIRECTORY='"
    )]
    [InlineData(" /*!50100 TABLESPACE `ts` */ ENGINE=InnoDB", " ENGINE=InnoDB")]
    [InlineData(
        " /*!50100 TABLESPACE `innodb_system` */ ENGINE=InnoDB",
        " /*!50100 TABLESPACE `innodb_system` */ ENGINE=InnoDB"
    )]
    [InlineData(
        "\n PARTITION BY HASH (`v`)\n(PARTITION `p` DATA DIRECTORY = '/a' ENGINE = InnoDB)",
        "\n PARTITION BY HASH (`v`)\n(PARTITION `p` ENGINE = InnoDB)"
    )]
    public void The_storage_location_of_a_table_is_omitted_and_reported(string options, string kept)
    {
        const string table = "CREATE TABLE `t` (\n  `v` int\n)";

        Assert.Equal(table + kept, PlaceClause.LeaveOut(table + options));
        Assert.Equal(options != kept, PlaceClause.Findings(table + options, "s").Any());
    }

    [Theory]
    [InlineData(" COMMENT=' ENCRYPTION=' /*!80016 ENCRYPTION='Y' */", " COMMENT=' ENCRYPTION='")]
    [InlineData(" ENGINE=InnoDB ENCRYPTION='Y'", " ENGINE=InnoDB")]
    [InlineData(" `encrypted`=yes `ENCRYPTION_KEY_ID`=4 `PAGE_COMPRESSED`=1", " `PAGE_COMPRESSED`=1")]
    [InlineData(" ENGINE=InnoDB", " ENGINE=InnoDB")]
    public void The_encryption_option_of_a_table_can_be_omitted(string options, string kept)
    {
        const string table = "CREATE TABLE `t` (\n  `v` int\n)";

        Assert.Equal(table + kept, EncryptionClause.LeaveOut(table + options));
        Assert.Equal(options != kept, EncryptionClause.IsIn(table + options));
    }

    [Theory]
    [InlineData("increment by 7 cache 20 cycle", "increment by 7 nocache cycle")]
    [InlineData("increment by -1 cache 1000 nocycle", "increment by -1 nocache nocycle")]
    [InlineData("increment by 0 cache 1000 nocycle", "increment by 0 cache 1000 nocycle")]
    [InlineData("increment by 1 nocache nocycle", "increment by 1 nocache nocycle")]
    public void A_sequence_loses_its_cache_only_if_Galera_refuses_it(string options, string expected)
    {
        const string sequence = "CREATE SEQUENCE `s increment by 1 cache 2` start with 1 ";

        Assert.Equal(sequence + expected, SequenceClause.OfGalera(sequence + options));
    }

    /// <summary>The syntax that the server does not support, or null.</summary>
    private static string? Missing(string from, string to, string table) =>
        VersionRules
            .Find(ServerFlavour.Parse(from, ""), ServerFlavour.Parse(to, ""), new SchemaDefinitions([table], [], ""))
            .Select(difference => difference.What)
            .SingleOrDefault();

    private static string Table(string item) => $"CREATE TABLE `t` (\n  {item}\n) ENGINE=InnoDB";
}
