using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Topology;
using Dr.Testing.Points;

namespace Dr.Application.Tests.Planning;

public sealed class RestorePartsTests
{
    private const string Etcd = RestoreParts.Etcd;
    private const string MySql = RestoreParts.MySql;
    private const string Objects = RestoreParts.Objects;

    [Fact]
    public void Every_captured_part_with_a_target_is_restored()
    {
        var (parts, left) = SourceModules.BuiltInParts.Choose([MySql, Etcd], [Etcd, MySql], []);

        Assert.Equal([Etcd, MySql], parts);
        Assert.Empty(left);
    }

    [Theory]
    [InlineData(1, "nothing", true)]
    [InlineData(0, "keys/pki.tar", true)]
    [InlineData(0, "the root key", false)]
    public async Task Keys_are_not_a_part_of_a_point_only_if_all_of_them_are_in_escrow(
        int bundles,
        string leftOut,
        bool isPart
    )
    {
        using var fixture = new PointFixture();
        var facts = new KeyFacts
        {
            Bundles = [.. Enumerable.Repeat(new BundleFacts("pki", "master-1", [], []), bundles)],
            Escrow = [new EscrowFacts("the root key", 180)],
        };
        var keys = new BytesSource(RestoreParts.Keys) { Facts = facts.ToJson(), LeftOut = new(leftOut, "a test") };

        var point = await fixture.PointAsync(new BytesSource(Etcd, ("etcd/snapshot.db", [1, 2, 3])), keys);

        string[] expected = isPart ? [RestoreParts.Keys, Etcd] : [Etcd];
        Assert.Equal(expected, SourceModules.BuiltInParts.HeldBy(point.Manifest));
    }

    [Fact]
    public void A_part_without_a_target_is_skipped_and_reported()
    {
        var (parts, left) = SourceModules.BuiltInParts.Choose([Etcd, MySql], [Etcd], []);

        Assert.Equal([Etcd], parts);
        var decision = Assert.Single(left);
        Assert.Contains(MySql, decision.What, StringComparison.Ordinal);
        Assert.Contains("no place", decision.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void A_target_without_captured_data_is_reported()
    {
        var (parts, left) = SourceModules.BuiltInParts.Choose([Etcd], [Etcd, MySql, Objects], []);

        Assert.Equal([Etcd], parts);
        var decision = Assert.Single(left);
        Assert.Contains(MySql, decision.What, StringComparison.Ordinal);
        Assert.Contains("holds none", decision.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void Services_stay_as_they_are_while_objects_are_written_through_one_of_them()
    {
        var (parts, left) = SourceModules.BuiltInParts.Choose([Objects], [Objects, RestoreParts.Services], []);

        Assert.Equal([Objects], parts);
        Assert.Contains("must keep running", Assert.Single(left).Why, StringComparison.Ordinal);
    }

    [Fact]
    public void Services_are_not_a_part_of_a_point_and_need_only_a_target()
    {
        var (parts, left) = SourceModules.BuiltInParts.Choose([Etcd], [Etcd, RestoreParts.Services], []);

        Assert.Equal([Etcd, RestoreParts.Services], parts);
        Assert.Empty(left);
        Assert.Empty(SourceModules.BuiltInParts.Choose([Etcd], [Etcd], []).Left);
    }

    [Fact]
    public void The_load_balancer_may_be_proven_alone_and_never_while_objects_are_written()
    {
        string[] places = [Etcd, Objects, RestoreParts.Services, RestoreParts.LoadBalancer];

        var (alone, _) = SourceModules.BuiltInParts.Choose([Etcd], places, [RestoreParts.LoadBalancer]);
        var (beside, _) = SourceModules.BuiltInParts.Choose([Objects], places, []);
        var error = Assert.Throws<DrException>(() =>
            SourceModules.BuiltInParts.Choose([Etcd], [Etcd], [RestoreParts.LoadBalancer])
        );

        Assert.Equal([RestoreParts.LoadBalancer], alone);
        Assert.Equal([Objects], beside);
        Assert.Contains("it holds no load-balancer", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Parts_not_named_by_the_only_option_are_skipped_and_reported()
    {
        var (parts, left) = SourceModules.BuiltInParts.Choose([Etcd, MySql], [Etcd, MySql], [MySql]);

        Assert.Equal([MySql], parts);
        Assert.Contains("not asked for", Assert.Single(left).Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd", "etcd,mysql", "mysql", "holds no mysql")]
    [InlineData("etcd,mysql", "etcd", "mysql", "no place for mysql")]
    [InlineData("mysql", "etcd", "", "holds mysql")]
    [InlineData("", "etcd", "", "holds nothing")]
    public void An_impossible_selection_is_refused(string held, string placed, string only, string expected)
    {
        var error = Assert.Throws<DrException>(() =>
            SourceModules.BuiltInParts.Choose(Words(held), Words(placed), Words(only))
        );

        Assert.Equal(ErrorCode.Usage, error.Code);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.NotEmpty(error.Hint);
    }

    [Fact]
    public void The_etcd_snapshot_takes_precedence_over_objects_and_selecting_both_is_an_error()
    {
        string[] all = [Etcd, MySql, Objects];

        var (parts, left) = SourceModules.BuiltInParts.Choose(all, all, []);
        var (asked, _) = SourceModules.BuiltInParts.Choose(all, all, [Objects]);
        var error = Assert.Throws<DrException>(() => SourceModules.BuiltInParts.Choose(all, all, [Etcd, Objects]));

        Assert.Equal([Etcd, MySql], parts);
        Assert.Contains("etcd snapshot", Assert.Single(left).Why, StringComparison.Ordinal);
        Assert.Equal([Objects], asked);
        Assert.Equal([MySql, Objects], SourceModules.BuiltInParts.Choose(all, [MySql, Objects], []).Parts);
        Assert.Equal(ErrorCode.Usage, error.Code);
    }

    private static string[] Words(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries);
}
