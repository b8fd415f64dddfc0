using System.Security.Cryptography;
using System.Text;
using Dr.EndToEnd.Tests.Kit;
using Dr.Proofs;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// The worst failure is a trusted backup that does not restore. Checks what <c>dr-service prove</c> accepts, and what it leaves behind.
/// </summary>
public sealed class ProofTests(SharedPoint point, WholePoint whole) : IClassFixture<WholePoint>
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_good_point_is_proven_and_nothing_is_left_on_the_machine()
    {
        await using var stage = await whole.CopyAsync(Cancellation);
        stage.CanProve();

        var report = (await stage.Prove().RunAsync(Cancellation)).AssertExitCode(0).Json;

        Assert.Equal(["etcd", "mysql"], report["trial"]!["covered"]!.AsArray().Select(part => (string)part!["part"]!));
        var etcd = (string)report["trial"]!["covered"]![0]!["text"]!;
        Assert.Contains("on 5 of 5 members, all with the hash of the file", etcd, StringComparison.Ordinal);
        Assert.Equal("proven", (string)report["proof"]!["level"]!);
        Assert.True((double)report["proof"]!["seconds"]! > 0);
        Assert.Equal(PointState.Proven, await stage.StateAsync(Cancellation));
        stage.HasNoSandbox();
    }

    [Fact, Slow]
    public async Task Rows_that_were_wrong_before_they_were_sealed_are_detected()
    {
        await using var stage = await whole.CopyAsync(Cancellation);
        stage.CanProve(more: "parts: [mysql]");
        await FalsePoint.MakeAsync(stage, (_, plain) => Replace(plain, WholePoint.Truth, "the fraud"), Cancellation);
        (await stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(0);

        var report = (await stage.Prove().RunAsync(Cancellation)).AssertExitCode(4).Json;

        Assert.Contains("mysql.rows-differ", Codes(report["trial"]!));
        Assert.Equal(PointState.Suspect, await stage.StateAsync(Cancellation));
        (await stage.RunOf().RunAsync(Cancellation)).AssertError(4, "did not pass its last check");
        stage.HasNoSandbox();
    }

    [Fact]
    public async Task A_snapshot_that_differs_from_the_data_of_the_members_is_detected()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        stage.CanProve();
        // why: with a valid trailing digest, every tool accepts the snapshot; only the members' own hash reveals the change
        await FalsePoint.MakeAsync(stage, (_, plain) => Resigned(Replace(plain, "changed", "chanted")), Cancellation);

        var report = (await stage.Prove().RunAsync(Cancellation)).AssertExitCode(4).Json;

        Assert.Contains("proof.keyspace-differs", Codes(report["trial"]!));
        Assert.Equal(PointState.Suspect, await stage.StateAsync(Cancellation));
    }

    [Fact, Slow]
    public async Task Without_a_database_server_the_point_is_not_marked_as_proven()
    {
        await using var stage = await whole.CopyAsync(Cancellation);
        stage.CanProve(mysql: "/none");

        var report = (await stage.Prove().RunAsync(Cancellation)).AssertExitCode(3).Json;

        Assert.Equal("etcd", (string)Assert.Single(report["trial"]!["covered"]!.AsArray())!["part"]!);
        Assert.Equal("mysql", (string)Assert.Single(report["trial"]!["notCovered"]!.AsArray())!["what"]!);
        Assert.Contains("proof.not-covered", Codes(report["trial"]!));
        Assert.Null(report["proof"]);
        Assert.Equal(PointState.Stored, await stage.StateAsync(Cancellation));
    }

    [Fact]
    public async Task Without_any_server_the_proof_is_skipped_and_does_not_fail()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        stage.CanProve(mysql: "/none", etcd: "/none");

        var report = (await stage.Prove().RunAsync(Cancellation)).AssertExitCode(3).Json;

        Assert.Empty(report["trial"]!["covered"]!.AsArray());
        Assert.Contains("etcd", report["trial"]!["notCovered"]!.AsArray().Select(part => (string)part!["what"]!));
        Assert.Equal(PointState.Stored, await stage.StateAsync(Cancellation));
        stage.HasNoSandbox();
    }

    [Fact, Slow]
    public async Task A_killed_proof_leaves_no_server_running_and_the_next_removes_its_files()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        stage.CanProve();
        using (var killed = RunningProgram.Start(stage.Prove()))
        {
            Assert.True(await killed.ReachesAsync("end etcd/quorum", Cancellation));
            Assert.NotEmpty(Machines.Processes(stage.Sandbox()));
            await killed.KillAsync(Cancellation);
        }

        await Waiting.UntilAsync(
            "the servers have ended",
            Waiting.WaitTimeout,
            _ => Task.FromResult(Machines.Processes(stage.Sandbox()).Count == 0),
            Cancellation
        );
        Assert.True(Directory.Exists(stage.Sandbox()));

        (await stage.Prove().RunAsync(Cancellation)).AssertExitCode(0);

        stage.HasNoSandbox();
    }

    [Fact, Slow]
    public async Task A_cancelled_proof_leaves_nothing_behind_and_records_no_result()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        stage.CanProve();
        using var proof = RunningProgram.Start(stage.Prove());
        Assert.True(await proof.ReachesAsync("begin etcd/quorum", Cancellation));

        Signals.Send(proof.Id, Signals.Terminate);

        (await proof.EndAsync(Cancellation)).AssertExitCode(130);
        stage.HasNoSandbox();
        Assert.Equal(PointState.Stored, await stage.StateAsync(Cancellation));
    }

    [Fact, Slow]
    public async Task A_proof_that_times_out_is_stopped_and_does_not_count_against_the_point()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        // why: the leader election alone takes longer
        stage.CanProve(more: "deadline: 500ms");

        (await stage.Prove().RunAsync(Cancellation)).AssertError(
            1,
            "did not end within 0.50 s",
            "clusters[].proof.deadline"
        );

        stage.HasNoSandbox();
        Assert.Equal(PointState.Stored, await stage.StateAsync(Cancellation));
    }

    [Fact, Slow]
    public async Task Insufficient_disk_space_is_reported_and_does_not_count_against_the_point()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        stage.CanProve(directory: "small");
        Directory.CreateDirectory(stage.File("small"));
        using (var disk = await SmallDisk.MountAsync(stage.File("small"), 4096, Cancellation))
        {
            var proof = stage.Prove() with { Prefix = disk.Prefix };
            (await proof.RunAsync(Cancellation)).AssertError(1, "too little free space", "clusters[].proof.directory");
        }

        Assert.Equal(PointState.Stored, await stage.StateAsync(Cancellation));
    }

    [Fact, Slow]
    public async Task A_disk_that_fills_up_during_a_proof_is_cleaned_up_and_does_not_count_against_the_point()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        stage.CanProve(directory: "small", etcd: HeldTools.In(stage));
        Directory.CreateDirectory(stage.File("small"));
        using var disk = await SmallDisk.MountAsync(stage.File("small"), 700 << 10, Cancellation);
        using (var filled = RunningProgram.Start(stage.Prove() with { Prefix = disk.Prefix }))
        {
            Assert.True(await filled.ReachesAsync(line => line.Point.StartsWith("begin etcd/restore@"), Cancellation));
            Ballast.Fill(Path.Combine(disk.Path, "ballast"));
            HeldTools.LetGo(stage);
            (await filled.EndAsync(Cancellation)).AssertError(1, "filled up", "clusters[].proof.directory");
        }

        Assert.Equal(PointState.Stored, await stage.StateAsync(Cancellation));
        Assert.Empty(Directory.GetDirectories(disk.Path));
        Assert.Empty(Machines.Processes(stage.File("small")));
    }

    private static IEnumerable<string> Codes(System.Text.Json.Nodes.JsonNode trial) =>
        trial["findings"]!.AsArray().Select(finding => (string)finding!["code"]!);

    private static byte[] Replace(byte[] plain, string old, string by)
    {
        var (from, to) = (Encoding.ASCII.GetBytes(old), Encoding.ASCII.GetBytes(by));
        Assert.Equal(from.Length, to.Length);
        var changed = plain.ToArray();
        for (var at = 0; changed.AsSpan(at).IndexOf(from) is >= 0 and var next; at += next + to.Length)
        {
            to.CopyTo(changed, at + next);
        }

        return changed;
    }

    private static byte[] Resigned(byte[] snapshot) =>
        [
            .. snapshot.AsSpan(0, snapshot.Length - SHA256.HashSizeInBytes),
            .. SHA256.HashData(snapshot.AsSpan(0, snapshot.Length - SHA256.HashSizeInBytes)),
        ];
}
