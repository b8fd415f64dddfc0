using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Journey;

/// <summary>
/// What the stages share: a cluster that encrypts its Secrets, Gitea as the tutorial's <c>shop</c>, MariaDB as <c>blog</c>, and the machine
/// on which a user types the tutorial's commands.
/// </summary>
internal sealed class JourneySite : IAsyncDisposable
{
    /// <summary>Of a file that never changes. A backup that uploads it again does not continue the old repository.</summary>
    public const int UnchangedSize = 8 << 20;

    private const string ShopDatabase = "shop/postgres:/pgdata";

    // The first backup and its proof take about two minutes on two idle cores.
    private static readonly TimeSpan s_proofTimeout = TimeSpan.FromMinutes(12);

    private readonly JourneyLog _log;

    public JourneySite(JourneyLog log)
    {
        _log = log;
        Cluster = new KubeadmSite
        {
            IsKept = Environment.GetEnvironmentVariable("DR_JOURNEY_KEEP") == "1",
            Observer = log.Record,
            Columns = "100",
        };
        Shop = new LabGitea(Cluster, "shop");
        Blog = new LabBlog(Cluster);
        Machine = new PackagedMachine(Cluster, 7);
        Tutorial = User.Open("getting-started");
    }

    public KubeadmSite Cluster { get; }

    public ApprovedScreens Screens { get; } = new("journey");

    public LabGitea Shop { get; }

    public LabBlog Blog { get; }

    public PackagedMachine Machine { get; private set; }

    /// <summary>Root on <see cref="Machine"/>.</summary>
    public GuideReader User => Machine.Reader;

    /// <summary>The blocks that no stage has run yet.</summary>
    public Guide Tutorial { get; private set; }

    public int ControlPlane { get; private set; } = 1;

    public string LabName => Cluster.Environment["DR_LAB"];

    public async Task InstallAsync()
    {
        await Cluster.CreateAsync("1", "--encrypt");
        await Cluster.StartDetachedDriverAsync();
        await Cluster.LabAsync("ssh", "1", $"head -c {UnchangedSize} /dev/urandom >/srv/data/files/unchanged");
        await Task.WhenAll(Shop.InstallAsync(), Blog.InstallAsync());
        await Shop.AddAsync("first");
        await Blog.AddAsync("first");
        await Machine.PrepareAsync();
    }

    /// <summary>Continues the tutorial's rebuild on another machine.</summary>
    public async Task MoveAsync(int machine, int controlPlane)
    {
        ControlPlane = controlPlane;
        Shop.Node = controlPlane;
        Machine = new PackagedMachine(Cluster, machine);
        Tutorial = User.Open("getting-started").SkipUntil("dr-restore inventory");
        await Machine.PrepareAsync();
    }

    /// <summary>
    /// Waits until the service has proven a point with all volumes. If their copy takes long, it proves a point without them first.
    /// </summary>
    /// <param name="earlier">Only a point with a later id counts.</param>
    /// <returns>Its id.</returns>
    public async Task<string> AwaitProvenAsync(string earlier = "0")
    {
        // Asking Dr would take the CPU time that the proof needs.
        var script = $"""
            cd /mnt/recovery-points/production
            for proof in proofs/*/*-proven.json.sig; do
              point=$(basename "$(dirname "$proof")")
              if [[ $point > {earlier} ]] && [ -e "$proof" ] && ! grep -q 'isPending.: *true' "points/$point/manifest.json"; then
                journalctl -u dr-service | grep -q "WorkDone.*prove of .*$point" && exec echo "$point"
              fi
            done
            exit 1
            """;
        var result = await new Poll(TimeProvider.System, s_proofTimeout, TimeSpan.FromSeconds(3)).UntilAsync(
            () => Cluster.TryAsync("ssh", $"{Machine.Number}", script),
            found => found.ExitCode == 0,
            TestContext.Current.CancellationToken
        );
        Assert.True(result.ExitCode == 0, $"the service has proven no new point within {s_proofTimeout}");
        return result.Output.Trim();
    }

    /// <summary>Runs a command of Dr with <c>--json</c>.</summary>
    public async Task<JsonNode> QueryAsync(string command) =>
        JsonNode.Parse(await Cluster.LabAsync("ssh", $"{Machine.Number}", $"{command} --json"))!;

    /// <summary>Waits until Dr says that it can restore the objects and the shop's database as they are now.</summary>
    /// <param name="options">Of <c>dr-restore list</c>.</param>
    /// <returns>That moment.</returns>
    public async Task<DateTimeOffset> AwaitCoveredAsync(string options = "")
    {
        var now = TimeProvider.System.GetUtcNow();
        var isCovered = await new Poll(TimeProvider.System, Waiting.WaitTimeout, TimeSpan.FromSeconds(3)).UntilAsync(
            async () =>
            {
                var list = await Cluster.TryAsync("ssh", $"{Machine.Number}", $"dr-restore list --json {options}");
                var windows = JsonNode.Parse(list.Output)!["covered"]?.AsArray() ?? [];
                var reached = windows.Where(window => (DateTimeOffset)window!["until"]! > now);
                return reached
                    .Select(window => $"{window!["source"]}")
                    .ToHashSet()
                    .IsSupersetOf(["etcd", ShopDatabase]);
            },
            TestContext.Current.CancellationToken
        );
        Assert.True(isCovered, $"the stored changes of etcd or {ShopDatabase} do not reach {now:O}");
        return now;
    }

    /// <summary>Asserts that Gitea has every issue that it acknowledged before a moment, and that the rest is lost only from its end.</summary>
    public async Task AssertHasIssuesAsync(Dictionary<string, DateTimeOffset> acknowledged, DateTimeOffset before)
    {
        var found = await Shop.ListIssuesAsync();
        var lost = acknowledged.OrderBy(issue => issue.Value).SkipWhile(issue => found.Contains(issue.Key)).ToList();

        Assert.DoesNotContain(lost, issue => issue.Value < before);
        Assert.DoesNotContain(lost, issue => found.Contains(issue.Key));
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        if (Cluster.IsKept)
        {
            var lab = $"DR_LAB={LabName} {Path.GetRelativePath(Lab.Root, Lab.KubeadmScript)}";
            _log.Print(
                $"the lab is kept. Log in to Dr's machine with `{lab} ssh {Machine.Number}`, and remove it with `{lab} down`"
            );
        }
    }
}
