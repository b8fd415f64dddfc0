using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>Applications that a new cluster lacks are restored with their objects.</summary>
[Slow]
public sealed class NewClusterObjectTests : TwoClusters
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_an_application_needs_outside_its_namespace_is_created_or_is_a_row(bool withEtcd)
    {
        await KubectlAsync(Old, "create namespace shop");
        await KubectlAsync(Old, "-n shop create serviceaccount web");
        await KubectlAsync(Old, "create clusterrole nodes --verb=list --resource=nodes");
        await KubectlAsync(Old, "create clusterrole unrelated --verb=list --resource=pods");
        await KubectlAsync(Old, "create clusterrolebinding nodes --clusterrole=nodes --serviceaccount=shop:web");
        await KubectlAsync(Old, "-n shop create ingress web --class=lost --rule=shop.example/=web:80");
        await ApplyAsync(
            Old,
            "{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: lost}, spec: {controller: lost.example/ingress}}"
        );
        Stage.Configure(settings => withEtcd ? settings : settings with { Endpoints = [], Keys = [] });
        await BackUpAsync();

        var plan = (await RunAsync("restore namespace/shop --dry-run")).AssertExitCode(0).Output;
        var report = (await RestoreAsync("namespace/shop --json")).AssertExitCode(3).Json;

        Assert.Matches("both clusters would write to: .*shop.example", plan);
        Assert.Contains(
            report["rows"]!.AsArray(),
            row => $"{row!["name"]} {row["state"]}" == "IngressClass/lost notRestored"
        );
        Assert.Equal(
            "yes",
            (await KubectlAsync(New, "auth can-i list nodes --as system:serviceaccount:shop:web")).Trim()
        );
        Assert.Empty(await KubectlAsync(New, "get ingressclass/lost clusterrole/unrelated --ignore-not-found"));
    }

    [Fact]
    public async Task All_missing_applications_get_the_nodes_of_the_new_cluster_and_its_system_stays()
    {
        await InstallAsync(Old, "shop");
        await InstallAsync(Old, "blog");
        await InstallAsync(New, "blog");
        await KubectlAsync(Old, "create namespace cattle-system");
        await BackUpAsync();

        // As on another machine.
        Directory.Delete(Stage.File("old-shop"), recursive: true);
        var report = (await RestoreAsync("--all-namespaces --json")).AssertExitCode(3).Json;

        var rows = report["applications"]!
            .AsArray()
            .ToDictionary(result => $"{result!["name"]}", result => result!["row"]!);
        Assert.Equal("reached", $"{rows["shop"]["state"]}");
        Assert.Contains("restore namespace/blog --data-only", $"{rows["blog"]["reason"]}", StringComparison.Ordinal);
        Assert.Equal("old old old.example oldx1", await StateAsync("shop"));
        Assert.Equal("new new new.example newx1", await StateAsync("blog"));
        Assert.Equal("new", await KubectlAsync(New, "get pv shop -o jsonpath={..values[0]}"));
        Assert.Equal("new", await KubectlAsync(New, "-n shop get statefulset db -o jsonpath={..nodeSelector.*}"));
        Assert.Empty(await KubectlAsync(New, "get namespace cattle-system --ignore-not-found"));
    }

    [Fact]
    public async Task Stored_files_are_not_put_beside_the_password_that_a_deployer_has_generated()
    {
        await InstallAsync(Old, "shop");
        await BackUpAsync();
        Directory.Delete(Stage.File("old-shop"), recursive: true);
        await ApplyAsync(New, "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}");
        await KubectlAsync(New, "-n shop create secret generic db --from-literal=password=new");

        var refusal = await RestoreAsync("namespace/shop");
        refusal.AssertError(1, "Secret db keeps the passwords");
        Assert.Empty(await KubectlAsync(New, "-n shop get pvc,statefulset -o name"));
        var hint = refusal.Error.ReplaceLineEndings(" ").Split("`dr-restore restore ")[1].Split('`')[0];
        (await RestoreAsync(hint)).AssertExitCode(0);
        (await RestoreAsync("namespace/shop")).AssertExitCode(0);

        Assert.Equal("old old old.example oldx1", await StateAsync("shop"));
    }

    [Fact]
    public async Task The_records_of_a_release_are_not_mixed_with_those_of_a_new_installation()
    {
        await KubectlAsync(Old, "create namespace shop");
        await KubectlAsync(New, "create namespace shop");
        await ApplyAsync(Old, Record(1, "superseded", "old"), Record(2, "deployed", "old"));
        await ApplyAsync(New, Record(1, "deployed", "new"));
        await BackUpAsync();

        (await RestoreAsync("namespace/shop")).AssertError(1, "release shop/web is installed", "--data-only");

        Assert.Equal("1", await KubectlAsync(New, "-n shop get secrets -o jsonpath={..labels.version}"));
    }

    private static string Record(int revision, string status, string content) =>
        $$"""
            {apiVersion: v1, kind: Secret, type: helm.sh/release.v1, stringData: {release: {{content}} },
              metadata: {name: sh.helm.release.v1.web.v{{revision}}, namespace: shop, labels: {owner: helm, name: web, status: {{status}}, version: "{{revision}}"} } }
            """;
}
