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
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_lost_rancher_database_is_restored_by_its_runbook()
    {
        await using var lost = await MariaDbServer.StartAsync(cancellationToken: Cancellation);
        await lost.ExecuteAsync("CREATE DATABASE cattle CHARACTER SET utf8mb3", null, Cancellation);
        await Dataset.FilledCattle.LoadAsync(lost, "cattle", Cancellation);
        var fingerprint = await SchemaFingerprint.OfAsync(lost, "cattle", Cancellation);
        await using var stage = DatabaseStage.Create(lost, "cattle");
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await lost.KillAsync(Cancellation);
        await using var target = await MariaDbServer.StartAsync(Dataset.Roomy, Cancellation);
        stage.Aim(target);
        var workstation = new Workstation(stage.Stage);
        File.Copy(stage.Stage.Machines.Inventory, stage.Stage.File("inventory.yaml"));
        workstation.PutMariaDb(target, "new-database.cnf");

        await PageRun.FollowAsync("rancher-database-lost", workstation, Cancellation);

        SchemaFingerprint.Same(fingerprint, await SchemaFingerprint.OfAsync(target, "cattle", Cancellation));
    }
}
