using System.Globalization;
using System.Text.RegularExpressions;

namespace Dr.EndToEnd.Tests.Journey;

/// <summary>The stages that undo a mistake in the running cluster.</summary>
internal sealed partial class MistakeStages(JourneySite site)
{
    private const string Repository = "data/gitea-repositories/lab/create-first.git";
    private const string Digest = "find . -type f | LC_ALL=C sort | xargs sha256sum";

    private string[] _upgraded = [];
    private string _undo = "";

    public async Task RollBackUpgradeAsync()
    {
        var backup = "";
        var objects = await site.Shop.ListObjectsAsync();
        await site.Shop.WriteDuringAsync(async () => backup = await site.Tutorial.RunNextAsync("--namespace shop"));
        var moment = Moment().Match(backup).Groups[1].Value;
        await site.Shop.UpgradeAsync("version=2");
        await site.Shop.AddAsync("upgraded");
        await site.Blog.AddAsync("upgraded");
        _upgraded = await site.Shop.ReadStateAsync();
        // The migration has deleted it.
        Assert.DoesNotContain("attach-first", _upgraded);

        // The cluster encrypts its Secrets.
        site.User.Examples["dr-restore rollback"] = "dr-restore rollback --kit rescue-kit.tar";
        site.User.Examples["2026-12-24T14:30:05.120Z"] = moment;
        var plan = await site.User.RunAsync(
            $"dr-restore rollback namespace/shop --at {moment} --kit rescue-kit.tar --dry-run"
        );
        var report = await site.Tutorial.RunNextAsync("rollback namespace/shop --at");

        _undo = report.Trim().Split('\n')[^1];
        await site.Shop.AssertHasStateOfAsync(DateTimeOffset.Parse(moment, CultureInfo.InvariantCulture));
        Assert.Equal(["attach-first", "create-first", "push-first"], (await site.Shop.ListAsync()).Where(IsAdded));
        Assert.Equal(objects, await site.Shop.ListObjectsAsync());
        await site.Blog.AssertWholeAsync();
        site.Screens.Compare("backup-namespace", backup);
        site.Screens.Compare("rollback-plan", plan);
        site.Screens.Compare("rollback", report);
    }

    public async Task UndoRollbackAsync()
    {
        await site.Shop.AddAsync("undone");
        site.User.Examples["run-20261224T144210Z-926598"] = UndoneRun().Match(_undo).Groups[1].Value;

        site.Screens.Compare("undo", await site.Tutorial.RunNextAsync("rollback namespace/shop --from"));

        Assert.Equal(_upgraded, await site.Shop.ReadStateAsync());
    }

    public async Task ReturnBeforeDroppedTableAsync()
    {
        await site.AwaitCoveredAsync();
        await site.Shop.AddAsync("kept");
        var state = await site.Shop.ReadStateAsync();
        var issues = await site.Shop.ReportUntilAsync("table", () => site.Shop.QueryAsync("DROP TABLE issue"));
        await site.AwaitCoveredAsync();

        var history = await site.Tutorial.RunNextAsync("dr-restore history");
        var drop = Assert.Single(
            history.Split('\n'),
            line => line.Contains("DROP TABLE gitea.public.issue", StringComparison.Ordinal)
        );
        site.User.Examples["2026-12-24T15:02:41.337Z"] = Moment().Match(drop).Groups[1].Value;
        site.Screens.Compare("rollback-claim", await site.Tutorial.RunNextAsync("rollback pvc/shop/postgres"));

        await site.AssertHasIssuesAsync(issues, DateTimeOffset.MaxValue);
        Assert.Equal(state, await site.Shop.ReadStateAsync());
    }

    public async Task LookInsideAsync()
    {
        // The rollback has ended with a backup, so only the log has this change.
        await site.Shop.QueryAsync("UPDATE issue SET name = 'renamed' WHERE name = 'table-0'");
        await site.AwaitCoveredAsync();
        site.User.Examples["orders"] = "issue";
        site.User.Examples["data/uploads"] = $"gitea/{Repository}";
        site.User.Examples["dr-restore sql"] = "echo \"SELECT 'title=' || name FROM issue\" | dr-restore sql";

        var output = await site.Tutorial.RunNextAsync("dr-restore get");

        var titles = await site.Shop.ListIssuesAsync();
        var dump = await site.User.RunAsync("cat issue.sql");
        Assert.Contains("renamed", titles);
        Assert.Equal(titles.Order(), Title().Matches(output).Select(match => match.Groups[1].Value).Order());
        Assert.All(titles, title => Assert.Contains($"\t{title}\t", dump, StringComparison.Ordinal));
        Assert.Equal(
            await site.Cluster.LabAsync("ssh", "1", $"cd /srv/shop/gitea/{Repository} && {Digest}"),
            await site.User.RunAsync($"cd {Repository}; {Digest}")
        );
    }

    public async Task UndoDeletionAsync()
    {
        var state = await site.Shop.ReadStateAsync();
        var deleted = DateTimeOffset.MaxValue;
        var issues = await site.Shop.ReportUntilAsync(
            "deletion",
            () =>
            {
                deleted = TimeProvider.System.GetUtcNow();
                return DeleteShopAsync();
            }
        );

        site.User.Examples["dr-restore restore"] = "dr-restore restore --kit rescue-kit.tar";
        site.Screens.Compare("deletion", await site.Tutorial.RunNextAsync("--before-deletion"));

        await site.AssertHasIssuesAsync(issues, deleted);
        Assert.Equal(state, await site.Shop.ReadStateAsync());
        await site.Shop.UpgradeAsync("comment=next");
        await site.Shop.AddAsync("restored");
    }

    /// <summary>Whether the name is from <c>AddAsync</c>. The writer's names end with a number.</summary>
    private static bool IsAdded(string name) => name.Contains('-') && !char.IsAsciiDigit(name[^1]);

    [GeneratedRegex(@"--at (\d{4}-\S+)")]
    private static partial Regex Moment();

    [GeneratedRegex(@"^\s*dr-restore rollback namespace/shop --from (run-\S+) --kit /root/rescue-kit.tar$")]
    private static partial Regex UndoneRun();

    [GeneratedRegex(@"title=(\S+)")]
    private static partial Regex Title();

    /// <summary>Also deletes its volumes, as a provisioner does.</summary>
    private async Task DeleteShopAsync()
    {
        await site.Cluster.KubectlAsync("delete", "namespace", "shop");
        await site.Cluster.KubectlAsync("delete", "pv", "shop-gitea", "shop-postgres");
        await site.Cluster.LabAsync("ssh", "1", "rm -r /srv/shop");
        await site.Cluster.LabAsync("ssh", "2", "rm -r /srv/shop");
    }
}
