using Dr.Errors;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>Recognizing etcd's history after Dr was not connected.</summary>
[Slow]
public sealed class EtcdHistoryTests
{
    private const string Token = "--initial-cluster-token=same";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restored_cluster_with_the_same_id_and_a_higher_revision_is_a_gap(bool hasChangeAfterPoint)
    {
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1, ExtraFlags = [Token] }, Cancellation);
        await using var follower = new FollowFixture($"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}");
        var snapshot = follower.Lab.PathOf("older.db");
        (await etcd.ExecAsync(["snapshot", "save", snapshot], Cancellation)).Succeeded();
        await etcd.Gateway.PutAsync("/key", "old", Cancellation);
        await follower.BackUpAsync();
        await (hasChangeAfterPoint ? etcd.Gateway.PutAsync("/key", "old", Cancellation) : Task.CompletedTask);
        follower.Follow();
        Assert.Null(await follower.StopAtEndAsync());

        await RestoreAsync(etcd, snapshot);
        for (var count = 0; count < 3; count++)
        {
            await etcd.Gateway.PutAsync("/key", "new", Cancellation);
        }

        follower.Follow();
        Assert.Contains("differs", await follower.StopAtEndAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "continuous.not-proven", ErrorCode.Degraded)]
    [InlineData(1, "continuous.differs", ErrorCode.Damaged)]
    public async Task Changes_that_differ_from_a_point_are_damage_unless_its_revision_shows_a_rollback(
        int storedChanges,
        string code,
        ErrorCode outcome
    )
    {
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1, ExtraFlags = [Token] }, Cancellation);
        await using var follower = new FollowFixture($"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}");
        var snapshot = follower.Lab.PathOf("older.db");
        await etcd.Gateway.PutAsync("/key", "first", Cancellation);
        (await etcd.ExecAsync(["snapshot", "save", snapshot], Cancellation)).Succeeded();
        await follower.BackUpAsync();
        for (var count = 0; count < storedChanges; count++)
        {
            await etcd.Gateway.PutAsync("/key", "old", Cancellation);
        }

        follower.Follow();
        Assert.Null(await follower.StopAtEndAsync());
        await RestoreAsync(etcd, snapshot);
        await etcd.Gateway.PutAsync("/key", "new", Cancellation);

        var report = await follower.ProveAsync(await follower.BackUpAsync());

        Assert.Equal((code, outcome), (Assert.Single(report.Findings).Code, report.Outcome));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restart_or_a_compaction_up_to_the_followed_revision_is_not_a_gap(bool isOlder)
    {
        var options = new EtcdClusterOptions { Members = 1, Version = isOlder ? EtcdVersion.V34 : EtcdVersion.V35 };
        await using var etcd = await EtcdCluster.StartAsync(options, Cancellation);
        await using var follower = new FollowFixture($"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}");
        await etcd.Gateway.PutAsync("/a", "1", Cancellation);
        await etcd.Gateway.PutAsync("/a", "2", Cancellation);
        await follower.BackUpAsync();

        string[] commands = ["get /a", "compact 2", "compact 3", "put /b 1", "del --prefix /", "get /a", "compact 5"];
        foreach (var command in commands)
        {
            (await etcd.ExecAsync(command.Split(' '), Cancellation)).Succeeded();
            await etcd.StopMemberAsync(0, Cancellation);
            await etcd.StartMemberAsync(0, cancellationToken: Cancellation);
            follower.Follow();
            Assert.Null(await follower.StopAtEndAsync());
        }
    }

    [Theory]
    [InlineData("namespace/shop")]
    [InlineData("--since=1h")]
    public async Task History_lists_values_that_it_cannot_decode(string argument)
    {
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1 }, Cancellation);
        await using var follower = new FollowFixture($"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}");
        await etcd.Gateway.PutAsync("/key", "value", Cancellation);
        await follower.BackUpAsync();
        foreach (var key in (string[])["/registry/example.org/widgets/shop/w", "/registry/novelties/shop/n"])
        {
            // The tag with which an API server starts CBOR, and an empty map.
            var put =
                $"printf '\\331\\331\\367\\240' | {EtcdVersion.V35.Folder}/etcdctl --endpoints {etcd.Endpoints[0]} put {key}";
            (await StockTools.RunAsync("sh", ["-c", put], cancellationToken: Cancellation)).Succeeded();
        }

        follower.Follow();
        await follower.CaughtUpAsync();

        var history = await follower.Lab.RunAsync(RestoreProgram.RunAsync, "history", argument, "--json");

        Assert.Equal(
            ["widgets/shop/w true", "/registry/novelties/shop/n true"],
            history.Json["entries"]!
                .AsArray()
                .SelectMany(entry => entry!["changes"]!.AsArray())
                .Select(change => $"{change!["name"]} {change["isUndecoded"]}")
        );
    }

    private static async Task RestoreAsync(EtcdCluster etcd, string snapshot)
    {
        var member = etcd.Members[0];
        await etcd.KillMemberAsync(0, Cancellation);
        Directory.Delete(member.DataDirectory, recursive: true);
        string[] restore =
        [
            "snapshot",
            "restore",
            snapshot,
            Token,
            $"--name={member.Name}",
            $"--data-dir={member.DataDirectory}",
            $"--initial-cluster={member.Name}={member.PeerUrl}",
            $"--initial-advertise-peer-urls={member.PeerUrl}",
        ];
        (
            await StockTools.RunAsync(StockTools.Etcdutl(EtcdVersion.V35), restore, cancellationToken: Cancellation)
        ).Succeeded();
        await etcd.StartMemberAsync(0, cancellationToken: Cancellation);
    }
}
