using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Replacement;
using Dr.Testing;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>One dead member of a running cluster.</summary>
[Collection(RestoreCollection.Name)]
public sealed class ReplacementTests(LivingFixture shared) : IClassFixture<LivingFixture>, IAsyncLifetime
{
    private const int Dead = 3;

    // why: another test may have used this cluster before, and its key proves nothing for this test
    private readonly ByteString _meanwhile = ByteString.CopyFromUtf8($"/registry/meanwhile-{Guid.CreateVersion7():n}");
    private RestoreFixture _fixture = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private RestoreSource Living => new RestoreSource.FromMembers(_fixture.Inventory.RequiredEtcd.Members[Dead].Name);

    public async ValueTask InitializeAsync() => _fixture = await shared.GetAsync(Cancellation);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact, Slow]
    public async Task A_dead_member_is_replaced_and_gets_the_latest_writes_while_a_worker_is_also_down()
    {
        var old = await IdAsync();
        await _fixture.LoseAsync(Dead);
        await WriteAsync();

        var plan = await _fixture.PlanAsync(Living, Cancellation);
        var worker = new HostEntry("worker-7", "192.0.2.7", HostEntry.OverSsh, "/var/lib/dr")
        {
            Ssh = new SshAccess("worker-7.invalid"),
        };
        plan = plan with { Inventory = plan.Inventory with { Hosts = [worker, .. plan.Inventory.Hosts] } };
        var blocked = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.Restore.RunAsync(OutOfReach(plan), Living, Cancellation)
        );
        var report = await _fixture.Restore.RunAsync(plan, Living, Cancellation);

        Assert.Contains("cannot be reached from etcd-1, etcd-2", blocked.Message, StringComparison.Ordinal);
        Assert.Contains("--accept network.port-blocked", blocked.Hint, StringComparison.Ordinal);
        await AssertWholeAsync(report);
        Assert.NotEqual(old, await IdAsync());
        Assert.False(File.Exists(HostSteps.ClaimFile(_fixture.Inventory.Hosts[0])));
    }

    [Fact, Slow]
    public async Task A_replacement_stopped_before_each_of_its_steps_is_resumed_to_completion()
    {
        await _fixture.LoseAsync(Dead);
        await WriteAsync();
        await StoppedAsync(MemberSteps.Remove, token => _fixture.RunAsync(Living, token));
        var run = _fixture.LastRun;
        foreach (var step in (string[])[MemberSteps.Add, MemberSteps.Start, MemberSteps.Promote, MemberSteps.Verify])
        {
            await StoppedAsync(step, token => _fixture.ResumeAsync(run, Living, token));
        }

        var report = await _fixture.ResumeAsync(run, Living, Cancellation);

        await AssertWholeAsync(report);
    }

    [Fact, Slow]
    public async Task A_membership_change_that_timed_out_is_repeated_only_if_it_was_not_applied()
    {
        await _fixture.LoseAsync(Dead);
        await WriteAsync();
        var name = _fixture.Inventory.RequiredEtcd.Members[Dead].Name;
        using var running = new RunningMembers(_fixture.Inventory, [name], TimeProvider.System);
        var id = (await running.ListAsync(Cancellation)).Single(member => member.Name == name).ID;
        var timeouts = 0;

        // The first request is lost, and then the answer to the second.
        await running.ChangeAsync(
            members => members.All(member => member.ID != id),
            async leader =>
            {
                if (timeouts > 0)
                {
                    await leader.RemoveMemberAsync(id, Cancellation);
                }

                timeouts++;
                throw new EtcdException(EtcdErrorKind.TimedOut, "no answer in time", "");
            },
            Cancellation
        );

        Assert.Equal(2, timeouts);
        await AssertWholeAsync(await _fixture.RunAsync(Living, Cancellation));
    }

    /// <summary>The member had acknowledged writes, and would vote again without any record of them.</summary>
    [Fact, Slow]
    public async Task A_machine_wiped_after_its_member_joined_gets_a_new_member_instead_of_the_same_one()
    {
        await _fixture.LoseAsync(Dead);
        await WriteAsync();
        await StoppedAsync(MemberSteps.Verify, token => _fixture.RunAsync(Living, token));
        await _fixture.StopAsync(Dead);
        Directory.Delete(_fixture.HostFolder(Dead), recursive: true);

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.ResumeAsync(_fixture.LastRun, Living, Cancellation)
        );
        foreach (var claim in _fixture.Inventory.Hosts.Select(HostSteps.ClaimFile).Where(File.Exists))
        {
            File.Delete(claim);
        }

        var report = await _fixture.RunAsync(Living, Cancellation);

        Assert.Contains("etcd-4 was replaced or wiped", refused.Message, StringComparison.Ordinal);
        await AssertWholeAsync(report);
    }

    [Fact, Slow]
    public async Task A_responding_member_is_replaced_only_if_that_is_accepted_and_its_data_is_kept()
    {
        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(Living, Cancellation));
        await WriteAsync();

        _fixture.Configure(setup => setup with { Kind = RestoreKind.InPlace });
        var report = await _fixture.RunAsync(Living, Cancellation);

        Assert.Contains("it is not dead", refused.Message, StringComparison.Ordinal);
        await AssertWholeAsync(report);
        var kept = _fixture.Inventory.RequiredEtcd.Members[Dead].KeptBeside(report.Run);
        Assert.True(File.Exists(Path.Combine(kept, "member/snap/db")));
    }

    [Fact, Slow]
    public async Task Two_dead_members_are_replaced_together_and_replacing_only_one_is_refused()
    {
        await _fixture.LoseAsync(Dead);
        await _fixture.LoseAsync(0);
        await WriteAsync();

        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(Living, Cancellation));
        var renamed = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.Restore.PlanAsync(Renamed(), new RestoreSource.FromMembers("db-etcd-4"), [], Cancellation)
        );
        var report = await _fixture.RunAsync(new RestoreSource.FromMembers("etcd-4", "etcd-1", "etcd-4"), Cancellation);

        Assert.Contains("dr-restore replace etcd-4 etcd-1", refused.Hint, StringComparison.Ordinal);
        Assert.Contains("dr-restore replace db-etcd-4 db-etcd-1", renamed.Hint, StringComparison.Ordinal);
        await AssertWholeAsync(report);
    }

    [Fact, Slow]
    public async Task Without_a_quorum_no_member_is_replaced_and_the_hint_names_the_alternative()
    {
        await _fixture.LoseAsync(0, 1, Dead);

        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(Living, Cancellation));

        Assert.Contains("--from-survivors", refused.Hint, StringComparison.Ordinal);
    }

    /// <summary>With one slow member the others have a quorum, with two they do not, and with four none answers.</summary>
    [Theory, Slow]
    [InlineData(0)]
    [InlineData(0, 1)]
    [InlineData(0, 1, 2, 4)]
    public async Task Members_that_miss_the_first_request_are_not_taken_for_dead(params int[] slow)
    {
        await _fixture.LoseAsync(Dead);
        await _fixture.SignalAsync("STOP", slow);

        var planning = _fixture.PlanAsync(Living, Cancellation);
        // The fault lasts for two timeouts of a request.
        await Task.WhenAny(planning, Task.Delay(TimeSpan.FromSeconds(12), TimeProvider.System, Cancellation));
        await _fixture.SignalAsync("CONT", slow);
        var plan = await planning;

        await WriteAsync();
        await AssertWholeAsync(await _fixture.Restore.RunAsync(plan, Living, Cancellation));
    }

    [Fact]
    public async Task An_unknown_member_name_and_a_blocking_learner_are_reported_at_once()
    {
        var typo = new RestoreSource.FromMembers("etcd-33");
        using var living = new RunningMembers(_fixture.Inventory, [], TimeProvider.System);
        var peer = new Uri($"http://{_fixture.Address(33)}:2380");
        var listed = await living.ChangeAsync(
            members => members.Any(member => member.IsLearner),
            leader => leader.AddLearnerAsync(peer, Cancellation),
            Cancellation
        );
        var learner = listed.Single(member => member.IsLearner);

        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.RunAsync(typo, Cancellation));
        var second = await Assert.ThrowsAsync<DrException>(() => _fixture.PlanAsync(Living, Cancellation));
        var everybody = new RestoreSource.FromMembers("etcd-1", "etcd-2", "etcd-3", "etcd-4", "etcd-5");
        var noMemberLeft = await Assert.ThrowsAsync<DrException>(() => _fixture.PlanAsync(everybody, Cancellation));

        Assert.Equal(ErrorCode.Usage, refused.Code);
        Assert.Contains("etcd-3", refused.Hint, StringComparison.Ordinal);
        Assert.Contains($"etcdctl member remove {learner.ID:x16}", second.Hint, StringComparison.Ordinal);
        Assert.Contains("dr-restore run latest-proven", noMemberLeft.Hint, StringComparison.Ordinal);
    }

    /// <summary>Another run of that plan, whose new member is unreachable.</summary>
    private RestorePlan OutOfReach(RestorePlan plan)
    {
        var etcd = plan.Inventory.RequiredEtcd;
        var nowhere = new Uri("http://255.255.255.255:2380");
        var members = etcd.Members.Select((member, at) => at == Dead ? member with { PeerUrl = nowhere } : member);
        return plan with
        {
            Run = RunId.New(_fixture.Setup.Clock, _fixture.Setup.Random),
            Inventory = plan.Inventory with { Etcd = etcd with { Members = [.. members] } },
        };
    }

    /// <summary>An inventory that uses different names for the members.</summary>
    private Inventory Renamed()
    {
        var etcd = _fixture.Inventory.RequiredEtcd;
        var members = etcd.Members.Select(member => member with { Name = $"db-{member.Name}" });
        return _fixture.Inventory with { Etcd = etcd with { Members = [.. members] } };
    }

    private async Task StoppedAsync(string before, Func<CancellationToken, Task> run)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        _fixture.OnEvent = happened =>
        {
            if (happened.Kind == RunEventKind.Started && happened.Step.StartsWith(before, StringComparison.Ordinal))
            {
                stop.Cancel();
            }
        };
        var cancelled = await Assert.ThrowsAsync<DrException>(() => run(stop.Token));
        Assert.Equal(ErrorCode.Cancelled, cancelled.Code);
        _fixture.OnEvent = _ => { };
    }

    private async Task WriteAsync()
    {
        using var client = _fixture.Connect(2);
        await client.PutAsync(new PutRequest { Key = _meanwhile, Value = _meanwhile }, Cancellation);
    }

    private async Task<ulong> IdAsync()
    {
        using var client = _fixture.Connect(Dead);
        return (await client.GetStatusAsync(Cancellation)).Header.MemberId;
    }

    private async Task AssertWholeAsync(RestoreReport report)
    {
        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal((5, 5), (report.Etcd!.Members, report.Etcd!.Healthy));
        Assert.NotNull(report.Etcd!.Hash);
        using var client = _fixture.Connect(Dead);
        var own = new RangeRequest { Key = _meanwhile, Serializable = true };
        Assert.Single((await client.RangeAsync(own, Cancellation)).Kvs);
        Assert.DoesNotContain((await client.ListMembersAsync(Cancellation)).Members, member => member.IsLearner);
    }
}
