using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>Runs that one machine starts and another finishes. A second runs folder simulates the second machine.</summary>
[Collection(RestoreCollection.Name)]
public sealed class TakeoverTests(EtcdSourceFixture source) : IAsyncDisposable
{
    private const string FirstMachine = "the-first-machine";
    private readonly RestoreFixture _fixture = new(EtcdVersion.V35);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private RestoreSource File35 => new RestoreSource.FromFile(source.File35);

    private ClusterRestore Elsewhere => new(_fixture.Setup with { RunsFolder = _fixture.File("runs-elsewhere") });

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task A_run_whose_machine_is_gone_is_finished_by_another_that_has_only_the_inventory()
    {
        var run = await StoppedAsync();
        Age(run, RunCopies.Dead);

        await Elsewhere.TakeOverAsync(run, _fixture.Inventory, Cancellation);
        var report = await Elsewhere.ResumeAsync(run, File35, Cancellation);

        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal(5, report.Etcd!.Healthy);
        Assert.Single(report.Steps, step => step.Step == EtcdSteps.Preflight);
        Assert.DoesNotContain(
            _fixture.Inventory.Hosts,
            host => File.Exists(RunCopy.FileOn(host, run)) || File.Exists(HostSteps.ClaimFile(host))
        );
    }

    [Fact, Slow]
    public async Task The_copy_with_the_longest_journal_wins_and_hosts_without_a_complete_copy_are_ignored()
    {
        var run = await StoppedAsync();
        await ClaimAsync(FirstMachine, since: -1);
        var copies = _fixture.Inventory.Hosts.Select(host => RunCopy.FileOn(host, run)).ToList();
        File.Delete(copies[0]);
        var lines = await File.ReadAllLinesAsync(copies[1], Cancellation);
        await File.WriteAllLinesAsync(copies[1], lines[..3], Cancellation);
        await File.WriteAllBytesAsync(copies[2], new byte[512], Cancellation);
        await File.AppendAllTextAsync(copies[3], "{\"at\":\"2026-", Cancellation);
        Age(run, RunCopies.Dead);

        await Elsewhere.TakeOverAsync(run, _fixture.Inventory, Cancellation);
        var report = await Elsewhere.ResumeAsync(run, File35, Cancellation);

        Assert.Equal(5, report.Etcd!.Healthy);
    }

    [Fact]
    public async Task A_run_with_a_recent_heartbeat_is_not_taken_over()
    {
        var run = await StoppedAsync();

        var refused = await Assert.ThrowsAsync<LeaseHeldException>(() =>
            Elsewhere.TakeOverAsync(run, _fixture.Inventory, Cancellation)
        );

        Assert.Contains("another machine is running it", refused.Message, StringComparison.Ordinal);
        Assert.Equal(5, (await _fixture.ResumeAsync(run, File35, Cancellation)).Etcd!.Healthy);
    }

    [Fact, Slow]
    public async Task A_machine_whose_run_was_taken_over_stops()
    {
        var held = _fixture.File("held");
        _fixture.Script("etcdutl", $"case \"$*\" in *restore*--data-dir=*) touch {held}; sleep 60;; esac");
        var running = _fixture.RunAsync(File35, Cancellation);
        await Waiting.UntilAsync(
            "the tool is held",
            TimeSpan.FromSeconds(60),
            _ => Task.FromResult(File.Exists(held)),
            Cancellation
        );

        await ClaimAsync("another-machine", since: 1);
        var stopped = await Assert.ThrowsAsync<LeaseHeldException>(() => running);

        Assert.Contains("taken", stopped.Message, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_machine_whose_run_was_taken_over_does_not_take_it_back_automatically()
    {
        var run = await StoppedAsync();
        await ClaimAsync("another-machine", since: 1);

        var refused = await Assert.ThrowsAsync<LeaseHeldException>(() =>
            _fixture.ResumeAsync(run, File35, Cancellation)
        );

        Assert.Contains($"has taken {run} over", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_machine_that_was_replaced_mid_run_is_reported_and_nothing_is_started()
    {
        var run = await StoppedAsync();
        Directory.Delete(_fixture.HostFolder(2), recursive: true);

        var refused = await Assert.ThrowsAsync<DrException>(() => _fixture.ResumeAsync(run, File35, Cancellation));

        Assert.Contains("etcd-3 was replaced or wiped", refused.Message, StringComparison.Ordinal);
        Assert.Equal(ServiceState.Stopped, await _fixture.StateAsync(0));
    }

    [Fact, Slow]
    public async Task A_container_resumes_its_run_after_its_host_name_has_changed()
    {
        var run = await StoppedAsync(EtcdSteps.Fence);

        var report = await _fixture.ResumeAsync(run, File35, Cancellation);

        Assert.NotEqual(Environment.MachineName, _fixture.Restore.Find(run).Machine);
        Assert.Equal(5, report.Etcd!.Healthy);
    }

    [Fact, Slow]
    public async Task A_run_from_a_file_stays_with_its_machine_until_the_other_one_has_that_file_too()
    {
        var (given, keys) = (_fixture.File("given.db"), _fixture.File("v2-keys.json"));
        File.Copy(source.File35, given);
        await File.WriteAllTextAsync(keys, "{}", Cancellation);
        var run = await StoppedAsync(EtcdSteps.Fence, new RestoreSource.FromFile(given));
        File.Delete(given);
        File.Delete(keys);
        Age(run, RunCopies.Dead);

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            Elsewhere.TakeOverAsync(run, _fixture.Inventory, Cancellation)
        );
        File.Copy(source.File35, given);
        var withoutKeys = await Assert.ThrowsAsync<DrException>(() =>
            Elsewhere.TakeOverAsync(run, _fixture.Inventory, Cancellation)
        );

        Assert.Contains($".dr/{run}.db", refused.Hint, StringComparison.Ordinal);
        Assert.Contains("v2-keys.json", withoutKeys.Message, StringComparison.Ordinal);
        var claim = HostClaim.Parse(
            await File.ReadAllTextAsync(HostSteps.ClaimFile(_fixture.Inventory.Hosts[0]), Cancellation)
        );
        Assert.Equal(FirstMachine, claim!.By);
    }

    [Fact]
    public async Task A_local_run_keeps_its_own_inventory_and_reports_that()
    {
        var run = await StoppedAsync(EtcdSteps.Preflight);
        await _fixture.Restore.TakeOverAsync(run, _fixture.Inventory, Cancellation);
        _fixture.Configure("quotaBytes: 4GiB");

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            _fixture.Restore.TakeOverAsync(run, _fixture.Inventory, Cancellation)
        );

        Assert.Equal(ErrorCode.Usage, refused.Code);
    }

    [Fact, Slow]
    public async Task A_run_that_is_taken_over_keeps_its_plan_and_takes_only_access_and_paths_from_the_inventory()
    {
        var reported = new Uri("http://rehearsed:8080");
        var database = new MySqlInventory { Host = "db-1", User = "root" };
        var started = database with { HostRegistrationUrl = reported };
        var objects = new ObjectsInventory { Kubeconfig = "/first/admin.conf", Select = ["namespace/shop"] };
        var run = await StoppedAsync(
            EtcdSteps.Fence,
            change: inventory => inventory with { MySql = started, Objects = objects }
        );
        Age(run, RunCopies.Dead);
        // why the worker: an in-place run does not involve every machine in its inventory
        var worker = new HostEntry("worker-1", "127.0.0.1", HostEntry.Local, _fixture.File("worker-1"));
        var here = _fixture.Inventory with
        {
            Hosts = [worker, .. _fixture.Inventory.Hosts],
            MySql = database with { PasswordFile = "/here/password" },
            Objects = new ObjectsInventory { Kubeconfig = "/here/admin.conf" },
        };

        Inventory[] others = [here with { MySql = database with { Host = "db-2" } }, here with { MySql = null }];
        foreach (var other in others)
        {
            var refused = await Assert.ThrowsAsync<DrException>(() =>
                Elsewhere.TakeOverAsync(run, other, Cancellation)
            );
            Assert.Contains("other machines than this inventory", refused.Message, StringComparison.Ordinal);
        }

        await Elsewhere.TakeOverAsync(run, here, Cancellation);

        var taken = Elsewhere.Find(run).Inventory;
        Assert.Equal(_fixture.Inventory.Hosts.Select(host => host.Name), taken.Hosts.Select(host => host.Name));
        Assert.Equal(reported, taken.MySql!.HostRegistrationUrl);
        Assert.Equal("/here/password", taken.MySql!.PasswordFile);
        Assert.Equal("/here/admin.conf", taken.Objects!.Kubeconfig);
        Assert.Equal(objects.Select, taken.Objects!.Select);
    }

    [Fact]
    public async Task Takeover_of_a_run_that_no_host_knows_fails()
    {
        var refused = await Assert.ThrowsAsync<DrException>(() =>
            Elsewhere.TakeOverAsync(RunId.Parse("run-20261122T031000Z-7f3a9c"), _fixture.Inventory, Cancellation)
        );

        Assert.Equal(ErrorCode.Usage, refused.Code);
    }

    /// <summary>A run of another machine, by default one that ended when all members had their data and none was started.</summary>
    private async Task<RunId> StoppedAsync(
        string before = EtcdSteps.Start,
        RestoreSource? from = null,
        Func<Inventory, Inventory>? change = null
    )
    {
        from ??= File35;
        var plan = await _fixture.PlanAsync(from, Cancellation);
        plan = plan with { Machine = FirstMachine, Inventory = change?.Invoke(plan.Inventory) ?? plan.Inventory };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        _fixture.OnEvent = happened =>
        {
            if (happened.Kind == RunEventKind.Started && happened.Step.StartsWith(before, StringComparison.Ordinal))
            {
                stop.Cancel();
            }
        };
        await Assert.ThrowsAsync<DrException>(() => _fixture.Restore.RunAsync(plan, from, stop.Token));
        _fixture.OnEvent = _ => { };
        return _fixture.LastRun;
    }

    /// <summary>Assigns the claims to another machine, dated that many minutes from now.</summary>
    private async Task ClaimAsync(string machine, int since)
    {
        foreach (var file in _fixture.Inventory.Hosts.Select(HostSteps.ClaimFile))
        {
            var claim = HostClaim.Parse(await File.ReadAllTextAsync(file, Cancellation))!;
            var other = claim with { By = machine, At = claim.At.AddMinutes(since) };
            await File.WriteAllTextAsync(file, other.ToText(), Cancellation);
        }
    }

    private void Age(RunId run, TimeSpan by)
    {
        foreach (var copy in _fixture.Inventory.Hosts.Select(host => RunCopy.FileOn(host, run)).Where(File.Exists))
        {
            File.SetLastWriteTimeUtc(copy, File.GetLastWriteTimeUtc(copy) - by - TimeSpan.FromSeconds(1));
        }
    }
}
