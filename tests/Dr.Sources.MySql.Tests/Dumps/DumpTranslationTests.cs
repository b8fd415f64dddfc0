using Dr.Errors;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Dumps;
using Dr.Sources.MySql.Format.Scripts;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Tests.Dumps;

/// <summary>The statements of a dump, classified by their text.</summary>
public sealed class DumpTranslationTests
{
    [Theory]
    [InlineData(
        "/*!50106 CREATE*/ /*!50117 DEFINER=`a b`@`%`*/ /*!50106 EVENT `e` ON SCHEDULE EVERY 1 DAY DO SELECT 1 */",
        true
    )]
    [InlineData("/*!50106 DROP EVENT IF EXISTS `e` */", true)]
    [InlineData("CREATE DEFINER = root@localhost EVENT e ON SCHEDULE EVERY 1 DAY DO SELECT 1", true)]
    [InlineData("create or replace event e ON SCHEDULE EVERY 1 DAY DO SELECT 1", true)]
    [InlineData("ALTER EVENT e DISABLE", true)]
    [InlineData("CREATE DEFINER=\"root\"@\"localhost\" EVENT \"e\" ON SCHEDULE EVERY 1 DAY DO SELECT 1", true)]
    [InlineData("CREATE /* nightly */ EVENT e ON SCHEDULE EVERY 1 DAY DO SELECT 1", true)]
    [InlineData("CREATE TABLE `event` (id INT)", false)]
    [InlineData(
        "/*!50003 CREATE*/ /*!50017 DEFINER=`event`@`event`*/ /*!50003 TRIGGER event BEFORE INSERT ON t FOR EACH ROW SET @a = 1 */",
        false
    )]
    [InlineData("INSERT INTO t VALUES ('CREATE EVENT e')", false)]
    public void An_event_is_recognized_in_any_spelling(string statement, bool isOfAnEvent) =>
        Assert.Equal(isOfAnEvent, Statement(statement).Object == "EVENT");

    [Theory]
    [InlineData("USE cattle", "cattle")]
    [InlineData("USE `a``b```", "a`b`")]
    [InlineData("USE \"a\"\"b`\"", "a\"b`")]
    [InlineData("SELECT 1", null)]
    public void The_full_name_of_the_schema_that_a_dump_selects_is_parsed(string statement, string? name) =>
        Assert.Equal(name, Statement(statement).Schema);

    // with --compatible=ansi, names are in double quotes
    [Theory]
    [InlineData("USE `cattle`", "USE `back`")]
    [InlineData("USE \"cattle\"", "USE `back`")]
    [InlineData(
        "CREATE DATABASE /*!32312 IF NOT EXISTS*/ \"cattle\" /*!40100 DEFAULT CHARACTER SET latin1 */",
        "ALTER DATABASE `back` CHARACTER SET latin1"
    )]
    public void A_dump_restored_under_another_name_leaves_the_old_schema_untouched(string statement, string prepared)
    {
        var server = ServerFlavour.Parse("10.11.6-MariaDB", "");
        var translation = new DumpTranslation([new SchemaPlan("cattle", "back")], server);

        Assert.Equal(prepared, translation.Prepare(Statement(statement)));
    }

    // as stock tools write them for a schema with an unfinished restore
    [Theory]
    [InlineData("DROP TABLE IF EXISTS `dr_restore_journal`", true)]
    [InlineData("CREATE TABLE `dr_restore_journal` (\n  `what` varchar(512) NOT NULL\n)", true)]
    [InlineData("LOCK TABLES `dr_restore_journal` WRITE", true)]
    [InlineData("/*!40000 ALTER TABLE `dr_restore_journal` DISABLE KEYS */", true)]
    [InlineData("INSERT INTO `dr_restore_journal` VALUES\n('run','run-1',0,'2026-12-22 02:00:00')", true)]
    [InlineData("/*!40000 ALTER TABLE \"dr_restore_journal\" DISABLE KEYS */", true)]
    [InlineData("INSERT INTO `dr_restore_journals` VALUES (1)", false)]
    [InlineData("INSERT INTO `notes` VALUES ('DROP TABLE `dr_restore_journal`')", false)]
    public void The_journal_of_another_run_is_not_restored(string statement, bool isLeftOut)
    {
        var server = ServerFlavour.Parse("10.11.6-MariaDB", "");
        var translation = new DumpTranslation([new SchemaPlan("cattle", "cattle")], server);

        Assert.Equal(isLeftOut ? null : statement, translation.Prepare(Statement(statement)));
    }

    // as `--master-data` writes them, and mysqldump on a server with GTIDs
    [Theory]
    [InlineData("CHANGE MASTER TO MASTER_LOG_FILE='binlog.000002', MASTER_LOG_POS=4711")]
    [InlineData("SET GLOBAL gtid_slave_pos='0-1-5'")]
    [InlineData("SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5'")]
    public void Statements_that_would_change_the_server_are_skipped_and_reported(string statement)
    {
        var server = ServerFlavour.Parse("10.11.6-MariaDB", "");
        var translation = new DumpTranslation([new SchemaPlan("cattle", "cattle")], server);

        Assert.Null(translation.Prepare(Statement(statement)));

        Assert.Equal("mysql.statement-left-out", Assert.Single(translation.Left).Code);
    }

    // In each row, ~ is a place where the schema is named.
    [Theory]
    [InlineData("REPLACE INTO ~.`account` VALUES (1.5, 'cattle.account')")]
    [InlineData("insert ignore into ~ . account values (~.f(1))")]
    [InlineData("INSERT ~.t SELECT a.x FROM ~.a, ~.b JOIN ~.c ON b.x = c.x, ~.d WHERE a.x = d.x")]
    [InlineData("DROP TABLE IF EXISTS ~.a, ~.b")]
    [InlineData("LOCK TABLES ~.a WRITE, ~.b WRITE")]
    [InlineData("/*!40000 ALTER TABLE ~.a DISABLE KEYS */")]
    [InlineData("TRUNCATE ~.a")]
    [InlineData("UPDATE ~.a, ~.b SET a.x = 1, b.x = ~.a.y")]
    [InlineData("DELETE FROM ~.a /* it's cattle.a */ WHERE a.x = 1")]
    [InlineData(
        "CREATE TABLE ~.a (id INT DEFAULT nextval(~.s), FOREIGN KEY (id) REFERENCES ~.b (id) ON UPDATE CASCADE)"
    )]
    [InlineData("CREATE TABLE a LIKE ~.b")]
    [InlineData("CREATE TABLE m (id INT) ENGINE=MERGE UNION=(~.a, ~.b)")]
    [InlineData("CREATE INDEX i ON ~.a (x)")]
    [InlineData("SELECT SETVAL(~.s, 1001, 0), NEXT VALUE FOR ~.s")]
    [InlineData(
        "/*!50001 CREATE ALGORITHM=UNDEFINED */ /*!50001 VIEW ~.v AS select ~.a.x from ((~.a join ~.b on(a.x = b.x))) */"
    )]
    [InlineData("CREATE VIEW v AS SELECT cattle.id, EXTRACT(YEAR FROM cattle.born), sequence, cattle.x FROM ~.cattle")]
    [InlineData(
        "CREATE TRIGGER ~.t AFTER UPDATE ON ~.a FOR EACH ROW BEGIN IF NEW.x LIKE OLD.x THEN DELETE FROM ~.log; END IF; END"
    )]
    [InlineData(
        "CREATE PROCEDURE ~.p() BEGIN CALL ~.q; INSERT INTO t VALUES (REPLACE(a.x, 1, 2)) ON DUPLICATE KEY UPDATE t.a = 1, t.b = 2; END"
    )]
    public void Every_name_of_a_renamed_schema_is_rewritten_and_nothing_else(string template)
    {
        foreach (var written in new[] { "cattle", "`cattle`", "\"cattle\"" })
        {
            var prepared = Translation(new("cattle", "back")).Prepare(Statement(template.Replace("~", written)));

            Assert.Equal(template.Replace("~", "`back`"), prepared);
        }
    }

    [Theory]
    [InlineData("DROP DATABASE cattle")]
    [InlineData("/*!40000 DROP DATABASE IF EXISTS `cattle`*/")]
    [InlineData("/*M!999999\\- enable the sandbox mode */ \n\n/*!40000 DROP DATABASE IF EXISTS `cattle`*/")]
    [InlineData("drop /* all */ schema other")]
    [InlineData("CREATE OR REPLACE DATABASE cattle")]
    public void A_dump_never_drops_a_schema(string statement) =>
        Assert.Null(Translation(new("cattle", "back")).Prepare(Statement(statement)));

    [Theory]
    [InlineData("INSERT INTO other.t VALUES (1)", false, false)]
    [InlineData("DROP TABLE a, other.t", false, false)]
    [InlineData("ALTER TABLE a RENAME TO other.a", false, false)]
    [InlineData("CREATE VIEW other.v AS SELECT 1", false, false)]
    [InlineData("CREATE VIEW v AS SELECT * FROM other.t", true, true)]
    [InlineData("CREATE TABLE a (id INT REFERENCES other.t (id))", true, true)]
    [InlineData("CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DELETE FROM other.t", true, true)]
    [InlineData("CALL clean_up()", true, false)]
    [InlineData("EXECUTE IMMEDIATE 'DROP DATABASE cattle'", true, false)]
    [InlineData("PREPARE s FROM 'DROP DATABASE cattle'", true, false)]
    [InlineData("RENAME TABLE a TO b", true, false)]
    [InlineData("DROP USER event", true, false)]
    [InlineData("SET @a = 1; DROP DATABASE cattle", true, false)]
    public void A_statement_that_reaches_outside_the_schema_is_refused_under_a_rename(
        string sql,
        bool runsOnEmpty,
        bool runsOverExisting
    )
    {
        Assert.False(Runs(new("cattle", "back")));
        Assert.Equal(
            (runsOnEmpty, runsOverExisting),
            (Runs(new("cattle", "cattle")), Runs(new("cattle", "cattle", 3)))
        );

        bool Runs(SchemaPlan schema) =>
            Record.Exception(() => Translation(schema).Prepare(Statement(sql))) is not { } refused
            || Assert.IsType<DrException>(refused).Code != ErrorCode.Usage;
    }

    [Theory]
    [InlineData("ON COMPLETION NOT PRESERVE ENABLE DO DO 1", "ON COMPLETION NOT PRESERVE DISABLE DO DO 1")]
    [InlineData("COMMENT 'enable' DO DO 1", "DISABLE COMMENT 'enable' DO DO 1")]
    [InlineData("DISABLE ON SLAVE DO DO 1", "DISABLE ON SLAVE DO DO 1")]
    public void A_trial_load_creates_events_disabled(string written, string prepared)
    {
        const string Head = "CREATE EVENT enable ON SCHEDULE EVERY 1 DAY ";
        var trial = new DumpTranslation([new("cattle", "trial")], ServerFlavour.Parse("10.11.6-MariaDB", ""))
        {
            IsTrial = true,
        };

        Assert.Equal(Head + prepared, trial.Prepare(Statement(Head + written)));
    }

    private static DumpStatement Statement(string text) => new(text, SqlQuoting.Default);

    private static DumpTranslation Translation(SchemaPlan schema) =>
        new([schema], ServerFlavour.Parse("10.11.6-MariaDB", ""));
}
