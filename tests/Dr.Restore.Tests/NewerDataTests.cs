using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>A snapshot that may be a survivor's is compared with the store.</summary>
public sealed class NewerDataTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_plan_names_newer_points_and_changes_or_reports_that_nothing_was_compared()
    {
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1 }, Cancellation);
        await using var fixture = new FollowFixture($"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}");
        fixture.Lab.Write(
            "hosts.yaml",
            $"cluster: production\nhosts: [{{name: a, address: 127.0.0.1, directory: a}}]\netcd: {{binaries: {EtcdVersion.V35.Folder}, "
                + "members: [{name: a, clientUrl: \"http://127.0.0.1:1\"}]}"
        );
        await WriteAndSaveAsync("first.db");
        Assert.StartsWith("etcd.not-compared", await NoticeAsync("first.db"), StringComparison.Ordinal);

        await WriteAndSaveAsync("second.db");
        var point = await fixture.BackUpAsync();
        Assert.Matches($"^etcd.newer-data .*run {point.Id} --inventory", await NoticeAsync("first.db"));
        Assert.Equal("", await NoticeAsync("second.db"));

        fixture.Follow();
        await WriteAndSaveAsync("third.db");
        await fixture.CaughtUpAsync();
        Assert.Matches($"^etcd.newer-data .*run {point.Id} --at now", await NoticeAsync("second.db"));
        Assert.Equal("", await NoticeAsync("third.db"));

        async Task WriteAndSaveAsync(string file)
        {
            await etcd.Gateway.PutAsync("/key", file, Cancellation);
            (await etcd.ExecAsync(["snapshot", "save", fixture.Lab.PathOf(file)], Cancellation)).Succeeded();
        }

        async Task<string> NoticeAsync(string file)
        {
            var plan = await fixture.RestoreAsync(
                0,
                "plan",
                "--from-file",
                fixture.Lab.PathOf(file),
                "--inventory",
                fixture.Lab.PathOf("hosts.yaml"),
                "--in-place",
                "--json"
            );
            return string.Concat(
                plan.Json["notices"]!.AsArray().Select(notice => $"{notice!["code"]} {notice["hint"]}")
            );
        }
    }
}
