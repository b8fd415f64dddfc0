using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing;
using Dr.Testing.Servers;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>Restores onto the machines of the old cluster.</summary>
[Collection(RestoreCollection.Name)]
public sealed class InPlaceTests(EtcdSourceFixture source, LivingFixture shared)
    : IClassFixture<LivingFixture>,
        IAsyncLifetime
{
    private static readonly ByteString s_later = ByteString.CopyFromUtf8("/registry/later");
    private RestoreFixture _fixture = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private RestoreSource File35 => new RestoreSource.FromFile(source.File35);

    public async ValueTask InitializeAsync()
    {
        _fixture = await shared.GetAsync(Cancellation);
        using var client = _fixture.Connect(1);
        await client.PutAsync(new PutRequest { Key = s_later, Value = s_later }, Cancellation);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task A_running_cluster_is_refused_until_accepted_and_then_rolled_back_with_its_old_data_kept()
    {
        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(File35, Cancellation));
        Assert.Equal(1, await CountAsync(4, s_later));

        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });
        await using var proxy = AnotherAddress();
        var report = await _fixture.RunAsync(File35, Cancellation);

        Assert.Contains("--in-place", refused.Hint, StringComparison.Ordinal);
        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal(5, report.Etcd!.Healthy);
        Assert.Equal(0, await CountAsync(4, s_later));
        Assert.Equal(5, report.Findings.Count(finding => finding.Code == "etcd.data-kept" && finding.Hint.Length > 0));
        foreach (var member in _fixture.Inventory.RequiredEtcd.Members)
        {
            Assert.True(File.Exists(Path.Combine(member.KeptBeside(report.Run), "member/snap/db")));
        }
    }

    [Fact, Slow]
    public async Task Without_a_quorum_all_members_are_restored_from_the_best_survivor()
    {
        await _fixture.LoseAsync(0, 1, 2);
        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });

        var survivor = await SaveAsync();
        var report = await _fixture.RunAsync(survivor, Cancellation);

        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal(5, report.Etcd!.Healthy);
        Assert.Equal(1, await CountAsync(0, s_later));
        Assert.Equal(2, report.Findings.Count(finding => finding.Code == "etcd.data-kept" && finding.Hint.Length > 0));
        Assert.True(File.Exists(survivor.Path));
    }

    [Fact, Slow]
    public async Task Survivors_that_no_longer_respond_are_read_from_disk()
    {
        await _fixture.LoseAsync(0, 1, 2);
        var kept = await SaveAsync();
        await Task.WhenAll(_fixture.StopAsync(3), _fixture.StopAsync(4));
        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });

        var refused = await Assert.ThrowsAsync<DrException>(SaveAsync);
        File.Copy(Path.Combine(_fixture.DataDirectory(3), "member/snap/db"), _fixture.File("survivor.db"));
        var report = await _fixture.RunAsync(new RestoreSource.FromFile(_fixture.File("survivor.db")), Cancellation);

        Assert.Contains(kept.Path, refused.Hint, StringComparison.Ordinal);
        Assert.Contains("member/snap/db", refused.Hint, StringComparison.Ordinal);
        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal(5, report.Etcd!.Healthy);
        Assert.Equal(1, await CountAsync(0, s_later));
    }

    [Fact]
    public async Task A_snapshot_that_cannot_be_staged_leaves_the_running_cluster_intact()
    {
        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });
        File.Copy(source.File35, _fixture.File("given.db"));
        var given = new RestoreSource.FromFile(_fixture.File("given.db"));
        var plan = await _fixture.PlanAsync(given, Cancellation);
        await File.AppendAllTextAsync(given.Path, "more", Cancellation);

        await Assert.ThrowsAsync<DrException>(() => _fixture.Restore.RunAsync(plan, given, Cancellation));

        Assert.Equal(1, await CountAsync(4, s_later));
    }

    [Fact]
    public async Task A_run_that_never_claimed_its_hosts_cannot_be_resumed_over_the_result_of_another_run()
    {
        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });
        var claim = HostSteps.ClaimFile(_fixture.Inventory.Hosts[0]);
        var other = new HostClaim(
            RunId.Parse("run-20261122T031000Z-7f3a9c"),
            TimeProvider.System.GetUtcNow(),
            "desk-1"
        );
        await File.WriteAllTextAsync(claim, other.ToText(), Cancellation);
        await Assert.ThrowsAsync<LeaseHeldException>(() => _fixture.RunAsync(File35, Cancellation));
        File.Delete(claim);

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.ResumeAsync(_fixture.LastRun, File35, Cancellation)
        );

        Assert.Contains("never claimed its hosts", refused.Message, StringComparison.Ordinal);
        Assert.Equal(1, await CountAsync(4, s_later));
    }

    [Fact, Slow]
    public async Task A_restore_from_a_survivor_is_refused_if_the_survivors_have_or_regain_a_quorum()
    {
        await _fixture.LoseAsync(0);
        await _fixture.LoseAsync(1);
        var refused = await Assert.ThrowsAsync<DrException>(SaveAsync);
        await _fixture.StopAsync(2);
        var survivor = await SaveAsync();
        await StartAgainAsync(2);
        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });

        var late = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(survivor, Cancellation));

        Assert.Equal(ErrorCode.Usage, refused.Code);
        Assert.Contains("dr-restore replace", refused.Hint, StringComparison.Ordinal);
        Assert.Contains("has a quorum again", late.Message, StringComparison.Ordinal);
        Assert.Equal(1, await CountAsync(4, s_later));
    }

    [Fact, Slow]
    public async Task Foreign_data_in_an_emptied_directory_is_not_mistaken_for_restored_data()
    {
        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });
        _fixture.Script("etcdutl", """case "$*" in *--name=etcd-4*) exit 1;; esac""");
        await using var proxy = AnotherAddress();
        await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(File35, Cancellation));
        _fixture.Script("etcdutl", "");
        var run = _fixture.LastRun;
        Directory.CreateDirectory(Path.Combine(_fixture.DataDirectory(3), "member"));

        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.ResumeAsync(run, File35, Cancellation));
        Directory.Delete(_fixture.DataDirectory(3), recursive: true);
        var report = await _fixture.ResumeAsync(run, File35, Cancellation);

        Assert.Contains("holds data again", refused.Message, StringComparison.Ordinal);
        Assert.Equal(5, report.Etcd!.Healthy);
        Assert.Equal(5, report.Findings.Count(finding => finding.Code == "etcd.data-kept" && finding.Hint.Length > 0));
    }

    [Theory, Slow]
    [InlineData(EtcdSteps.Fence, 1)]
    [InlineData(EtcdSteps.Restore, 4)]
    public async Task A_resume_is_refused_after_a_manual_rollback_and_the_cluster_keeps_serving(
        string action,
        int times
    )
    {
        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });
        var run = await StoppedAsync(File35, action, times);
        foreach (var member in _fixture.Inventory.RequiredEtcd.Members)
        {
            if (Directory.Exists(member.DataDirectory))
            {
                Directory.Move(member.DataDirectory, $"{member.DataDirectory}.restored");
            }

            Directory.Move(member.KeptBeside(run), member.DataDirectory);
        }

        await Task.WhenAll(Enumerable.Range(0, 5).Select(StartAgainAsync));
        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.ResumeAsync(run, File35, Cancellation));

        Assert.Contains("undone by hand", refused.Message, StringComparison.Ordinal);
        Assert.Contains("claim.json", refused.Hint, StringComparison.Ordinal);
        Assert.Equal(1, await CountAsync(4, s_later));
    }

    [Fact, Slow]
    public async Task Restored_members_started_by_another_tool_are_not_mistaken_for_a_quorum_of_survivors()
    {
        await _fixture.LoseAsync(0, 1, 2);
        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });
        var survivor = await SaveAsync();
        var run = await StoppedAsync(survivor);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(StartAgainAsync));

        var report = await _fixture.ResumeAsync(run, survivor, Cancellation);

        Assert.Equal(5, report.Etcd!.Healthy);
        Assert.Equal(1, await CountAsync(3, s_later));
    }

    /// <summary>A proxy to a member, as if the member advertised a different address from the one in the inventory.</summary>
    private FaultProxy AnotherAddress()
    {
        var proxy = FaultProxy.Before(_fixture.Address(5), 2379);
        _fixture.Configure($"oldEndpoints: [\"http://{proxy.Address}\"]");
        return proxy;
    }

    /// <summary>A run that ended before any member was started; by default, when all but the fourth had their data.</summary>
    private async Task<RunId> StoppedAsync(RestoreSource from, string action = EtcdSteps.Restore, int times = 4)
    {
        _fixture.Script("etcdutl", """case "$*" in *--name=etcd-4*) sleep 600;; esac""");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var left = times;
        _fixture.OnEvent = happened =>
        {
            if (
                happened.Kind == RunEventKind.Ended
                && happened.Step.StartsWith(action, StringComparison.Ordinal)
                && Interlocked.Decrement(ref left) == 0
            )
            {
                stop.Cancel();
            }
        };
        await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(from, stop.Token));
        _fixture.OnEvent = _ => { };
        _fixture.Script("etcdutl", "");
        return _fixture.LastRun;
    }

    private async Task StartAgainAsync(int member)
    {
        var plan = _fixture.Restore.Find(_fixture.LastRun);
        var (etcd, entry) = (plan.Inventory.RequiredEtcd, plan.Inventory.RequiredEtcd.Members[member]);
        var services = new LocalHost("test", TimeProvider.System).Services;
        await services.StartAsync(EtcdServiceDefinition.Of(plan, entry), Cancellation);
        await Waiting.UntilAsync(
            "the members have a leader again",
            Waiting.WaitTimeout,
            async token =>
                await EtcdConnections.FindStatusAsync(entry.ClientUrl, etcd, TimeProvider.System, token)
                    is { Leader: not 0 },
            Cancellation
        );
    }

    private Task<RestoreSource.FromFile> SaveAsync() =>
        new SurvivingMembers(_fixture.Setup.Progress, TimeProvider.System).SaveAsync(
            _fixture.Inventory,
            _fixture.File("survivors"),
            Cancellation
        );

    private async Task<long> CountAsync(int member, ByteString key)
    {
        using var client = _fixture.Connect(member);
        var read = new RangeRequest { Key = key, CountOnly = true };
        return (await client.RangeAsync(read, Cancellation)).Count;
    }
}
