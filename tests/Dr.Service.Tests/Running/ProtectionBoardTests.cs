using Dr.Application.Configuration;
using Dr.Manifests;
using Dr.Service.Watching;
using Dr.Signing;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Running;

/// <summary>The service's view of a store, on a test clock.</summary>
public sealed class ProtectionBoardTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("board");
    private readonly DrConfiguration _configuration;
    private readonly ClusterOptions _cluster;
    private readonly ProtectionTracker _protection;

    public ProtectionBoardTests()
    {
        _configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        _cluster = _configuration.Clusters[0];
        _protection = Board(_fixture.Points.Clock);
    }

    [Fact]
    public async Task A_slow_poll_does_not_overwrite_the_result_of_a_later_one()
    {
        var clock = new HoldingClock(_fixture.Points.Clock);
        var protection = Board(clock);
        var slow = Task.Run(() => protection.RefreshAsync(_cluster, CancellationToken.None));
        await clock.Asked.Task;

        await PointAsync();
        await protection.RefreshAsync(_cluster, CancellationToken.None);
        clock.Released.SetResult();

        Assert.Empty((await slow)!.Listing.Points);
        Assert.Single(protection.Find(_cluster.Name)!.Listing.Points);
    }

    [Fact]
    public async Task A_hanging_store_is_reported_and_does_not_block_a_second_poll()
    {
        var point = await PointAsync();
        var manifest = await HangAtAsync(point);

        var inspection = _protection.RefreshAsync(_cluster, CancellationToken.None);
        _fixture.Points.Clock.Advance(TimeSpan.FromMinutes(11));
        await inspection;
        await _protection.RefreshAsync(_cluster, CancellationToken.None);

        Assert.Contains("hangs", _protection.WhyUnknown(_cluster.Name), StringComparison.Ordinal);

        await File.WriteAllBytesAsync(manifest, []);
        File.Move($"{manifest}.aside", manifest, overwrite: true);
        await Waiting.UntilAsync(
            "the store is read again",
            Waiting.WaitTimeout,
            async token =>
            {
                await _protection.RefreshAsync(_cluster, token);
                return _protection.WhyUnknown(_cluster.Name) is null;
            },
            CancellationToken.None
        );
        Assert.Equal(point.Id, Assert.Single(_protection.Find(_cluster.Name)!.Listing.Points).Point.Id);
    }

    [Fact]
    public async Task A_trusted_key_that_was_replaced_in_its_file_counts_without_a_restart()
    {
        var point = await PointAsync();
        using var former = SigningKey.New(_fixture.Points.Random);
        _fixture.Write("signing.pub.pem", former.Public.ToPem());
        await _protection.RefreshAsync(_cluster, CancellationToken.None);
        Assert.Empty(_protection.Find(_cluster.Name)!.Listing.Points);

        _fixture.Write("signing.pub.pem", _fixture.Points.SigningKey.Public.ToPem());
        await _protection.RefreshAsync(_cluster, CancellationToken.None);

        Assert.Equal(point.Id, Assert.Single(_protection.Find(_cluster.Name)!.Listing.Points).Point.Id);
    }

    public void Dispose() => _fixture.Dispose();

    private ProtectionTracker Board(TimeProvider clock) =>
        new(
            _configuration,
            new ClusterCatalogs(_configuration, Unattended.At(_fixture.Folder, clock)),
            _fixture.Points.Clock,
            []
        );

    private Task<RecoveryPoint> PointAsync() => _fixture.Points.PointAsync(new BytesSource("etcd", ("a", [1])));

    /// <summary>Replaces its manifest with a pipe, so that opening it hangs as on a lost network file system.</summary>
    private async Task<string> HangAtAsync(RecoveryPoint point)
    {
        var manifest = _fixture.PathOf($"store/{_fixture.Points.Layout.Manifest(point.Id)}");
        File.Move(manifest, $"{manifest}.aside");
        (await StockTools.RunAsync("mkfifo", [manifest])).Succeeded();
        return manifest;
    }

    /// <summary>Blocks the first caller that asks for the time, which a poll does after it has read the store.</summary>
    private sealed class HoldingClock(TimeProvider clock) : TimeProvider
    {
        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();

        public override DateTimeOffset GetUtcNow()
        {
            if (Asked.TrySetResult())
            {
                Released.Task.Wait(Waiting.WaitTimeout);
            }

            return clock.GetUtcNow();
        }
    }
}
