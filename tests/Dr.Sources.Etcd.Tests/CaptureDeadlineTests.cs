using Dr.Sources.Etcd.Capture;

namespace Dr.Sources.Etcd.Tests;

/// <summary>How long a member may take.</summary>
public sealed class CaptureDeadlineTests
{
    [Fact]
    public void A_slow_store_extends_the_snapshot_deadline_but_not_the_hash_deadline()
    {
        var options = new EtcdCaptureOptions { TakenBytesPerSecond = 500_000 };

        Assert.Equal(TimeSpan.FromSeconds(2000), options.SnapshotDeadline(1_000_000_000));
        Assert.Equal(TimeSpan.FromSeconds(200), options.HashDeadline(1_000_000_000));
    }
}
