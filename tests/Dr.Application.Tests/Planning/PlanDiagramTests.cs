using Dr.Recovery;
using Dr.Testing;

namespace Dr.Application.Tests.Planning;

public sealed class PlanDiagramTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public void Every_step_is_a_box_and_every_arrow_is_a_dependency_that_no_other_arrow_implies()
    {
        var plan = Plans.Of();

        var lines = PlanDiagram.Of(plan).Split('\n', StringSplitOptions.RemoveEmptyEntries);

        Assert.Equal("flowchart LR", lines[0]);
        Assert.Equal(plan.Steps.Count, lines.Count(line => line.Contains("[\"", StringComparison.Ordinal)));
        Assert.Contains("  s1 --> s2", lines);
        Assert.DoesNotContain("  s1 --> s3", lines);
        Assert.Single(lines, line => line == "  subgraph etcd");
    }

    [Theory]
    [InlineData(null, "title\"]")]
    [InlineData(12.4, "title<br>about 12 s\"]")]
    [InlineData(200.0, "title<br>about 3 min\"]")]
    public void A_box_shows_the_duration_of_its_step_if_known(double? seconds, string end)
    {
        var plan = Plans.Of() with
        {
            Steps = [new RestoreStep("a/b", "title", "a/b", [], "") { EstimatedSeconds = seconds }],
        };

        Assert.Contains(end, PlanDiagram.Of(plan), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mermaid_draws_the_dependencies_whatever_the_names_are()
    {
        string[] names =
        [
            "host-1",
            "end",
            "www.example.com",
            "http://10.0.0.11:8080/ping",
            "fa:fa-x",
            "a[\"b\"] --o {c} (d) | #35; & <br> `e` *f* _g_ ~h~ %%i $j$ \\k; l:m, Zürich",
        ];
        var plans = names.Select(Called).ToList();

        var drawings = await Drawing.OfAsync(plans.Select(PlanDiagram.Of), Cancellation);

        Assert.Equal(plans.Count, drawings.Count);
        foreach (var (plan, drawing) in plans.Zip(drawings))
        {
            AssertShows(plan, drawing);
        }
    }

    [Fact, Slow]
    public async Task A_hundred_machines_that_wait_for_a_hundred_stay_within_the_arrow_limit_of_Mermaid()
    {
        IReadOnlyList<RestoreStep> stops =
        [
            .. Enumerable.Range(1, 100).Select(host => new RestoreStep($"services/stop@{host}", "stop", "", [], "")),
        ];
        IReadOnlyList<string> stopped = [.. stops.Select(step => step.Id)];
        var places = Enumerable
            .Range(1, 100)
            .Select(host => new RestoreStep($"keys/place@{host}", "place", "", stopped, ""));
        var plan = Plans.Of() with { Steps = [.. stops, .. places] };

        var drawing = Assert.Single(await Drawing.OfAsync([PlanDiagram.Of(plan)], Cancellation));

        Assert.Equal(200, drawing.Arrows.Count);
        Assert.Contains("all 100 done", drawing.Boxes.Values);
    }

    /// <summary>The plan for a host of that name.</summary>
    private static RestorePlan Called(string name)
    {
        var plan = Plans.Of();
        return plan with
        {
            Steps =
            [
                .. plan.Steps.Select(step =>
                    step with
                    {
                        Id = Renamed(step.Id),
                        Title = $"{step.Title} {name}",
                        After = [.. step.After.Select(Renamed)],
                    }
                ),
            ],
        };

        string Renamed(string id) => id.Replace("host-1", name, StringComparison.Ordinal);
    }

    private static void AssertShows(RestorePlan plan, Drawing drawing)
    {
        foreach (var step in plan.Steps)
        {
            var box = Assert.Single(drawing.Boxes, candidate => candidate.Value == $"{step.Id}\n{step.Title}").Key;
            Assert.Equal(
                Before(step.Id, id => plan.Steps.Single(step => step.Id == id).After).Order(StringComparer.Ordinal),
                Before(box, to => drawing.Arrows.Where(arrow => arrow.To == to).Select(arrow => arrow.From))
                    .Select(other => drawing.Boxes[other].Split('\n'))
                    .Where(lines => lines.Length > 1)
                    .Select(lines => lines[0])
                    .Order(StringComparer.Ordinal)
            );
        }
    }

    /// <summary>All direct and transitive prerequisites.</summary>
    private static HashSet<string> Before(string one, Func<string, IEnumerable<string>> direct) =>
        [.. direct(one).SelectMany(other => Before(other, direct).Append(other))];
}
