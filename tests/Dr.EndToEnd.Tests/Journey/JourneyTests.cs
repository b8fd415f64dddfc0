using Dr.Testing;

namespace Dr.EndToEnd.Tests.Journey;

/// <summary>
/// The README's installation and then the whole tutorial, on one kubeadm lab and with the Debian package. The applications and their
/// writers are the judges. <c>./test.sh --journey</c> runs it.
/// </summary>
[Trait(Tier.Name, Tier.Journey)]
public sealed class JourneyTests
{
    [Fact]
    public async Task The_commands_of_the_readme_and_the_tutorial_keep_their_promises()
    {
        using var log = new JourneyLog();
        await using var site = new JourneySite(log);
        var protection = new ProtectionStages(site);
        var mistakes = new MistakeStages(site);
        var disaster = new DisasterStages(site);

        await new StageRunner(site, log).RunAsync(
            new("install", site.InstallAsync),
            new("protect", protection.ProtectAsync),
            new("rollback", mistakes.RollBackUpgradeAsync),
            new("undo", mistakes.UndoRollbackAsync),
            new("table", mistakes.ReturnBeforeDroppedTableAsync),
            new("browse", mistakes.LookInsideAsync),
            new("deletion", mistakes.UndoDeletionAsync),
            new("night", protection.BackUpAndProveAsync),
            new("prune", protection.CopyAndPruneAsync),
            new("loss", disaster.LoseSiteAsync),
            new("rebuild", disaster.RebuildAsync),
            new("protect-again", disaster.ProtectAgainAsync),
            new("data-only", disaster.RestoreOnlyDataAsync)
        );

        site.Screens.AssertApproved();
    }
}
