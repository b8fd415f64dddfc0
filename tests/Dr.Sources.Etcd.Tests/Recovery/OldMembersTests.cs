using Dr.Modules.Topology;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Sources.Etcd.Tests.Recovery;

public sealed class OldMembersTests
{
    [Fact]
    public async Task An_old_member_whose_name_does_not_resolve_is_reported_as_unknown()
    {
        var etcd = new EtcdInventory { Members = [], OldEndpoints = [new Uri("http://etcd-1.old-site.invalid:2379")] };
        var source = new EtcdSourceFacts
        {
            Revision = 1,
            DbSize = 1,
            SnapshotSize = 1,
        };

        var found = await new OldMembers(etcd, source, TimeProvider.System).FindAsync(
            [],
            [],
            TestContext.Current.CancellationToken
        );

        Assert.Equal("etcd.old-members-unknown", Assert.Single(found).Code);
    }
}
