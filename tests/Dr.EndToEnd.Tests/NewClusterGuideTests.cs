using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The guide that moves an application while its old cluster still runs.</summary>
[Slow]
public sealed class NewClusterGuideTests : TwoClusters
{
    [Fact]
    public async Task A_missing_application_moves_with_the_files_of_its_last_backup()
    {
        await InstallAsync(Old, "shop");
        await BackUpAsync();
        await File.WriteAllTextAsync(Stage.File("old-shop/password"), "last", Cancellation);
        using var shell = OpenShell();
        var guide = Read(shell).Open("move-applications");

        await RunOnOtherNodeAsync(guide, "--dry-run");
        await guide.RunNextAsync("dr-service backup");
        await RunOnOtherNodeAsync(guide, "--replicas=1");

        Assert.Equal("last old old.example oldx1", await StateAsync("shop"));
    }

    [Fact]
    public async Task An_installed_application_gets_only_its_data()
    {
        await InstallAsync(Old, "shop");
        await InstallAsync(New, "shop");
        await BackUpAsync();
        using var shell = OpenShell();

        await Read(shell).Open("move-applications").SkipUntil("--data-only").RunRestAsync();

        Assert.Equal("old old new.example newx1", await StateAsync("shop"));
    }

    /// <summary>Both nodes are this machine. The new one must not see the old one's directory.</summary>
    private async Task RunOnOtherNodeAsync(Guide guide, string text)
    {
        var directory = Stage.File("old-shop");
        Directory.Move(directory, Stage.File("hidden"));
        await guide.RunNextAsync(text);
        if (!Directory.Exists(directory))
        {
            Directory.Move(Stage.File("hidden"), directory);
        }
    }

    private PageShell OpenShell()
    {
        var workstation = new Workstation(Stage);
        workstation.PutKubectl();
        return new PageShell(
            workstation.Folder,
            new Dictionary<string, string>(workstation.Environment)
            {
                ["PATH"] = $"{workstation.Environment["PATH"]}:{Stage.Environment["PATH"]}",
                ["KUBECONFIG"] = Old.Kubeconfig,
            }
        );
    }

    private GuideReader Read(PageShell shell) =>
        new(shell)
        {
            Examples =
            {
                ["new.conf"] = New.Kubeconfig,
                ["deployment/web"] = "statefulset/db",
                ["as-dr-service dr-service backup production"] = "dr-service backup",
                // No pod runs in these clusters.
                ["--from latest"] = "--from latest --wait 0",
            },
        };
}
