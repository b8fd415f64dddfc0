using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>Runs the runbooks for the store and the identity as written.</summary>
public sealed class RunbookStoreTests(SharedSource source, SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task A_store_that_an_attacker_encrypted_is_replaced_by_following_the_runbook()
    {
        await using var stage = await BackedUpAsync();
        Directory.CreateDirectory(stage.File("second-copy"));
        stage.Configure(settings =>
            settings with
            {
                Rest = "copies: [{name: offsite, file: {directory: second-copy}}]",
            }
        );
        (await stage.Service("copy", Stage.Cluster).RunAsync(Cancellation)).AssertExitCode(0);
        Directory.CreateDirectory(stage.File("new-store"));
        foreach (var file in Directory.GetFiles(stage.Store, "*.age", SearchOption.AllDirectories))
        {
            Bits.Flip(file);
        }

        Write(stage, "dr-new.yaml", settings => settings with { Store = ["file: { directory: new-store }"] });

        await PageRun.FollowAsync("store-lost", new Workstation(stage), Cancellation);
    }

    [Fact, Slow]
    public async Task A_lost_identity_is_fetched_from_escrow_or_replaced_by_following_the_runbook()
    {
        await using var stage = await BackedUpAsync();
        await File.WriteAllLinesAsync(stage.File("recipients.txt"), stage.Settings.Recipients, Cancellation);
        Directory.CreateDirectory(stage.File("escrow"));
        File.Move(stage.Identity, stage.File("escrow/recovery.age"));
        stage.Configure(settings => settings with { RecipientsFile = "recipients.txt" });
        Write(stage, "dr-escrow.yaml", settings => settings with { Identity = "escrow/recovery.age" });
        Write(stage, "dr-new-identity.yaml", settings => settings with { Identity = "new-keys/recovery.age" });

        await PageRun.FollowAsync("identity-lost", new Workstation(stage), Cancellation);
    }

    [Fact, Slow]
    public async Task The_post_restore_checklist_creates_a_point_that_can_be_opened()
    {
        await using var stage = await source.StageAsync();
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        (await stage.Service("kit").RunAsync(Cancellation)).AssertExitCode(0);
        Directory.Delete(stage.File("keys"), recursive: true);
        File.Delete(stage.File("dr.yaml"));
        await PageRun.FollowAsync("after-the-restore", new Workstation(stage), Cancellation);
    }

    [Fact]
    public async Task The_minimal_dr_yaml_in_the_runbook_index_is_enough_to_open_a_point()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        File.Move(stage.Identity, stage.File("recovery.age"));
        File.Move(stage.TrustedKey, stage.File("signing.pub.pem"));
        var tree = await File.ReadAllTextAsync(Path.Combine(Workstation.Pages, "README.md"), Cancellation);
        var lines = tree.Split("```yaml\n")[1].Split("```")[0];
        var here = lines.Replace("/mnt/recovery-points", stage.Store, StringComparison.Ordinal);
        await File.WriteAllTextAsync(stage.File("dr.yaml"), here, Cancellation);

        (await stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(0);
    }

    private async Task<Stage> BackedUpAsync()
    {
        var stage = await source.StageAsync();
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        return stage;
    }

    private static void Write(Stage stage, string name, Func<Settings, Settings> change) =>
        File.WriteAllText(stage.File(name), change(stage.Settings).Text());
}
