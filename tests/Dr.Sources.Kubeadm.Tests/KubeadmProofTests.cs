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
        using var lab = new PointLab();
        static BytesSource Etcd() => new("etcd", ("etcd/snapshot.db", [1]));
        var (other, partial) = (
            await lab.PointAsync(Etcd()),
            await lab.PointAsync(Etcd(), new FailingSource("kubeadm"))
        );
        var (proof, reader) = (
            new KubeadmProof(lab.Clock, lab.Random),
            new PointReader(lab.Store, lab.Layout, [lab.Identity])
        );

        var finding = Assert.Single(await proof.CheckAsync(partial, reader, TestContext.Current.CancellationToken));

        Assert.Equal((Severity.Critical, "kubeadm.incomplete"), (finding.Severity, finding.Code));
        Assert.Empty(await proof.CheckAsync(other, reader, TestContext.Current.CancellationToken));
    }
}
