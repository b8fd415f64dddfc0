using System.Runtime.CompilerServices;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The documents that the programs write match <c>docs/design/schema</c>, according to a third-party validator.</summary>
public sealed class DocumentSchemaTests(SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_documents_of_a_point_match_their_published_schemas()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        (
            await stage.Restore("verify", "latest", "--depth", "opened", "--record").RunAsync(Cancellation)
        ).AssertExitCode(0);
        (
            await stage.Service("hold", Stage.Cluster, "latest", "--because", "a test").RunAsync(Cancellation)
        ).AssertExitCode(0);
        var folder = Path.Combine(stage.Store, Stage.Cluster, "points", lost.Point);
        var holds = Directory.GetFiles(Path.Combine(stage.Store, Stage.Cluster, "holds", lost.Point), "*.json");
        await HandRestore.RunAsync(
            $"age -d -i '{stage.Identity}' contents.json.zst.age | zstd -d > '{stage.File("contents.json")}'",
            folder,
            Cancellation
        );
        var proofs = Directory.GetFiles(Path.Combine(stage.Store, Stage.Cluster, "proofs", lost.Point), "*.json");

        (await ValidateAsync("manifest", Path.Combine(folder, "manifest.json"))).Succeeded();
        (await ValidateAsync("contents", stage.File("contents.json"))).Succeeded();
        (await ValidateAsync("hold", Assert.Single(holds))).Succeeded();
        Assert.Equal(2, proofs.Length);
        Assert.All(
            await Task.WhenAll(proofs.Select(proof => ValidateAsync("proof", proof))),
            result => result.Succeeded()
        );
    }

    [Fact]
    public async Task A_document_of_another_kind_is_not_valid()
    {
        var lost = await point.GetAsync();
        var manifest = Path.Combine(lost.Stage.Store, Stage.Cluster, "points", lost.Point, "manifest.json");
        Assert.Equal(1, (await ValidateAsync("contents", manifest)).ExitCode);
    }

    internal static Task<ToolResult> ValidateAsync(string schema, string document) =>
        StockTools.RunAsync(
            StockTools.Python,
            [
                "-m",
                "jsonschema",
                "--base-uri",
                $"file://{Schemas()}/",
                "-i",
                document,
                $"{Schemas()}/{schema}.schema.json",
            ],
            cancellationToken: Cancellation
        );

    private static string Schemas([CallerFilePath] string file = "") =>
        Path.GetFullPath("../../docs/design/schema", Path.GetDirectoryName(file)!);
}
