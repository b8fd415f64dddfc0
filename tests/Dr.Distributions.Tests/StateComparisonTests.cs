using Dr.Distributions.Model;
using Dr.Distributions.Recovery;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Distributions.Tests;

/// <summary>The snapshot ends at revision 100 and second 1000. The machines were prepared at second 5000.</summary>
public sealed class StateComparisonTests
{
    private static readonly SnapshotKeys s_snapshot = new(
        100,
        new Dictionary<string, SnapshotKey>
        {
            ["/registry/configmaps/shop/settings"] = new(40, new("", "ConfigMap", "u1", false, 900)),
            ["/registry/configmaps/shop/owned"] = new(41, new("", "ConfigMap", "u2", true, 1000)),
            ["/registry/secrets/shop/db"] = new(50, null),
            ["/registry/secrets/kube-system/a.node-password.k3s"] = new(51, null),
        }
    );

    [Theory]
    [InlineData("settings", "u1", 40, 900, false)]
    [InlineData("settings", "u1", 120, 5001, false)]
    [InlineData("new", "u3", 120, 5000, false)]
    [InlineData("db", "u4", 120, 1030, false)]
    [InlineData("settings", "u1", 30, 800, true)]
    [InlineData("settings", "u1", 120, 1001, true)]
    [InlineData("deleted-before", "u3", 20, 700, true)]
    [InlineData("new", "u3", 101, 1000, true)]
    [InlineData("db", "u4", 120, 2000, true)]
    public void An_object_is_foreign_unless_it_is_that_of_the_point_or_was_written_after_the_restore(
        string name,
        string uid,
        long revision,
        long time,
        bool isForeign
    )
    {
        var comparison = new StateComparison(s_snapshot, 5000);

        comparison.Add(
            name == "db" ? ApiTypes.Secrets : ApiTypes.ConfigMaps,
            [new("shop", name, uid, revision, [time])]
        );

        Assert.Equal(isForeign, comparison.Foreign.Count > 0);
    }

    [Fact]
    public void A_copy_that_was_created_after_the_restore_is_not_foreign()
    {
        var comparison = new StateComparison(s_snapshot, 5000);

        comparison.Add(ApiTypes.Volumes, [new(null, "moved", "u5", 120, [900, 5001])]);

        Assert.Empty(comparison.Foreign);
    }

    [Fact]
    public void Only_objects_that_no_controller_deletes_are_missing()
    {
        var comparison = new StateComparison(s_snapshot, 5000);

        comparison.Add(ApiTypes.ConfigMaps, [new("shop", "settings", "recreated", 120, [5001])]);
        comparison.Add(ApiTypes.Secrets, []);

        Assert.Equal(["/registry/configmaps/shop/settings", "/registry/secrets/shop/db"], comparison.Missing);
    }
}
