using System.Globalization;
using Dr.Application.Proving;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Opening;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Tests.Recovery;
using Dr.Sources.Kubernetes.Tests;
using Dr.Sources.Kubernetes.Tests.Recovery;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Proving;

/// <summary>A sandbox problem says nothing about the point, and does not affect other proofs.</summary>
[Collection(RestoreCollection.Name)]
public sealed class SandboxTrialTests(EtcdSourceFixture source) : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("trial");
    private readonly PointFixture _points = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_proof_whose_member_freezes_times_out_leaves_nothing_and_frees_its_slot()
    {
        var (sandbox, frost) = (_folder.File("sandbox"), new Frost(_folder.File("sandbox/node-3/.dr")));
        var options = new ProofOptions
        {
            Binaries = new Dictionary<string, string> { ["etcd"] = EtcdVersion.V35.Folder },
        };
        var trial = new SandboxTrial(options, sandbox, Around(frost), frost);
        var point = await PointAsync();

        var late = await Assert.ThrowsAsync<DrException>(() => trial.RunAsync(point, Cancellation));

        Assert.Contains("did not end within 2 h", late.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(sandbox));
        await using var next = await Sandbox.OpenAsync(sandbox, TimeProvider.System);
    }

    [Fact]
    public async Task Objects_without_etcd_are_only_read_and_not_proven_if_no_cluster_can_take_them()
    {
        var tar = _folder.File("objects.tar");
        await ExportedObjects.WriteAsync([Made.Space("shop"), Made.Map("shop", "prices")], tar, Cancellation);
        var bytes = await File.ReadAllBytesAsync(tar, Cancellation);
        var environment = Around(TimeProvider.System);
        var options = new ProofOptions { Binaries = new Dictionary<string, string> { ["kubernetes"] = "/none" } };
        var trial = new SandboxTrial(options, _folder.File("sandbox"), environment, _points.Silent);

        var whole = await trial.RunAsync(await ObjectsAsync(bytes), Cancellation);
        "k: other"u8.CopyTo(bytes.AsSpan(bytes.AsSpan().IndexOf("k: value"u8)));
        var changed = await trial.RunAsync(await ObjectsAsync(bytes), Cancellation);

        Assert.Null(whole.Passed);
        Assert.StartsWith("2 objects read", Assert.Single(whole.Covered).Text, StringComparison.Ordinal);
        var reported = Assert.Single(whole.Findings);
        Assert.Equal(("proof.not-covered", Severity.Warning), (reported.Code, reported.Severity));
        Assert.False(changed.Passed);
    }

    [Fact]
    public void Objects_restored_without_their_stripped_fields_are_reported_but_not_named()
    {
        var cut = new Finding(Severity.Warning, "objects.redacted", "configmaps shop/prices", "has REDACTED-BY-DR");
        var lone = new Finding(Severity.Warning, "objects.secret-missing", "secrets shop/login", "is not there");

        var reported = Assert.Single(ObjectsOnlyTrial.Redacted([cut, lone]));

        Assert.Equal(
            (Severity.Warning, "objects.redacted", "1 object"),
            (reported.Severity, reported.Code, reported.Subject)
        );
        Assert.Empty(ObjectsOnlyTrial.Redacted([lone]));
    }

    [Fact]
    public void The_hint_of_a_proof_does_not_name_its_deleted_run()
    {
        var run = RunId.Parse("run-20261122T031000Z-7f3a9c");
        var plan = RestorePlan.Begin(
            run,
            new(null),
            new(ClusterName.Parse("production"), []),
            DateTimeOffset.UnixEpoch
        );

        Assert.Equal($"`dr-restore resume {run}` verifies again", plan.HowToRepeat("verifies again"));
        Assert.Equal("prove the point again", (plan with { Kind = RestoreKind.Proof }).HowToRepeat("verifies again"));
    }

    [Fact]
    public void A_table_difference_caused_by_the_sandbox_is_ignored_and_any_other_is_reported()
    {
        string[] found =
        [
            "mysql.clause-skipped s.locked",
            "mysql.definition-differs s.locked",
            "mysql.rows-differ s.locked",
            "mysql.definition-differs s.open",
        ];
        var words = found.Select(line => line.Split(' '));
        var findings = words.Select(word => new Finding(Severity.Warning, word[0], word[1], "")).ToList();

        var reported = SandboxRestore.OfThePoint(findings).Select(finding => $"{finding.Code} {finding.Subject}");

        Assert.Equal(["mysql.rows-differ s.locked", "mysql.definition-differs s.open"], reported);
    }

    public void Dispose()
    {
        _points.Dispose();
        _folder.Dispose();
    }

    private async Task<RestoreSource.FromPoint> PointAsync()
    {
        var snapshot = await File.ReadAllBytesAsync(source.File35, Cancellation);
        var etcd = new BytesSource("etcd", ("etcd/snapshot.db", snapshot))
        {
            Facts = new()
            {
                ["revision"] = source.Revision35,
                ["dbSize"] = snapshot.Length,
                ["snapshotSize"] = snapshot.Length,
            },
        };
        return await PointAsync(etcd);
    }

    private Task<RestoreSource.FromPoint> ObjectsAsync(byte[] archive) =>
        PointAsync(new BytesSource("objects", ("objects/objects.tar", archive)));

    private async Task<RestoreSource.FromPoint> PointAsync(BytesSource held) =>
        new(await _points.PointAsync(held), new PointReader(_points.Store, _points.Layout, [_points.Identity]));

    private ProgramEnvironment Around(TimeProvider clock) => Unattended.At(_folder.Path, clock);

    /// <summary>Freezes a member once the proof waits for all of them, then shortens its deadline. Uses the real clock.</summary>
    private sealed class Frost(string member) : TimeProvider, IProgress<RunEvent>
    {
        private static readonly TimeSpan s_deadline = new ProofOptions().Deadline;
        private ITimer? _deadline;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            _deadline ??= dueTime == s_deadline ? timer : null;
            return timer;
        }

        public void Report(RunEvent value)
        {
            if (value is { Step: EtcdSteps.Verify, Kind: RunEventKind.Started })
            {
                var process = File.ReadAllText(Directory.GetFiles(member, "*.process").Single()).Split(' ')[0];
                Signals.Send(int.Parse(process, CultureInfo.InvariantCulture), Signals.Stop);
                _deadline!.Change(TimeSpan.FromSeconds(1), Timeout.InfiniteTimeSpan);
            }
        }
    }
}
