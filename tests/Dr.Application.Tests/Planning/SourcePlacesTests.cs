using Dr.Application.Recovery;
using Dr.Infrastructure.KeyMaterial;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Tests.Model;
using Dr.Sources.MySql.Planning;
using Dr.Testing.Points;

namespace Dr.Application.Tests.Planning;

public sealed class SourcePlacesTests
{
    private static readonly Inventory s_rehearsal = new(
        ClusterName.Parse("production"),
        [new HostEntry("host-1", "10.0.0.21", HostEntry.Local, "/srv/host-1")]
    )
    {
        MySql = new MySqlInventory { Host = "10.0.0.22", User = "root" },
    };

    [Theory]
    [InlineData("10.0.0.11", "10.0.0.22:3306", "10.0.0.12:6443 10.0.0.11:6443 10.0.0.11:22 10.0.0.22:3306")]
    [InlineData(null, "/run/mysqld/mysqld.sock", "10.0.0.12:6443")]
    [InlineData("127.0.0.77", "localhost:3306", "10.0.0.12:6443")]
    [InlineData("10.0.0.21", "10.0.0.21:3306", "10.0.0.12:6443")]
    public void A_rehearsal_must_be_isolated_from_the_real_machines_and_database_but_not_from_itself(
        string? machine,
        string database,
        string expected
    )
    {
        var keys = new KeyFacts
        {
            Bundles =
            [
                new BundleFacts("etcd", "a", [], []) { Address = machine },
                new BundleFacts("worker", "a", [], []) { Address = machine },
            ],
        };

        var places = SourcePlaces
            .Of([new Uri("https://10.0.0.12:2379")], keys, database, "https://10.0.0.9:8443")
            .OthersFor(s_rehearsal);

        Assert.Equal(
            $"{expected} 10.0.0.9:8443",
            string.Join(' ', places.Select(place => $"{place.Host}:{place.Port}"))
        );
    }

    [Fact]
    public async Task A_point_with_cluster_objects_names_kubelets_too()
    {
        using var points = new PointFixture();
        var objects = new BytesSource(ObjectsFacts.SourceName, ($"{ObjectsFacts.Archive}", [0]))
        {
            Facts = Sample.Facts.ToJson(),
        };

        var places = SourcePlaces.Of((await points.PointAsync(objects)).Manifest, []).OthersFor(s_rehearsal);

        Assert.Equal([new SourcePlace("10.0.0.31", 10250), new SourcePlace("fd00::31", 10250)], places);
    }
}
