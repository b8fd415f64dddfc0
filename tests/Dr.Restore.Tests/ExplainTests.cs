using System.Text.Json.Nodes;
using Dr.Application.Runbooks;
using Dr.Errors;
using Dr.Testing.CommandLine;

namespace Dr.Restore.Tests;

public sealed class ExplainTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("restore-explain");

    public ExplainTests() => File.Delete(_fixture.PathOf("dr.yaml"));

    [Fact]
    public async Task An_entry_is_printed_with_its_runbook_without_a_configuration()
    {
        var entry = FindingIndex.Find("etcd.alarm")!;

        var run = await ExplainAsync("etcd.alarm");

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Equal(
            $"""
            code     etcd.alarm
            meaning  {entry.Meaning}
            action   {entry.Action}
            runbook  runbooks/alerts.md#etcd

            """,
            run.Out
        );
    }

    [Theory]
    [InlineData("etcd.alarm", 0)]
    [InlineData("etcd.alram", (int)ErrorCode.Usage)]
    public async Task A_broken_configuration_changes_nothing(string code, int exitCode)
    {
        var without = await ExplainAsync(code);
        _fixture.Write("dr.yaml", "clusters: [");

        Assert.Equal(exitCode, without.ExitCode);
        Assert.Equal(without, await ExplainAsync(code));
    }

    [Fact]
    public async Task Json_has_plain_text_in_which_links_are_paths_of_the_release()
    {
        var entry = Assert.Single(Entries(await ExplainAsync("copy.differs", "--json")));

        Assert.Equal(["code", "meaning", "action", "runbook"], entry.Select(field => field.Key));
        Assert.StartsWith("damage ", (string?)entry["meaning"], StringComparison.Ordinal);
        Assert.EndsWith(" (docs/guides/copies.md)", (string?)entry["action"], StringComparison.Ordinal);
        Assert.Equal("runbooks/alerts.md#copies", (string?)entry["runbook"]);
    }

    [Theory]
    [InlineData("HOST.Disk-Slow")]
    [InlineData("  host.disk-slow\n")]
    [InlineData("[host.disk-slow]")]
    [InlineData("(`host.disk-slow`).")]
    [InlineData("\"host.disk-slow\",")]
    [InlineData("host.disk-slow@node3")]
    [InlineData("host.disk\u2011slow")]
    [InlineData("host.disk-\n  slow")]
    [InlineData("warning   host.disk-slow node3.example: the disk is slow")]
    public async Task A_code_is_accepted_as_it_is_pasted(string pasted) =>
        Assert.Equal(["host.disk-slow"], Codes(await ExplainAsync(pasted, "--json")));

    [Fact]
    public async Task Every_code_of_a_list_is_explained_and_a_misspelled_one_is_reported()
    {
        const string List = "host.disk-slow@node3,etcd.no-qourum,etcd.alarm,host.disk-slow@node4";

        var text = await ExplainAsync(List);

        Assert.Equal(["host.disk-slow", "etcd.alarm"], Codes(await ExplainAsync(List, "--json")));
        Assert.Equal(
            $"{(await ExplainAsync("host.disk-slow")).Out}\n{(await ExplainAsync("etcd.alarm")).Out}",
            text.Out
        );
        Assert.Matches("^warning: 'etcd.no-qourum' .*did you mean etcd.no-quorum", text.Error);
    }

    [Theory]
    [InlineData("zones")]
    [InlineData("Zones.")]
    [InlineData("zones.*")]
    public async Task A_prefix_lists_its_codes(string prefix)
    {
        var text = await ExplainAsync(prefix);

        Assert.Equal(["zones.majority", "zones.unknown"], Codes(await ExplainAsync(prefix, "--json")));
        Assert.Matches(@"^zones\.majority +\w.*\nzones\.unknown +\w.*\n$", text.Out);
    }

    [Theory]
    [InlineData("etcd.no-qourum", "etcd.no-quorum")]
    [InlineData("etcd.alarm_raised", "etcd.alarm-raised")]
    [InlineData("etcd no-quorum", "etcd.no-quorum")]
    [InlineData("other-cluster", "objects.other-cluster")]
    [InlineData("etcd.canary", "etcd.canary-unseen")]
    [InlineData("mysq", "mysql")]
    [InlineData("xyzzy", "load-balancer, mysql")]
    [InlineData("", "load-balancer, mysql")]
    public async Task An_unknown_code_is_a_usage_error_that_names_near_codes_or_the_prefixes(string typed, string near)
    {
        var run = await ExplainAsync(typed, "--json");

        Assert.Equal((int)ErrorCode.Usage, run.ExitCode);
        Assert.Contains(near, (string?)run.Json["error"]!["hint"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_entry_is_printed_without_markup()
    {
        foreach (var prefix in FindingIndex.Entries.GroupBy(entry => entry.Prefix))
        {
            var run = await ExplainAsync(prefix.Key, "--json");

            Assert.Equal(prefix.Select(entry => entry.Code), Codes(run));
            Assert.DoesNotMatch(@"\]\(|\*\*|\.\./", run.Out);
        }
    }

    public void Dispose() => _fixture.Dispose();

    private static IEnumerable<JsonObject> Entries(ProgramRun run) =>
        run.Json["entries"]!.AsArray().Select(entry => entry!.AsObject());

    private static IEnumerable<string> Codes(ProgramRun run) => Entries(run).Select(entry => (string)entry["code"]!);

    private Task<ProgramRun> ExplainAsync(params string[] arguments) =>
        _fixture.RunAsync(RestoreProgram.RunAsync, ["explain", .. arguments]);
}
