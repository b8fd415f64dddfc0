using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Tests;

/// <summary>Parsing of what a server reports about itself, an account and its cluster.</summary>
public sealed class ServerSurveyTests
{
    [Theory]
    [InlineData("10.11.11-MariaDB-0+deb12u1-log", "Debian 12", FlavourName.MariaDb, "10.11.11", true, false)]
    [InlineData("5.5.5-10.3.39-MariaDB", "", FlavourName.MariaDb, "10.3.39", false, false)]
    [InlineData("8.4.3-3", "Percona Server (GPL)", FlavourName.Percona, "8.4.3", false, true)]
    [InlineData("5.7.44-log", "MySQL Community Server", FlavourName.MySql, "5.7.44", false, false)]
    [InlineData("9.1.0", "(Debian)", FlavourName.MySql, "9.1.0", false, true)]
    public void A_server_is_identified_by_its_version_strings(
        string version,
        string comment,
        FlavourName name,
        string number,
        bool hasStage,
        bool hasInstanceLock
    )
    {
        var flavour = ServerFlavour.Parse(version, comment);

        Assert.Equal((name, number), (flavour.Name, $"{flavour.Version}"));
        Assert.Equal((hasStage, hasInstanceLock), (flavour.HasBackupStage, flavour.HasInstanceLock));
    }

    [Fact]
    public void Grants_cover_what_they_name_and_nothing_else()
    {
        var grants = Grants.Parse([
            "GRANT PROCESS, BINLOG MONITOR ON *.* TO `dr`@`%` IDENTIFIED BY PASSWORD 'x'",
            "GRANT SELECT, SHOW VIEW ON `cat\\_tle`.* TO `dr`@`%`",
            "GRANT SELECT (a, b), TRIGGER ON `test_%`.* TO `dr`@`%`",
            "GRANT SELECT ON `mysql`.`proc` TO `dr`@`%`",
            "GRANT ALL PRIVILEGES ON \"own\".* TO \"dr\"@\"%\" WITH GRANT OPTION",
            "GRANT EVENT ON `tick```.* TO `dr`@`%`",
            "GRANT `role` TO `dr`@`%`",
        ]);

        Assert.True(grants.HasGlobal("RELOAD", "PROCESS"));
        Assert.False(grants.HasGlobal("RELOAD"));
        Assert.True(grants.Has("cat_tle", "SHOW VIEW"));
        Assert.False(grants.Has("catxtle", "SHOW VIEW"));
        Assert.True(grants.Has("test_1", "TRIGGER"));
        Assert.False(grants.Has("test_1", "EVENT"));
        Assert.True(grants.HasOnTable("mysql", "proc", "SELECT"));
        Assert.False(grants.HasOnTable("mysql", "user", "SELECT"));
        Assert.True(grants.Has("own", "EVENT"));
        Assert.True(grants.Has("tick`", "EVENT"));
    }

    [Fact]
    public void A_privilege_that_MySQL_revoked_for_one_schema_is_not_held_there()
    {
        var grants = Grants.Parse([
            "GRANT SELECT, TRIGGER ON *.* TO `dr`@`%`",
            "REVOKE TRIGGER ON `cattle`.* FROM `dr`@`%`",
        ]);

        Assert.True(grants.Has("cattle", "SELECT"));
        Assert.False(grants.Has("cattle", "TRIGGER"));
        Assert.True(grants.Has("others", "TRIGGER"));
    }

    [Theory]
    [InlineData(0, 0, 0, 900, false)]
    [InlineData(0, 0, 900, 0, true)]
    [InlineData(10, 0, 0, 900, true)]
    [InlineData(0, 10, 900, 0, false)]
    public void A_Galera_node_is_the_writer_if_it_has_local_writes_or_had_them_and_the_cluster_is_idle(
        int sends,
        int receives,
        int sent,
        int received,
        bool isWriter
    )
    {
        var before = new GaleraState(3, "Primary", "Synced", true, "", "", false, sent, received);

        var after = before with { Sent = sent + sends, Received = received + receives };

        Assert.Equal(isWriter, after.Since(before).IsWriter);
    }
}
