using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Proves a real HAProxy. The correct configuration passes every check, and a wrong one fails only the affected check.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class LoadBalancerTests(SharedLab labs, SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_shipped_configuration_passes_every_check_and_nothing_is_left_on_the_hosts()
    {
        await using var stage = await SharedStageAsync();
        await using var balanced = await BeginAsync(stage);
        await balanced.ConfigureAsync(LoadBalancerStage.Configured(), Cancellation);

        var report = (await balanced.RunAsync(Cancellation)).AssertExitCode(0).Json;

        Assert.Empty(report["findings"]!.AsArray());
        var seen = report["loadBalancer"]!;
        Assert.Equal((3, 3, 4), ((int)seen["routes"]!, (int)seen["proven"]!, (int)seen["backends"]!));
        Assert.Empty(await balanced.TracesAsync(Cancellation));
    }

    [Fact]
    public async Task Each_failed_header_or_WebSocket_check_is_reported_for_every_route()
    {
        await using var stage = await SharedStageAsync();
        await using var balanced = await BeginAsync(stage);
        var wrong = LoadBalancerStage.Configured(
            LoadBalancerStage.Quick,
            ("    timeout tunnel 1h\n", ""),
            ("50s", "1s"),
            ("    option forwardfor\n", ""),
            ("X-Forwarded-Proto https if", "X-Forwarded-Proto http if"),
            ("X-Forwarded-Port %[dst_port]", "X-Forwarded-Port 8443")
        );
        await balanced.ConfigureAsync(wrong, Cancellation);

        var report = (await balanced.RunAsync(Cancellation)).AssertExitCode(3).Json;

        string[] promises = ["forwarded-for", "forwarded-port", "forwarded-proto", "websocket"];
        Assert.Equal(
            promises.Select(promise => $"load-balancer.{promise} 3"),
            Findings(report)
                .GroupBy(finding => (string)finding["code"]!, finding => (string)finding["subject"]!)
                .Select(reported => $"{reported.Key} {reported.Distinct().Count()}")
                .Order(StringComparer.Ordinal)
        );
    }

    [Theory]
    [InlineData(
        "load-balancer.routing",
        1,
        "    use_backend api if host_app path_api\n    use_backend app if host_app\n",
        "    use_backend app if host_app\n    use_backend api if host_app path_api\n"
    )]
    [InlineData("load-balancer.routing", 1, "use_backend rancher if host_rancher", "use_backend app if host_rancher")]
    [InlineData("load-balancer.dead-backend-used", 1, ":8080 check\n", ":8080\n", "    option redispatch\n", "", "4s")]
    [InlineData("load-balancer.backend-unused", 1, "    server node3 10.77.0.13:8080 check\n", "")]
    [InlineData("load-balancer.no-answer", 1, "    bind *:80\n", "")]
    public async Task A_wrong_configuration_fails_only_the_affected_check(
        string code,
        int routes,
        string line,
        string instead,
        string more = "mode http",
        string changed = "mode http",
        string within = "15s"
    )
    {
        await using var stage = await SharedStageAsync();
        await using var balanced = await BeginAsync(stage);
        balanced.Write("2s", within: within);
        var wrong = LoadBalancerStage.Configured(LoadBalancerStage.Quick, (line, instead), (more, changed));
        await balanced.ConfigureAsync(wrong, Cancellation);

        var report = (await balanced.RunAsync(Cancellation)).AssertExitCode(3).Json;

        Assert.Equal([code], Findings(report).Select(finding => (string)finding["code"]!).Distinct());
        Assert.Equal(routes, Findings(report).Select(finding => (string)finding["subject"]!).Distinct().Count());
        Assert.All(Findings(report), finding => Assert.NotEqual("", (string)finding["hint"]!));
        Assert.Empty(await balanced.TracesAsync(Cancellation));
    }

    [Fact]
    public async Task A_foreign_certificate_is_reported_and_the_rest_is_still_proven()
    {
        await using var stage = await SharedStageAsync();
        await using var balanced = await BeginAsync(stage);
        balanced.Write("1s", "/etc/ssl/certs/ca-certificates.crt");
        await balanced.ConfigureAsync(LoadBalancerStage.Configured(LoadBalancerStage.Quick), Cancellation);

        var report = (await balanced.RunAsync(Cancellation)).AssertExitCode(3).Json;

        Assert.Equal(
            ["app.example", "rancher.example"],
            Findings(report).Select(finding => (string)finding["subject"]!).Order()
        );
        Assert.All(Findings(report), finding => Assert.Equal("load-balancer.certificate", (string)finding["code"]!));
    }

    [Fact]
    public async Task A_load_balancer_that_does_not_start_fails_the_run_only_when_services_are_started()
    {
        await using var stage = await SharedStageAsync();
        await using var balanced = await BeginAsync(stage);
        await balanced.ConfigureAsync(LoadBalancerStage.Configured(("mode http", "mode hype")), Cancellation);

        var failed = await balanced.RunAsync(Cancellation);

        Assert.Equal(1, failed.ExitCode);
        Assert.Contains("services/start/load-balancer@node6", failed.Error, StringComparison.Ordinal);
        await balanced.ConfigureAsync(LoadBalancerStage.Configured(LoadBalancerStage.Quick), Cancellation);
        var report = (await balanced.ResumeAsync(Cancellation)).AssertExitCode(3).Json;
        Assert.Equal("load-balancer.not-running", (string)Assert.Single(Findings(report))["code"]!);
    }

    [Fact]
    public async Task A_load_balancer_that_dies_during_its_proof_is_reported_only_as_dead()
    {
        await using var stage = await SharedStageAsync();
        await using var balanced = await BeginAsync(stage);
        balanced.Write("1s", within: "4s");
        // why: without health checks, requests hit the dead backend, so the proof keeps probing for the full four seconds
        var blind = LoadBalancerStage.Configured((":8080 check\n", ":8080\n"), ("    option redispatch\n", ""));
        await balanced.ConfigureAsync(blind, Cancellation);
        using var program = balanced.Begin();
        Assert.True(await program.ReachesAsync(line => line.Text.Contains("testing failover of"), Cancellation));

        await balanced.ShellAsync(Lab.Servers, "systemctl stop haproxy", Cancellation);

        var report = (await program.EndAsync(Cancellation)).AssertExitCode(3).Json;
        Assert.Equal(
            ["load-balancer.no-answer"],
            Findings(report).Select(finding => (string)finding["code"]!).Distinct()
        );
    }

    [Fact]
    public async Task A_resume_removes_what_a_killed_check_left_behind()
    {
        await using var stage = await SharedStageAsync();
        await using var balanced = await BeginAsync(stage);
        await balanced.ConfigureAsync(LoadBalancerStage.Configured(LoadBalancerStage.Quick), Cancellation);
        using (var program = balanced.Begin())
        {
            Assert.True(await program.ReachesAsync("note load-balancer/verify", Cancellation));
            await program.KillAsync(Cancellation);
        }

        Assert.NotEmpty(await balanced.TracesAsync(Cancellation));

        Assert.Empty((await balanced.ResumeAsync(Cancellation)).AssertExitCode(0).Json["findings"]!.AsArray());
        Assert.Empty(await balanced.TracesAsync(Cancellation));
    }

    private static IReadOnlyList<JsonNode> Findings(JsonNode report) =>
        [.. report["findings"]!.AsArray().Select(finding => finding!)];

    private async Task<LoadBalancerStage> BeginAsync(Stage stage) =>
        await LoadBalancerStage.CreateAsync(await labs.GetAsync(), stage, Cancellation);

    /// <summary>Uses a stage with a point, because every run restores one. The load balancer is not part of any point.</summary>
    private async Task<Stage> SharedStageAsync() => (await point.GetAsync()).Stage.Copy();
}
