using Dr.Distributions.Model;
using Dr.Distributions.Recovery;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Distributions.Tests;

public sealed class LastingObjectsTests
{
    private static readonly SnapshotKeys s_snapshot = new(
        100,
        new Dictionary<string, StoredMetadata?>
        {
            ["/registry/configmaps/shop/settings"] = new("", "ConfigMap", "u1", false),
            ["/registry/configmaps/shop/owned"] = new("", "ConfigMap", "u2", true),
            ["/registry/secrets/shop/db"] = null,
            ["/registry/secrets/shop/kept"] = null,
            ["/registry/secrets/kube-system/a.node-password.k3s"] = null,
        }
    );

    [Fact]
    public void Only_objects_that_no_controller_deletes_are_missing()
    {
        var lasting = new LastingObjects(s_snapshot);

        lasting.Add(ApiTypes.ConfigMaps, [(new(ApiTypes.ConfigMaps, "shop", "settings"), "recreated")]);
        lasting.Add(ApiTypes.Secrets, [(new(ApiTypes.Secrets, "shop", "kept"), "u3")]);

        Assert.Equal(["/registry/configmaps/shop/settings", "/registry/secrets/shop/db"], lasting.Missing);
    }

    [Fact]
    public void A_datastore_with_encrypted_leases_is_not_marked()
    {
        var encrypted = new Dictionary<string, StoredMetadata?>(s_snapshot.Keys)
        {
            ["/registry/leases/kube-system/a"] = null,
        };

        Assert.Equal(
            (true, false),
            (RestoreMark.FitsInto(s_snapshot), RestoreMark.FitsInto(s_snapshot with { Keys = encrypted }))
        );
    }
}
