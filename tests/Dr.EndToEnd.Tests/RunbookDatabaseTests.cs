using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Runs the runbooks for Rancher's database as written.</summary>
[Collection(Lanes.Databases)]
public sealed class RunbookDatabaseTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_lost_rancher_database_is_restored_by_its_runbook()
    {
        await using var lost = await MariaDbServer.StartAsync(cancellationToken: Stop);
        await lost.ExecuteAsync("CREATE DATABASE cattle CHARACTER SET utf8mb3", null, Stop);
        await Dataset.FilledCattle.LoadAsync(lost, "cattle", Stop);
        var fingerprint = await SchemaFingerprint.OfAsync(lost, "cattle", Stop);
        await using var stage = DatabaseStage.Create(lost, "cattle");
        (await stage.Stage.BackUpAsync(Stop)).AssertExitCode(0);
        await lost.KillAsync(Stop);
        await using var target = await MariaDbServer.StartAsync(Dataset.Roomy, Stop);
        stage.Aim(target);
        var workstation = new Workstation(stage.Stage);
        File.Copy(stage.Stage.Machines.Inventory, stage.Stage.File("new-database.yaml"));
        workstation.PutMariaDb(target, "new-database.cnf");

        await PageRun.FollowAsync("rancher-database-lost", workstation, Stop);

        SchemaFingerprint.Same(fingerprint, await SchemaFingerprint.OfAsync(target, "cattle", Stop));
    }
}
