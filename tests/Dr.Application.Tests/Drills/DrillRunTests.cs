using Dr.Application.Configuration;
using Dr.Application.Drills;
using Dr.Drills;
using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Proofs;
using Dr.Runs;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Application.Tests.Drills;

/// <summary>The records that a drill writes.</summary>
public sealed class DrillRunTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("drill-run");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Neither_the_proof_nor_the_evidence_names_an_object_that_the_point_holds()
    {
        await _fixture.Points.PointAsync(new BytesSource("files", ("files/one", [1, 2, 3])));

        await HoldAsync(new NamingTrial());

        var files = Directory.GetFiles(_fixture.PathOf("store"), "*", SearchOption.AllDirectories);
        var reported = files.Select(file => File.ReadAllText(file)).ToList();
        // the proof, the evidence, and its HTML page
        Assert.Equal(3, reported.Count(text => text.Contains("1 of configmaps", StringComparison.Ordinal)));
        Assert.DoesNotContain(reported, text => text.Contains("shop/prices", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Damage_found_before_a_drill_aborted_is_in_its_evidence()
    {
        await _fixture.Points.PointAsync(new BytesSource("files", ("files/one", [1, 2, 3])));
        var file = Assert.Single(
            Directory.GetFiles(_fixture.PathOf("store"), "one.zst.age", SearchOption.AllDirectories)
        );
        var bytes = await File.ReadAllBytesAsync(file, Cancellation);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(file, bytes, Cancellation);

        var held = await HoldAsync(new BrokenTrial());

        Assert.Equal(["point.damaged", "drill.failed"], held.Report.Findings.Select(finding => finding.Code));
        Assert.Equal(ErrorCode.Damaged, held.Report.Code);
    }

    public void Dispose() => _fixture.Dispose();

    private async Task<HeldDrill> HoldAsync(IDrillTrial trial)
    {
        var configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        var environment = Unattended.At(_fixture.Folder, _fixture.Points.Clock);
        using var run = new DrillRun(configuration, configuration.Clusters[0], "dr-test", environment);
        var source = await run.FindAsync(Cancellation);
        return await run.HoldAsync(source, trial, _fixture.Points.Silent, Cancellation);
    }

    /// <summary>A restore that names the object that differs.</summary>
    private sealed class NamingTrial : IDrillTrial
    {
        public DrillPlace Place => DrillPlace.Sandbox;

        public IReadOnlyList<string> Machines => [];

        public Task<TrialReport> RunAsync(
            RestoreSource.FromPoint source,
            IProgress<RunEvent> progress,
            CancellationToken cancellationToken
        )
        {
            var open = new Finding(Severity.Warning, "proof.objects-differ", "1 object", "1 of configmaps");
            var finding = open with { Message = "configmaps shop/prices", Unsealed = open };
            return Task.FromResult(new TrialReport { Passed = true, Findings = [finding] });
        }
    }

    /// <summary>A restore for which this machine lacks free space.</summary>
    private sealed class BrokenTrial : IDrillTrial
    {
        public DrillPlace Place => DrillPlace.Sandbox;

        public IReadOnlyList<string> Machines => [];

        public Task<TrialReport> RunAsync(
            RestoreSource.FromPoint source,
            IProgress<RunEvent> progress,
            CancellationToken cancellationToken
        ) => Task.FromException<TrialReport>(new DrException(ErrorCode.Failed, "no room", "free some"));
    }
}
