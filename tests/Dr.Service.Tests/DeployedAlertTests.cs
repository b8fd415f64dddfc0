using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Service.Tests.Alerts;
using Dr.Service.Tests.Pages;
using Dr.Service.Tests.Running;
using Dr.Service.Tests.Telemetry;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Service.Tests;

/// <summary>The rules and the dashboard that operators install.</summary>
public sealed partial class DeployedAlertTests
{
    private static readonly string s_rules = Path.Combine(MetricsPage.Root, "deploy/prometheus");
    private static readonly string s_dashboard = Path.Combine(MetricsPage.Root, "deploy/grafana/dr.json");
    private static readonly HashSet<string> s_metrics = [.. MetricsPage.Rows.Select(row => row.Name)];

    [Fact, Slow]
    public async Task Every_rule_fires_exactly_when_it_should()
    {
        var promtool = TestCache.Require("alerting/bin/promtool", "eng/alerting.sh");
        var run = await StockTools.RunAsync(promtool, ["test", "rules", "dr.rules.test.yaml"], folder: s_rules);
        Assert.True(run.ExitCode == 0, run.Output + run.Error);

        var rules = Alert().Matches(File.ReadAllText(Path.Combine(s_rules, "dr.rules.yaml"))).Select(Name).ToList();
        var tested = Tested().Matches(File.ReadAllText(Path.Combine(s_rules, "dr.rules.test.yaml"))).Select(Name);
        Assert.NotEmpty(rules);
        Assert.Equal(rules.Order(StringComparer.Ordinal), tested.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_query_asks_for_metrics_that_exist()
    {
        var queries = Expressions(JsonNode.Parse(File.ReadAllText(s_dashboard))!).ToList();
        var rules = File.ReadAllText(Path.Combine(s_rules, "dr.rules.yaml"));

        Assert.True(queries.Count > 8, "the dashboard was not read");
        Assert.All(queries, query => Assert.Matches("dr_[a-z_]+", query));
        Assert.Empty(
            Metric().Matches(string.Join('\n', queries) + rules).Select(match => match.Value).Except(s_metrics)
        );
    }

    [Fact, Slow]
    public async Task Prometheus_configured_as_documented_evaluates_every_rule_and_fills_every_panel()
    {
        await using var chat = await HttpRecorder.StartAsync();
        await using var lab = new HostLab("prometheus");
        await StartServiceAsync(lab, chat.Url);
        await using var prometheus = await PrometheusServer.StartAsync(
            ConfigurationFor(new Uri(lab.Host.Urls.Single())),
            new Dictionary<string, string>
            {
                ["dr-token"] = PageFixture.Token,
                ["dr.rules.yaml"] = File.ReadAllText(Path.Combine(s_rules, "dr.rules.yaml")),
            }
        );

        await lab.PassUntilAsync(
            "the metrics are fetched",
            async () => IsFetched((await prometheus.AskAsync("targets"))["activeTargets"]!.AsArray())
        );
        foreach (var query in Expressions(JsonNode.Parse(File.ReadAllText(s_dashboard))!))
        {
            await lab.PassUntilAsync(
                $"there is something to show for {query}",
                async () => (await prometheus.EvaluateAsync(query.Replace("$cluster", ".*"))).Count > 0
            );
        }

        await lab.PassUntilAsync(
            "the rules see the one cluster of which no point is proven",
            async () => Unproven(await RulesAsync(prometheus)).SequenceEqual(["cluster-1"])
        );
        var failed = (await RulesAsync(prometheus)).Where(rule => Text(rule, "health") != "ok");
        Assert.Empty(failed.Select(rule => $"{Text(rule, "name")}: {rule["lastError"]}"));
    }

    [Fact]
    public void Every_rule_names_a_page_that_exists()
    {
        var text = File.ReadAllText(Path.Combine(s_rules, "dr.rules.yaml"));
        var pages = Page().Matches(text).Select(Name).ToList();

        Assert.Equal(Alert().Count(text), pages.Count);
        Assert.All(pages, page => Assert.True(File.Exists(Path.Combine(MetricsPage.Root, "runbooks", page)), page));
    }

    /// <summary>Has data for every metric, and a second cluster without a point.</summary>
    private static async Task StartServiceAsync(HostLab lab, string chat)
    {
        lab.Programs.WriteSecret("token", PageFixture.Token);
        lab.Programs.WriteSecret("chat-url", chat);
        await lab.Programs.Points.ProveAsync(await lab.PointAsync());
        await lab.StartAsync(
            "  login: {tokenFile: token, required: true}\n"
                + "alerts: {channels: [{name: chat, slack: {urlFile: chat-url}}]}\n",
            clusters: 1,
            works: [new ScriptedWork(JobKind.Check, (_, _) => Task.CompletedTask)]
        );
        lab.End(lab.Begin(JobKind.Backup), new JobResult(null, "done"));
        lab.End(lab.Begin(JobKind.Prove), new JobResult(ErrorCode.Failed, "no room"));
    }

    /// <summary>The documented configuration, pointed at this service and with shorter intervals.</summary>
    private static string ConfigurationFor(Uri service)
    {
        var page = File.ReadAllText(Path.Combine(s_rules, "README.md"));
        var shown = page.Split("```yaml")[1].Split("```")[0].Replace("\n   ", "\n");
        var changes = new[]
        {
            ("interval: 1m", "interval: 2s"),
            ("https", "http"),
            ("dr.example.org:8420", service.Authority),
        };
        foreach (var (from, to) in changes)
        {
            Assert.Contains(from, shown, StringComparison.Ordinal);
            shown = shown.Replace(from, to);
        }

        return "global: {evaluation_interval: 1s}" + shown;
    }

    private static bool IsFetched(JsonArray targets)
    {
        // why: a busy machine may time out once; any other error persists
        Assert.All(targets, target => Assert.Matches("^$|deadline exceeded", Text(target!, "lastError")));
        return targets.Any(target => Text(target!, "health") == "up");
    }

    private static async Task<IReadOnlyList<JsonNode>> RulesAsync(PrometheusServer prometheus) =>
        [.. (await prometheus.AskAsync("rules"))["groups"]![0]!["rules"]!.AsArray().OfType<JsonNode>()];

    private static IEnumerable<string> Unproven(IEnumerable<JsonNode> rules) =>
        rules.Single(rule => Text(rule, "name") == "DrNothingProven")["alerts"]!
            .AsArray()
            .Select(alert => Text(alert!["labels"]!, "cluster"));

    private static string Text(JsonNode node, string name) => node[name]!.GetValue<string>();

    private static string Name(Match match) => match.Groups[1].Value;

    private static IEnumerable<string> Expressions(JsonNode node) =>
        node switch
        {
            JsonObject item => item.SelectMany(entry =>
                entry is { Key: "expr", Value: { } query } ? [query.GetValue<string>()]
                : entry.Value is { } value ? Expressions(value)
                : []
            ),
            JsonArray list => list.OfType<JsonNode>().SelectMany(Expressions),
            _ => [],
        };

    [GeneratedRegex(@"- alert: (\w+)")]
    private static partial Regex Alert();

    [GeneratedRegex(@"alertname: (\w+)")]
    private static partial Regex Tested();

    [GeneratedRegex(@"\bdr_[a-z_]+")]
    private static partial Regex Metric();

    [GeneratedRegex(@"runbook: ([a-z-]+\.md)")]
    private static partial Regex Page();
}
