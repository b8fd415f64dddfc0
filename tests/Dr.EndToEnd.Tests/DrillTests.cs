using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Proofs;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// A drill gives an auditor evidence that is complete, signed, compared with the previous drill, and readable without Dr.
/// </summary>
[Slow]
public sealed class DrillTests(SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_drills_leave_signed_evidence_are_compared_and_give_a_plan_its_time_estimates()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        stage.CanProve();

        var first = (await stage.Restore("drill", "--json").RunAsync(Cancellation)).AssertExitCode(0).Json;
        var second = (await stage.Restore("drill", lost.Point, "--json", "--to", "evidence").RunAsync(Cancellation))
            .AssertExitCode(0)
            .Json;

        Assert.Null(first["report"]!["before"]);
        Assert.Equal((string)first["report"]!["at"]!, (string)second["report"]!["before"]!["at"]!);
        Assert.Equal(PointState.Proven, await stage.StateAsync(Cancellation));
        stage.HasNoSandbox();
        var kept = Path.Combine(stage.Store, (string)second["key"]!);
        await ByHand(
            $"openssl pkeyutl -verify -pubin -inkey '{stage.TrustedKey}' -rawin -in '{kept}' -sigfile '{kept}.sig'"
        );
        (await DocumentSchemaTests.ValidateAsync("drill", kept)).Succeeded();
        IsReadableOffline(await File.ReadAllTextAsync((string)second["page"]!, Cancellation), lost.Point);
        Assert.Equal("evidence", Directory.GetParent((string)second["page"]!)!.Name);
        string[] words = ["plan", "latest", "--inventory", stage.Machines.Inventory, "--json"];
        var plan = (await stage.Restore(words).RunAsync(Cancellation)).AssertExitCode(0).Json;
        Assert.NotNull(plan["estimatedSeconds"]);
        IsTimedBy([first["report"]!, second["report"]!], plan);

        Task ByHand(string command) => HandRestore.RunAsync(command, stage.Folder, Cancellation);
    }

    /// <summary>No restore has run here, so the estimate for each step is its time on the slowest host in the slower drill.</summary>
    private static void IsTimedBy(IReadOnlyList<JsonNode> drills, JsonNode plan) =>
        Assert.All(
            plan["steps"]!.AsArray(),
            step =>
            {
                var action = (string)step!["action"]!;
                var slower = drills.Max(drill => Seconds(drill, action));
                Assert.Equal(slower, (double)step["estimatedSeconds"]!, 0.001);
            }
        );

    private static double Seconds(JsonNode drill, string action) =>
        drill["steps"]!
            .AsArray()
            .Where(done => ((string)done!["step"]!).Split('@')[0] == action)
            .Max(done => (double)done!["seconds"]!);

    private static void IsReadableOffline(string page, string id)
    {
        Assert.Contains("✓ Passed", page, StringComparison.Ordinal);
        Assert.Contains(id, page, StringComparison.Ordinal);
        Assert.Equal(2, page.Split("<svg ").Length - 1);
        // why: external resources that an evidence page loads may be gone in ten years
        Assert.DoesNotMatch("""(src|href)=|url\(|@import|<script""", page);
    }
}
