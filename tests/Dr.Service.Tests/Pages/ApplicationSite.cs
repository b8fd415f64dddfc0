using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Manifests;
using Dr.Proofs;
using Dr.Protection;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Pages;

/// <summary>Writes the backups of applications into a store, without a cluster.</summary>
internal sealed class ApplicationSite(ProgramFixture programs)
{
    private static readonly string s_id = new('0', 64);

    private PointFixture Points => programs.Points;

    private DateTimeOffset Now => Points.Clock.GetUtcNow();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <param name="name">As <c>NAMESPACE/CLAIM</c>.</param>
    public VolumeSnapshot Claim(string name) =>
        new()
        {
            Name = name,
            Volume = "",
            Uid = name,
            Node = "",
            IsPinned = false,
            Path = "",
            SnapshotPath = "",
            Snapshot = s_id,
            CapturedAt = Now,
            Files = 100,
            Bytes = 50 << 20,
            AddedBytes = 0,
        };

    /// <summary>Stores a point, and a proof that has restored each application in 8 seconds. A minute passes.</summary>
    public async Task<RecoveryPoint> AddPointAsync(IReadOnlyList<VolumeSnapshot> claims, params Finding[] findings)
    {
        if (!Directory.Exists(programs.PathOf($"store/{Points.Layout.Root}volumes")))
        {
            foreach (
                var file in new[] { "config", $"keys/{s_id}", $"index/{s_id}", $"data/00/{s_id}", $"snapshots/{s_id}" }
            )
            {
                var key = ObjectKey.Parse($"{Points.Layout.Root}volumes/{file}");
                await Points.Store.PutAsync(key, new MemoryStream([1]), Cancellation);
            }
        }

        var volumes = new BytesSource("volumes", ("volumes/password", [1]))
        {
            Facts = SourceFacts.ToJson(new VolumesFacts(claims, 1)),
        };
        Array.ForEach(findings, finding => volumes.Finding(finding));
        var point = await Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1])), volumes);
        var times = claims
            .Select(claim => ClaimName.Of(claim.Name).Namespace)
            .Distinct()
            .Select(name => new ApplicationTime(name, 6));
        var proof = new Proof
        {
            Id = point.Id,
            Cluster = point.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = ProofLevel.Proven,
            Passed = true,
            At = Now,
            By = point.Manifest.CreatedBy,
            Findings = [],
            Seconds = 8,
            Times = new([.. times]) { ControlPlaneSeconds = 2 },
        };
        await new ProofLog(Points.Layout, []).AppendAsync(Points.Store, proof, Points.SigningKey, Cancellation);
        Points.Clock.Advance(TimeSpan.FromMinutes(1));
        return point;
    }

    /// <summary>Stores a backup of one namespace. Five seconds pass.</summary>
    public async Task AddCaptureAsync(string space, params VolumeSnapshot[] claims)
    {
        var capture = new NamespaceCapture
        {
            Id = RecoveryPointId.New(Now, null, Points.Random),
            Cluster = Points.Layout.Cluster,
            Namespace = space,
            Kind = CaptureKind.Manual,
            StartedAt = Now,
            CompletedAt = Now,
            PasswordId = "",
            SealedPassword = "",
            Volumes = [.. claims.Select(claim => new CapturedVolume(claim.Name, claim.Uid, claim, []))],
        };
        var configuration = DrConfiguration.Read(programs.PathOf("dr.yaml"), _ => null);
        var storage = ConfiguredStorage.Of(
            Points.Store,
            Points.Layout,
            configuration,
            Unattended.At(programs.Folder, Points.Clock)
        );
        await CaptureLog.CommitAsync(
            storage with
            {
                Sign = content => Points.SigningKey.Sign(content),
            },
            capture,
            Cancellation
        );
        Points.Clock.Advance(TimeSpan.FromSeconds(5));
    }

    /// <summary>Records a rollback that has finished.</summary>
    public void AddRollback(string space, int seconds, bool isResumed = false)
    {
        var start = Now;
        var run = RunId.New(Points.Clock, Points.Random);
        Points.Clock.Advance(TimeSpan.FromSeconds(seconds));
        Directory.CreateDirectory(programs.PathOf($"state/runs/{run}"));
        var undo = $"dr-restore rollback namespace/{space} --from {run}";
        var record = new RollbackRecord(run, Points.Layout.Cluster, space, $"namespace/{space}", undo)
        {
            StartedAt = start,
            ActiveAt = Now,
            To = "2026-11-22 02:00:00Z",
            Resume = $"dr-restore resume {run}",
            State = RollbackState.Finished,
            Changes = [new(start, Now)],
            IsResumed = isResumed,
        };
        RollbackRecords.In(programs.PathOf("state")).Write(record);
    }

    public async Task<string> StatusAsync(int exitCode, params string[] options)
    {
        var run = await programs.RunAsync(ServiceProgram.RunAsync, ["status", .. options]);
        Assert.True(exitCode == run.ExitCode, $"{run}");
        return run.Out;
    }
}
