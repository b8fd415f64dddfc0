using System.Diagnostics;
using Dr.Application.Configuration;
using Dr.Service.Alerts;
using Dr.Service.Hosting;
using Dr.Service.Queues;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Sources.Volumes.Tests;

/// <summary>The service, with one job for each namespace.</summary>
[Slow]
public sealed class NamespaceJobTests(SharedApiServer servers)
{
    private static CancellationToken Cancellation => VolumeFixture.Cancellation;

    [Fact]
    public async Task After_init_with_a_kit_the_service_does_not_wait_for_the_night()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service kit");
        await fixture.ShellAsync("echo rebuilt >data/text");
        Configure(fixture, "prune: never");
        await fixture.RunAsync(0, "dr-service init --kit rescue-kit.tar");

        await using var service = await StartAsync(fixture);
        await UntilAsync(
            "a second point is proven",
            async () => (await fixture.StatesAsync()).Split(' ') is ["proven", _, ..]
        );
        await service.StopAsync(Cancellation);

        Assert.Equal(
            "rebuilt\n",
            (await fixture.RunAsync(0, $"dr-restore get latest volumes:{fixture.Space}/data/text")).Out
        );
    }

    [Fact]
    public async Task A_claim_on_a_node_that_cannot_be_reached_is_named_before_the_night_and_copied_when_it_can()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.AddAsync("new", node: "b");
        fixture.Down.Add($"{fixture.Space}-b");
        Configure(fixture, "backup: '@yearly', proof: never, prune: never");

        await using (var service = await StartAsync(fixture))
        {
            await UntilAsync(
                "the status names the claim",
                async () => await ProblemsAsync() == $"volumes.not-captured {fixture.Space}/new"
            );
            await service.StopAsync(Cancellation);
        }
        fixture.Down.Clear();
        await using var restarted = await StartAsync(fixture);
        await UntilAsync("it no longer does", async () => await ProblemsAsync() == "");
        await restarted.StopAsync(Cancellation);

        await fixture.RunAsync(0, $"dr-restore ls latest volumes:{fixture.Space}/new/random --at now");

        async Task<string> ProblemsAsync() =>
            string.Join(
                ',',
                VolumeFixture.Codes((await fixture.RunAsync(3, "dr-restore status --json")).Json["clusters"]![0])
            );
    }

    [Fact]
    public async Task A_hung_namespace_delays_no_point_proof_or_prune_raises_no_alert_and_continues_after_a_restart()
    {
        using var restic = new WatchedRestic();
        using var fixture = await VolumeFixture.StartAsync(servers, restic.Folder);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        var old = fixture.Packs().MaxBy(pack => pack.Value).Key;
        fixture.Change("data");
        await fixture.AddOtherAsync("media");
        await fixture.ShellAsync("echo film >media/text");
        restic.Hang("media");
        Configure(fixture, "backup: never");

        await using (var service = await StartAsync(fixture))
        {
            service.Services.GetRequiredService<JobQueue>().RunNow(ClusterName.Parse("production"), JobKind.Backup);
            await UntilAsync(
                "the other namespace is pruned",
                () => Task.FromResult(!File.Exists($"{fixture.Stored}/data/{old[..2]}/{old}"))
            );
            var alerts = service.Services.GetRequiredService<AlertDispatcher>();
            await alerts.TurnAsync(Cancellation);
            Assert.Empty(alerts.Memory.Open.Values.Select(open => open.Alert));
            await service.StopAsync(Cancellation);
        }

        Assert.Equal("proven", await fixture.StatesAsync());
        var status = await fixture.RunAsync(3, "dr-restore status --json");
        Assert.Contains($"volumes:{fixture.Other}/media", status.Out, StringComparison.Ordinal);
        var partial = await fixture.RunAsync(
            3,
            "dr-restore run latest --inventory inventory.yaml --only volumes --yes --json"
        );
        Assert.Contains($"{fixture.Other}/media notRestored", VolumeFixture.Rows(partial));
        var listed = (await fixture.RunAsync(0, "dr-restore list --json")).Json["points"]![0]!;
        Assert.Equal($"{fixture.Other}/media", $"{listed["pending"]![0]}");
        var point = $"{listed["id"]}";
        await fixture.RunAsync(0, $"dr-service hold production {point} --because test");

        restic.Release("media");
        await using var restarted = await StartAsync(fixture);
        await UntilAsync("the next point is proven", async () => await fixture.StatesAsync() == "proven proven");
        await restarted.StopAsync(Cancellation);

        await fixture.RunAsync(0, "dr-restore status");
        Assert.Equal(
            "film\n",
            (await fixture.RunAsync(0, $"dr-restore get {point} volumes:{fixture.Other}/media/text")).Out
        );
    }

    [Fact]
    public async Task The_schedule_of_volumes_adds_no_point_and_a_follow_up_copies_nothing()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("echo night >data/text");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("echo noon >data/text");
        Configure(fixture, "backup: never, proof: never, prune: never, volumes: never");
        var get = $"dr-restore get latest volumes:{fixture.Space}/data/text";

        await using (var service = await StartAsync(fixture))
        {
            service
                .Services.GetRequiredService<JobQueue>()
                .RunNow(ClusterName.Parse("production"), JobKind.Backup, JobItem.FollowUp);
            await UntilAsync(
                "the follow-up has ended",
                async () => (await fixture.StatesAsync()).Contains(' ', StringComparison.Ordinal)
            );
            await service.StopAsync(Cancellation);
        }

        Assert.Equal("night\n", (await fixture.RunAsync(0, $"{get} --at now")).Out);
        fixture.Programs.Reconfigure("volumes: never", "volumes: '*/5 * * * * ?'");
        await using var scheduled = await StartAsync(fixture);
        await UntilAsync(
            "the files are captured",
            async () => (await fixture.RunAsync(0, $"{get} --at now")).Out == "noon\n"
        );
        await scheduled.StopAsync(Cancellation);

        Assert.Equal(2, (await fixture.StatesAsync()).Split(' ').Length);
    }

    [Fact]
    public async Task Another_instance_finishes_the_first_backup_of_a_killed_one_and_stores_no_pack_twice()
    {
        await using var database = await PostgresServer.StartAsync(cancellationToken: Cancellation);
        await using var node = await SshNode.WithSudoAsync();
        using var fixture = await VolumeFixture.StartAsync(servers);
        node.Join(fixture);
        await fixture.AddAsync("data");
        await node.ShellAsync("true");
        await fixture.ShellAsync(
            $$"""
            head -c 250M /dev/urandom >data/large; mkdir bin; ln -s {{StockTools.Restic}} bin
            printf '#!/bin/sh\nexec %s -oHostKeyAlias=node -oUserKnownHostsFile=%s -oControlPath=none "$@"\n' "$(command -v ssh)" {{node.PathOf(
                "known_hosts"
            )}} >bin/ssh
            chmod +x bin/ssh
            """
        );
        fixture.Programs.WriteSecret("database", database.ConnectionString);
        fixture.Programs.Reconfigure("  prefix: dr", "  prefix: dr\n  bandwidth: 8MiB");
        Configure(fixture, "proof: never, prune: never");
        fixture.Programs.Reconfigure("service: {", "service: {database: database, takeOver: 10s, ");
        await fixture.ShellAsync("sed 's/state: state/state: second/' dr.yaml >second.yaml");

        using var first = StartProcess(fixture, "dr.yaml");
        Process? second = null;
        try
        {
            await UntilAsync("the first uploads", () => Task.FromResult(fixture.Packs().Count > 0));
            second = StartProcess(fixture, "second.yaml");
            await UntilAsync("a third is stored", () => Task.FromResult(fixture.Packs().Values.Sum() > 80 << 20));
            first.Kill();
            Assert.False(Directory.Exists($"{fixture.Stored}/snapshots"));
            await UntilAsync(
                "a point has the volume",
                async () =>
                    (await fixture.RunAsync(0, "dr-restore list --json")).Json["points"]!
                        .AsArray()
                        .Any(point => (long)point!["size"]! > 250 << 20)
            );
        }
        finally
        {
            first.Kill();
            second?.Kill();
            second?.Dispose();
        }

        Assert.Equal(251, fixture.Packs().Values.Sum() >> 20);
        var captured = await fixture.DigestAsync("data");
        fixture.Change("data");
        await fixture.RestoreAsync(0, "data");
        Assert.Equal(captured, await fixture.DigestAsync("data"));
    }

    private static Process StartProcess(VolumeFixture fixture, string file) =>
        Process.Start(
            new ProcessStartInfo(
                "sh",
                [
                    "-c",
                    $"PATH=$PWD/bin:$PATH exec {AppContext.BaseDirectory}dr-service run --config {file} >{file}.log 2>&1",
                ]
            )
            {
                WorkingDirectory = fixture.Programs.Folder,
            }
        )!;

    internal static void Configure(VolumeFixture fixture, string schedule) =>
        fixture.Programs.Reconfigure(
            "state: state",
            $"state: state\nservice: {{listen: 'http://127.0.0.1:0'}}\nschedule: {{check: never, drill: never, {schedule}}}"
        );

    internal static async Task<WebApplication> StartAsync(VolumeFixture fixture)
    {
        var modules = fixture.Programs.Modules!;
        var environment = Unattended.At(fixture.Programs.Folder, TimeProvider.System) with { Overrides = modules };
        var service = ServiceHost.Build(
            DrConfiguration.Read(fixture.PathOf("dr.yaml"), _ => null, modules),
            environment,
            _ => { }
        );
        await service.StartAsync(Cancellation);
        return service;
    }

    internal static Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Waiting.UntilAsync(what, Waiting.WaitTimeout, _ => condition(), Cancellation);
}
