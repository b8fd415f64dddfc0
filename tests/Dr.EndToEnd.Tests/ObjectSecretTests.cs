using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Secrets that users left in cluster objects do not leak into anything that people read.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class ObjectSecretTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Canaries_in_twenty_places_are_found_nowhere_else()
    {
        await using var server = await ApiServer.StartAsync(cancellationToken: Cancellation);
        var canaries = await PlantAsync(server);
        await using var stage = ObjectStage.Create(server);
        stage.Stage.Environment["DR_DEBUG"] = "1";

        stage.Read(server.Kubeconfig, "leaks: block");
        var refused = (await stage.Stage.BackUpAsync(Cancellation)).AssertError(
            1,
            "like a secret",
            $"{Canaries.Space}/env"
        );
        AssertClean(canaries, refused.Output + refused.Error);
        Assert.Empty(await StoreProof.HoldsOnlyWholePointsAsync(stage.Stage, Cancellation));

        stage.Read(server.Kubeconfig);
        var redacted = await stage.ExportAsync(Cancellation);
        AssertClean(canaries, redacted.Backup.Output + redacted.Backup.Error);
        AssertClean(canaries, redacted.Manifest.ToJsonString() + redacted.SealedContents.ToJsonString());
        AssertClean(canaries, System.Text.Encoding.UTF8.GetString(redacted.Tar));
        Assert.True(redacted.Contents["leaks"]!.AsArray().Count >= 20);

        stage.Read(server.Kubeconfig, "leaks: report");
        var reported = await stage.OpenAsync(
            (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(3),
            Cancellation
        );
        AssertClean(canaries, reported.Backup.Output + reported.Backup.Error);
        AssertClean(canaries, reported.Manifest.ToJsonString() + reported.SealedContents.ToJsonString());

        // why: local state stays on this machine long enough to be read
        var state = new DirectoryInfo(stage.Stage.File("state"));
        var known = Assert.Single(state.GetFiles("*", SearchOption.AllDirectories));
        Assert.Equal("points", known.Directory!.Name);
        AssertClean(canaries, await File.ReadAllTextAsync(known.FullName, Cancellation));
    }

    private static async Task<Canaries> PlantAsync(ApiServer server)
    {
        var canaries = Canaries.Create();
        Assert.True(canaries.Values.Count >= 20);
        await server.CreateAsync([NewObject.Namespace(Canaries.Space)], Cancellation);
        await server.ApplyAsync(Canaries.Definition, Cancellation);
        (await server.KubectlAsync(["wait", "--for=condition=established", "--all", "crd"], Cancellation)).Succeeded();
        await Waiting.UntilAsync(
            "the namespace's account has its token",
            TimeSpan.FromSeconds(60),
            stop => server.HasTokenAsync(Canaries.Space, stop),
            Cancellation
        );
        await server.ApplyAsync(canaries.Yaml, Cancellation);
        return canaries;
    }

    private static void AssertClean(Canaries canaries, string text) =>
        Assert.All(canaries.Values, value => Assert.DoesNotContain(value, text, StringComparison.Ordinal));
}
