using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Sources.Kubernetes.Model;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A backup of cluster objects, from dr.yaml to files that stock tools accept.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class ObjectBackupTests(SharedObjects shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stock_kubectl_builds_the_exported_objects_from_the_overlay()
    {
        var export = await shared.ExportAsync();
        var built = await export.BuildAsync(Cancellation);

        var carried = export.Index.Where(entry => !export.LiesApart(entry)).ToList();
        Assert.Equal(
            carried.Select(ObjectExport.KeyOf).Order(StringComparer.Ordinal),
            built.Keys.Order(StringComparer.Ordinal)
        );
        Assert.All(
            carried,
            entry =>
            {
                var content = export.Read(entry);
                Assert.Equal(entry.Sha256, CanonicalJson.DigestOf(content));
                // why: both treat 1.0e-7 and 1e-07 as the same number
                Assert.True(
                    JsonNode.DeepEquals(content, built[ObjectExport.KeyOf(entry)]),
                    $"{entry.Type} {entry.Name}"
                );
            }
        );
        // why: the dataset contains strings that kustomize cannot handle
        Assert.Equal(["hurtful-text"], export.Index.Where(export.LiesApart).Select(entry => entry.Name));
        Assert.Contains("web", export.NamesOf("deployments.apps"));
        Assert.True(export.Index.Count > 80, $"{export.Index.Count} objects only");
    }

    [Fact]
    public async Task Every_object_that_the_server_lists_is_exported_or_counted_with_a_reason()
    {
        var server = await shared.GetAsync();
        await using var stage = ObjectStage.Create(server);

        var export = await stage.ExportAsync(Cancellation);

        var types = export.Facts["types"]!.AsArray();
        foreach (var type in types)
        {
            var name = (string)type!["type"]!;
            var listed = (await server.KubectlAsync(["get", name, "-A", "-o", "name"], Cancellation)).Succeeded();
            var count = listed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;
            Assert.True(count == (long)type["listed"]!, $"{name}: {count} listed by kubectl, {type["listed"]} by us");
            var leftOut = type["leftOut"]!.AsObject().Sum(reason => (long)reason.Value!);
            Assert.Equal(count, (long)type["exported"]! + leftOut);
            Assert.Equal((long)type["exported"]!, export.NamesOf(name).Count);
        }

        var resources = await server.KubectlAsync(["api-resources", "--verbs=list,create", "-o", "name"], Cancellation);
        var served = resources.Succeeded().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var reported = export.Manifest["leftOut"]!.AsArray().Select(left => (string)left!["what"]!).ToHashSet();
        Assert.Empty(
            served.Where(name =>
                types.All(type => (string)type!["type"]! != name) && !reported.Contains($"objects: {name}")
            )
        );
    }

    [Fact]
    public async Task Two_backups_of_an_unchanged_cluster_give_the_same_bytes()
    {
        await using var stage = ObjectStage.Create(await shared.GetAsync());

        var first = await stage.ExportAsync(Cancellation);
        var second = await stage.ExportAsync(Cancellation);

        Assert.Equal(first.Tar, second.Tar);
    }

    [Fact]
    public async Task The_point_lists_the_required_secrets_and_contains_none()
    {
        var export = await shared.ExportAsync();

        Assert.DoesNotContain(export.Index, entry => entry.Kind == "Secret");
        var needs = export.Contents["secrets"]!.AsArray();
        Assert.NotEmpty(needs);
        Assert.Equal(needs.Count, (int)export.Facts["secretsNeeded"]!);
        Assert.All(needs, need => Assert.NotEmpty(need!["consumers"]!.AsArray()));
        // why: the manifest is not encrypted, and an object's name may be sensitive
        var manifest = export.Manifest.ToJsonString();
        Assert.All(needs, need => Assert.DoesNotContain($"\"{need!["name"]}\"", manifest, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_index_and_the_status_file_keep_the_metadata_that_a_restore_needs()
    {
        var export = await shared.ExportAsync();

        Assert.All(export.Index, entry => Assert.NotEqual("", entry.Uid + entry.ResourceVersion));
        Assert.Equal(
            export.Index.Select(entry => (entry.Type, entry.Namespace ?? "", entry.Name)),
            export
                .Index.Select(entry => (entry.Type, entry.Namespace ?? "", entry.Name))
                .OrderBy(name => name.Type, StringComparer.Ordinal)
                .ThenBy(name => name.Item2, StringComparer.Ordinal)
                .ThenBy(name => name.Name, StringComparer.Ordinal)
        );
        var status = await File.ReadAllLinesAsync(Path.Combine(export.Trees, "status.jsonl"), Cancellation);
        Assert.All(status, line => Assert.NotEmpty(JsonNode.Parse(line)!["status"]!.AsObject()));
    }
}
