using Dr.Findings;
using Dr.Opening;
using Dr.Sources.Kubeadm.Capture;
using Dr.Testing.Points;

namespace Dr.Sources.Kubeadm.Tests;

public sealed class KubeadmProofTests
{
    [Fact]
    public async Task A_point_whose_control_plane_could_not_be_read_is_not_proven()
    {
        using var fixture = new PointFixture();
        static BytesSource Etcd() => new("etcd", ("etcd/snapshot.db", [1]));
        var (other, partial) = (
            await fixture.PointAsync(Etcd()),
            await fixture.PointAsync(Etcd(), new FailingSource("kubeadm"))
        );
        var (proof, reader) = (
            new KubeadmProof(fixture.Clock, fixture.Random),
            new PointReader(fixture.Store, fixture.Layout, [fixture.Identity])
        );

        var finding = Assert.Single(await proof.CheckAsync(partial, reader, TestContext.Current.CancellationToken));

        Assert.Equal((Severity.Critical, "kubeadm.incomplete"), (finding.Severity, finding.Code));
        Assert.Empty(await proof.CheckAsync(other, reader, TestContext.Current.CancellationToken));
    }
}
