using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Tests;

public sealed class SchemaTextTests
{
    private static readonly ServerFlavour s_newer = ServerFlavour.Parse("9.1.0", "");

    private const string Shown = """
        CREATE TABLE `t` (
          `id` int(11) NOT NULL AUTO_INCREMENT COMMENT 'KEY (`x`), CONSTRAINT; AUTO_INCREMENT',
          `n,(` varchar(5) DEFAULT 'a)''b',
          `e` enum('x','y''z') DEFAULT NULL,
          PRIMARY KEY (`id`),
          UNIQUE KEY `u` (`n,(`),
          KEY `k``k` (`e`,`id`),
          FULLTEXT KEY `f` (`n,(`),
          CONSTRAINT `to`odd` FOREIGN KEY (`e`) REFERENCES `o` (`id`) ON DELETE CASCADE,
          CONSTRAINT `to_b` FOREIGN KEY (`e`) REFERENCES `b` (`id`),
          CONSTRAINT `positive` CHECK (`id` > 0)
        ) ENGINE=InnoDB AUTO_INCREMENT=17 DEFAULT CHARSET=utf8mb3 COMMENT='AUTO_INCREMENT=5, ('
        """;

    [Fact]
    public void Only_indexes_and_foreign_keys_are_removed_from_a_definition()
    {
        var table = TableDefinition.Parse(Shown, "s");
        var later = table.LaterIndexes();

        Assert.Equal(["UNIQUE KEY `u` (`n,(`)", "KEY `k``k` (`e`,`id`)", "FULLTEXT KEY `f` (`n,(`)"], later);
        Assert.Equal(
            """
            CREATE TABLE `t` (
              `id` int(11) NOT NULL AUTO_INCREMENT COMMENT 'KEY (`x`), CONSTRAINT; AUTO_INCREMENT',
              `n,(` varchar(5) DEFAULT 'a)''b',
              `e` enum('x','y''z') DEFAULT NULL,
              PRIMARY KEY (`id`),
              CONSTRAINT `positive` CHECK (`id` > 0)
            ) ENGINE=InnoDB AUTO_INCREMENT=17 DEFAULT CHARSET=utf8mb3 COMMENT='AUTO_INCREMENT=5, ('
            """,
            table.Structure([.. later])
        );
        Assert.Equal(" ON DELETE CASCADE", table.ActionsOf("to`odd"));
        Assert.Equal("", table.ActionsOf("to_b"));
    }

    [Fact]
    public void The_auto_increment_value_is_not_part_of_a_definition()
    {
        var before = TableDefinition.Parse(Shown, "s").Digest;

        Assert.Equal(
            before,
            TableDefinition.Parse(Shown.Replace("AUTO_INCREMENT=17 ", "AUTO_INCREMENT=18 "), "s").Digest
        );
        Assert.NotEqual(before, TableDefinition.Parse(Shown.Replace("ON DELETE CASCADE", ""), "s").Digest);
        Assert.NotEqual(before, TableDefinition.Parse(Shown.Replace("varchar(5)", "varchar(6)"), "s").Digest);
    }

    [Theory]
    [InlineData(
        "`n` int NOT NULL AUTO_INCREMENT,\n  PRIMARY KEY (`a`),\n  KEY `by_n` (`n`),\n  KEY `by_b` (`b`)",
        "KEY `by_b` (`b`)"
    )]
    [InlineData("`n` int NOT NULL,\n  UNIQUE KEY `u` (`n`),\n  KEY `by_b` (`b`)", "KEY `by_b` (`b`)")]
    public void An_index_that_the_table_requires_is_not_deferred(string items, string later) =>
        Assert.Equal(
            [later],
            TableDefinition
                .Parse($"CREATE TABLE `t` (\n  `a` int,\n  `b` int,\n  {items}\n) ENGINE=InnoDB", "s")
                .LaterIndexes()
        );

    [Theory]
    [InlineData(
        "ENGINE=InnoDB DEFAULT CHARSET=utf8mb4",
        "ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
    )]
    [InlineData(
        "ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COMMENT=' COLLATE=x'",
        "ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci COMMENT=' COLLATE=x'"
    )]
    [InlineData(
        "ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin",
        "ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin"
    )]
    [InlineData("ENGINE=InnoDB DEFAULT CHARSET=latin1", "ENGINE=InnoDB DEFAULT CHARSET=latin1")]
    public void A_table_keeps_the_collation_that_an_older_server_left_implicit(string options, string kept) =>
        Assert.Equal(
            $"CREATE TABLE `t` (\n  `a` varchar(9)\n) {kept}",
            CollationClause.Keep($"CREATE TABLE `t` (\n  `a` varchar(9)\n) {options}", s_newer)
        );

    [Theory]
    [InlineData(
        "varchar(9) CHARACTER SET utf8mb4 NOT NULL",
        "varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL"
    )]
    [InlineData(
        "varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin",
        "varchar(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"
    )]
    [InlineData("text COMMENT ' CHARACTER SET utf8mb4'", "text COMMENT ' CHARACTER SET utf8mb4'")]
    public void A_column_keeps_the_collation_that_an_older_server_left_implicit(string column, string kept) =>
        Assert.Equal(
            $"CREATE TABLE `t` (\n  `a` {kept}\n) ENGINE=InnoDB",
            CollationClause.Keep($"CREATE TABLE `t` (\n  `a` {column}\n) ENGINE=InnoDB", s_newer)
        );

    // some of these servers reject a collation after a generated column
    [Fact]
    public void A_server_with_the_old_defaults_gets_the_definition_unchanged()
    {
        const string text = "CREATE TABLE `t` (\n  `a` char(9) CHARACTER SET ucs2 GENERATED ALWAYS AS (1) VIRTUAL\n)";

        Assert.Equal(text, CollationClause.Keep(text, ServerFlavour.Parse("10.5.8-MariaDB", "")));
    }

    [Fact]
    public void Views_follow_their_dependencies_and_a_cycle_starts_with_a_placeholder()
    {
        var views = new[] { View("a", "`c`"), View("b", "`t`"), View("c", "`b`"), View("x", "`y`"), View("y", "`x`") };

        var order = ViewOrder.Of([.. views, View("gone", "`nothing`") with { Broken = "no such table" }]);

        Assert.Equal(["b", "c", "a", "y", "x"], order.Views.Select(view => view.Name));
        Assert.Equal(["x"], order.StandIns.Select(view => view.Name));
        Assert.Equal(["gone"], order.Broken.Select(view => view.Name));
    }

    [Fact]
    public void A_routine_gets_a_delimiter_that_does_not_occur_in_its_body()
    {
        var routine = new StoredObject
        {
            Kind = "function",
            Name = "f",
            Sql = "CREATE FUNCTION f() RETURN ';; // $$ %% @@ ;;1;;'",
        };
        var schema = new SchemaModel
        {
            Name = "s",
            CharacterSet = "utf8mb4",
            Collation = "utf8mb4_bin",
            Tables = [],
            Sequences = [],
            Views = [],
            Routines = [routine],
            Triggers = [],
            Events = [],
        };

        Assert.Contains(
            $"DELIMITER ;;2;;\n{routine.Sql}\n;;2;;\nDELIMITER ;\n",
            CodeText.Code(schema)!,
            StringComparison.Ordinal
        );
        Assert.Null(CodeText.Events(schema));
    }

    private static StoredObject View(string name, string reads) =>
        new()
        {
            Kind = "view",
            Name = name,
            Sql = $"CREATE VIEW `{name}` AS select 1 from {reads}",
            Columns = ["1"],
        };
}
