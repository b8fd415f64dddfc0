using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Naming;

namespace Dr.Sources.Kubernetes.Tests.Model;

/// <summary>Names that have more than one reading. The commands are in <c>NameFormTests</c> of the volumes.</summary>
public sealed class NameParserTests
{
    private static readonly string[] s_parts = ["etcd", "mysql", "objects", "volumes"];
    private static readonly StoredNames s_stored = new(
        ["shop/data", "git/git", "git/data", "prometheus/data", "mysql/data", "pvc/old"],
        [ApiTypes.Claims, new("monitoring.coreos.com", "v1", "Prometheus", "prometheuses", true)]
    );

    [Theory]
    [InlineData("prometheus/data", null, "Item objects:prometheus/data")]
    [InlineData("deplyment/web", null, "Item objects:deplyment/web")]
    [InlineData("clusterrole/system:view", null, "Item objects:clusterrole/system:view")]
    [InlineData("mysql", null, "Item mysql:")]
    [InlineData("ectd:/registry", null, "Item ectd:/registry")]
    [InlineData("etcd:/registry", "shop", "Item etcd:/registry")]
    [InlineData("namespace/shop,kind=pvc", null, "Item objects:namespace/shop,kind=pvc")]
    [InlineData("pvc/shop/data,label=a/b", null, "Item objects:pvc/shop/data,label=a/b")]
    [InlineData("pvc/shop/", null, "Item objects:pvc/shop/")]
    [InlineData("pvc/shop/data/a,b:/c", null, "Files volumes:shop/data/a,b:/c")]
    [InlineData("pvc/data/uploads", "shop", "Files volumes:shop/data/uploads")]
    [InlineData("pvc/git/data", "shop", "Claim objects:pvc/git/data")]
    [InlineData("pvc/git/data", "git", "Claim objects:pvc/git/data")]
    [InlineData("volumes:shop/data", "shop", "Files volumes:shop/data")]
    [InlineData("volumes:git/data", "git", "Files volumes:git/git/data")]
    [InlineData("data:/pgdata", "shop", "Database volumes:shop/data:/pgdata")]
    [InlineData("git/data:/pgdata", "git", "Database volumes:git/data:/pgdata")]
    public void A_name_keeps_its_older_meaning(string text, string? space, string expected)
    {
        var name = new NameParser(s_parts, s_stored, space).Parse(text);

        Assert.Equal(expected, $"{name.Kind} {name.Part}:{name.Name}");
    }

    [Theory]
    [InlineData("mysql", "mysql")]
    [InlineData("prometheus/data", "prometheus/data")]
    [InlineData("pvc/old", "pvc/old")]
    [InlineData("pvc/shop/data", "shop/data")]
    [InlineData("pvc/data", null)]
    [InlineData("mysql:cattle", null)]
    public void For_a_database_a_namespace_comes_before_a_part_or_a_type(string text, string? expected) =>
        Assert.Equal(expected, new NameParser(s_parts, s_stored).ParseData(text).Volume);

    [Theory]
    [InlineData("prometheuses shop/main pvc/data", "prometheuses/shop/main pvc/data")]
    [InlineData("prometheuses pvc/data", "prometheuses pvc/data")]
    [InlineData("prometheuses pvc/shop/data", "prometheuses pvc/shop/data")]
    [InlineData("etcd shop/main", "etcd shop/main")]
    public void A_type_and_the_name_after_it_are_one_object(string words, string expected) =>
        Assert.Equal(expected, string.Join(' ', new NameParser(s_parts, s_stored).JoinTypes(words.Split(' '))));

    [Fact]
    public void A_stored_kind_named_release_is_not_a_Helm_release()
    {
        var stored = new StoredNames([], [new("helm.crossplane.io", "v1", "Release", "releases", false)]);

        Assert.Equal(NameKind.Item, new NameParser(s_parts, stored).Parse("release/gitea").Kind);
    }
}
