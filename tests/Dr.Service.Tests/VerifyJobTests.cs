using System.Net.Sockets;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Manifests;
using Dr.Pipelines.Age;
using Dr.Proofs;
using Dr.Runs;
using Dr.Service.Proving;
using Dr.Service.Tests.Pages;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Stores;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Service.Tests;

/// <summary>The nightly verification: the newest point, and the old ones in rotation.</summary>
public sealed class VerifyJobTests : IDisposable
{
    private const string Snapshot = "snapshot.db.zst.age";
    private readonly ProgramFixture _fixture = new("verify-work");
    private readonly ClusterCatalogs _catalogs;

    public VerifyJobTests() =>
        _catalogs = new ClusterCatalogs(Configuration, Unattended.At(_fixture.Folder, _fixture.Points.Clock));

    private DrConfiguration Configuration => DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);

    public void Dispose()
    {
        _catalogs.Dispose();
        _fixture.Dispose();
    }

    [Fact]
    public async Task A_point_is_verified_in_its_first_night()
    {
        var point = await PointAsync();

        var result = await NightAsync();

        Assert.Null(result.Code);
        Assert.Equal(point.Id, result.Point);
        var entry = Assert.Single((await _fixture.Points.Catalog.ListAsync(CancellationToken.None)).Points);
        Assert.Equal(PointState.Verified, entry.State);
        Assert.Equal("dr-service", entry.Proofs.Single(proof => proof.Level == ProofLevel.Opened).By.Program);
    }

    [Fact]
    public async Task A_corrupted_old_point_is_found_in_its_turn()
    {
        _fixture.Reconfigure("    recipients:", "    proof: { rereadEvery: 3d }\n    recipients:");
        var old = await PointAsync();
        for (var night = 0; night < 4; night++)
        {
            Assert.Null((await NightAsync()).Code);
            await PointAsync();
        }

        Rot(old);
        var results = new List<JobResult>();
        for (var night = 0; night < 3; night++)
        {
            results.Add(await NightAsync());
        }

        var found = results.First(result => result.Code == ErrorCode.Damaged);
        Assert.Equal(old.Id, found.Point);
        Assert.Contains(found.Findings, finding => finding.Code == "point.damaged");
    }

    [Fact]
    public async Task A_point_that_was_sealed_to_another_identity_is_read_in_its_turn_too()
    {
        _fixture.Reconfigure("    recipients:", "    proof: { rereadEvery: 3d }\n    recipients:");
        using var former = Identity.New(_fixture.Points.Random);
        var identity = _fixture.Points.Identity;
        _fixture.Points.Identity = former;
        var old = await PointAsync();
        _fixture.Points.Identity = identity;
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        await PointAsync();
        Rot(old);

        var result = await NightAsync();

        Assert.Equal((ErrorCode.Damaged, old.Id), (result.Code, result.Point));
    }

    [Fact]
    public async Task An_unreadable_object_does_not_count_against_the_nightly_share()
    {
        _fixture.Reconfigure("    recipients:", "    proof: { rereadEvery: 3d }\n    recipients:");
        var points = new List<RecoveryPoint>();
        for (var night = 0; night < 3; night++)
        {
            points.Add(await PointAsync());
            _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        }

        // why: root may read every file, but a socket cannot be opened as one
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(_fixture.PathOf("s")));
        File.Move(_fixture.PathOf("s"), FileOf(points[0]), overwrite: true);

        var result = await NightAsync();

        Assert.Equal(ErrorCode.Degraded, result.Code);
        Assert.Equal(
            ("point.unread", $"{points[0].Id}"),
            Assert.Single(result.Findings.Select(f => (f.Code, f.Subject)))
        );
        Assert.Equal(
            // a socket has no bytes
            [PointState.Verified, PointState.Verified, PointState.Suspect],
            (await _fixture.Points.Catalog.ListAsync(CancellationToken.None)).Points.Select(entry => entry.State)
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_newest_point_stays_verified_if_time_or_disk_space_runs_out_afterwards(bool isTime)
    {
        var old = await PointAsync();
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        await PointAsync();
        var started = 0;

        var result = await NightAsync(isTime ? TakeHours : FillDisk);

        Assert.Equal(ErrorCode.Degraded, result.Code);
        Assert.Equal(("point.unread", $"{old.Id}"), Assert.Single(result.Findings.Select(f => (f.Code, f.Subject))));

        void TakeHours(RunEvent step) => _fixture.Points.Clock.Advance(TimeSpan.FromHours(6));

        void FillDisk(RunEvent step)
        {
            started += step.Kind == RunEventKind.Started ? 1 : 0;
            // each point has two objects
            if (started > 2)
            {
                throw new IOException("no room");
            }
        }
    }

    [Fact]
    public async Task After_a_night_finds_a_corrupted_manifest_this_process_no_longer_trusts_its_point()
    {
        var old = await PointAsync();
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        var newest = await PointAsync();
        await SeenAsync();
        Rot(old, StoreLayout.ManifestName);
        Assert.Equal([newest.Id, old.Id], await SeenAsync());

        var result = await NightAsync();

        Assert.Equal(ErrorCode.Damaged, result.Code);
        Assert.Contains("1 point could not be read", result.Text, StringComparison.Ordinal);
        Assert.Equal([newest.Id], await SeenAsync());
    }

    [Fact]
    public async Task After_the_next_night_this_process_no_longer_trusts_a_corrupted_proof()
    {
        await PointAsync();
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        var proven = await PointAsync();
        await _fixture.Points.ProveAsync(proven);
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        await PointAsync();
        Assert.Equal(PointState.Proven, await StateOfAsync(proven));
        Rot(proven, "*-proven.json");
        Assert.Equal(PointState.Proven, await StateOfAsync(proven));

        // it is the turn of the newest and the oldest point, so nothing new is recorded for the one between them
        Assert.Equal("point.proof-damaged", Assert.Single((await NightAsync()).Findings).Code);

        Assert.Equal(PointState.Suspect, await StateOfAsync(proven));
    }

    /// <param name="hear">Called for each step.</param>
    private async Task<JobResult> NightAsync(Action<RunEvent>? hear = null)
    {
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        var configuration = Configuration;
        var environment = Unattended.At(_fixture.Folder, _fixture.Points.Clock);
        return await new VerifyJob(configuration, environment, _catalogs).DoAsync(
            configuration.Clusters[0],
            _fixture.Points.Clock.GetUtcNow(),
            new Listener(hear),
            CancellationToken.None
        );
    }

    /// <summary>What the page shows and a prune counts.</summary>
    private async Task<IEnumerable<RecoveryPointId>> SeenAsync() =>
        (await _catalogs.Of(_fixture.Points.Layout.Cluster).ListAsync(CancellationToken.None)).Points.Select(entry =>
            entry.Point.Id
        );

    private async Task<PointState> StateOfAsync(RecoveryPoint point)
    {
        var seen = await _catalogs.Of(_fixture.Points.Layout.Cluster).ListAsync(CancellationToken.None);
        return seen.Points.Single(entry => entry.Point.Id == point.Id).State;
    }

    private Task<RecoveryPoint> PointAsync()
    {
        var bytes = new byte[5_000];
        _fixture.Points.Random.Fill(bytes);
        return _fixture.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", bytes)));
    }

    // Like disk corruption: neither size nor modification time changes.
    private void Rot(RecoveryPoint point, string name = Snapshot)
    {
        var file = FileOf(point, name);
        var (bytes, time) = (File.ReadAllBytes(file), File.GetLastWriteTimeUtc(file));
        bytes[^100] ^= 1;
        File.WriteAllBytes(file, bytes);
        File.SetLastWriteTimeUtc(file, time);
    }

    private string FileOf(RecoveryPoint point, string name = Snapshot) =>
        Directory
            .GetFiles(_fixture.PathOf("store"), name, SearchOption.AllDirectories)
            .Single(path => path.Contains($"{point.Id}", StringComparison.Ordinal));

    private sealed class Listener(Action<RunEvent>? hear) : IProgress<RunEvent>
    {
        public void Report(RunEvent value) => hear?.Invoke(value);
    }
}
