using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Infrastructure.Hosts;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Five real machines are measured before a restore, and the measurement leaves nothing on them.</summary>
[Collection(Lanes.Machines)]
[Slow]
public sealed class PreflightTests(SharedLab labs, SharedPoint point)
{
    /// <summary>
    /// Sets a machine ten minutes ahead. Lab machines share one kernel clock, so the command that prints the time is changed instead.
    /// </summary>
    internal const string WrongClock = """
        printf '#!/bin/sh\nif [ "$1" = +%%s%%N ]; then exec /bin/date -d "+10 minutes" +%%s%%N; fi\nexec /bin/date "$@"\n' >/usr/local/bin/date
        chmod 755 /usr/local/bin/date
        """;

    internal const string RightClock = "rm -f /usr/local/bin/date";

    private static readonly (string Node, string Port, string How, string From, string Name)[] s_closed =
    [
        ("node3", "2380", "drop", "node1", "TCP 2380"),
        ("node1", "4242", "reject", "node4", "TCP 4242"),
        ("node4", "4500/udp", "drop", "node2", "UDP 4500"),
        ("node2", "500/udp", "reject", "node3", "UDP 500"),
    ];

    /// <summary>Each machine's role in addition to etcd member, a port of that role, and a machine that must reach it.</summary>
    private static readonly (string Node, string Role, int Port, string From)[] s_roles =
    [
        ("node1", "master", 6443, "node2"),
        ("node2", "rancher", 9345, "node3"),
        ("node3", "rancher", 8080, "node1"),
        ("node4", "database", 3306, "node2"),
        ("node5", "load-balancer", 443, "node1"),
    ];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Five_good_machines_are_measured_and_left_clean_even_after_a_killed_preflight()
    {
        using var preflight = new PreflightCall(await labs.GetAsync());
        GiveRoles(preflight.Inventory);
        await KillInTheMiddleAsync(preflight);

        var report = (await preflight.RunAsync(Cancellation, "--json")).Json;

        Assert.Empty(Critical(report));
        Assert.True((double)report["machines"]!["seconds"]! > 0);
        Assert.All(report["machines"]!["hosts"]!.AsArray(), AssertMeasured);
        var links = report["machines"]!["links"]!.AsArray();
        Assert.Equal(20, links.Select(link => $"{link!["from"]} {link["to"]}").Distinct().Count());
        Assert.All(links, link => Assert.True((double)link!["roundTrip"]! > 0));
        Assert.All(
            links.SelectMany(link => link!["ports"]!.AsArray()),
            port => Assert.Equal("open", (string)port!["outcome"]!)
        );
        Assert.Equal([22, 500, 2379, 2380, 4500], Ports("node1", "node4"));
        Assert.All(s_roles, role => Assert.Contains(role.Port, Ports(role.From, role.Node)));
        Assert.DoesNotContain(
            report["machines"]!["grades"]!.AsArray(),
            grade => (string)grade!["result"]! == "unmeasured"
        );
        Assert.Empty(await preflight.TracesAsync(Cancellation));

        IEnumerable<int> Ports(string from, string to) =>
            links.Single(link => (string)link!["from"]! == from && (string)link["to"]! == to)!["ports"]!
                .AsArray()
                .Select(port => (int)port!["port"]!["number"]!)
                .Order();
    }

    [Fact]
    public async Task Exactly_the_closed_ports_the_port_in_use_the_wrong_clock_and_the_wrong_machine_are_reported()
    {
        var lab = await labs.GetAsync();
        using var preflight = new PreflightCall(lab);
        // node5 is configured with an address that the responding machine does not have
        preflight.Write(
            "poc",
            [
                "etcd:",
                "  members:",
                .. Lab.Nodes.Select(node => Member(node, node == "node5" ? "10.77.0.99" : Lab.Address(node))),
            ]
        );
        await ShellAsync(
            lab,
            "node2",
            "systemd-run -q --unit=squatter --socket-property=ListenStream=4242 sleep infinity"
        );
        await ShellAsync(lab, "node4", WrongClock);
        foreach (var rule in s_closed)
        {
            await lab.DoAsync(["block", rule.Node, rule.Port, rule.How, rule.From], Cancellation);
        }

        try
        {
            var result = (await preflight.RunAsync(Cancellation, "--json")).AssertExitCode(1);

            var reported = Critical(result.Json)
                .Select(finding => $"{finding["code"]} {finding["subject"]}: {finding["message"]}")
                .ToList();
            Assert.All(
                s_closed,
                rule =>
                    Assert.Single(
                        reported,
                        line =>
                            line.StartsWith($"network.port-blocked {rule.Node}: ", StringComparison.Ordinal)
                            && line.Contains($"{rule.Name} of {rule.Node}", StringComparison.Ordinal)
                            && line.Contains($"cannot be reached from {rule.From}:", StringComparison.Ordinal)
                            && line.Contains($"a firewall {rule.How}s it", StringComparison.Ordinal)
                    )
            );
            string[] others = ["host.clock-skewed node4", "host.elsewhere node5", "host.port-taken node2"];
            Assert.Equal(
                others
                    .Concat(s_closed.Select(rule => $"network.port-blocked {rule.Node}"))
                    .Order(StringComparer.Ordinal),
                reported.Select(line => line.Split(':')[0]).Order(StringComparer.Ordinal)
            );
            var grade = Assert.Single(
                result.Json["machines"]!["grades"]!.AsArray(),
                grade => (string)grade!["figure"]! == "clockSkew" && (string)grade["subject"]! == "node4"
            )!;
            Assert.InRange((double)grade["measured"]!, 590_000, 610_000);
        }
        finally
        {
            await ShellAsync(lab, "node2", "systemctl stop squatter.socket squatter.service");
            await ShellAsync(lab, "node4", RightClock);
            foreach (var rule in s_closed)
            {
                await lab.DoAsync("heal", rule.Node, Cancellation);
            }
        }

        static string Member(string node, string address) =>
            $"    - {{name: {node}, clientUrl: \"http://{address}:4242\", peerUrl: \"http://{address}:2380\"}}";
    }

    [Fact]
    public async Task An_offline_machine_is_reported_and_so_is_a_disk_too_slow_for_a_custom_profile_until_accepted()
    {
        var lab = await labs.GetAsync();
        using var preflight = new PreflightCall(lab);
        preflight.WriteProfile("lab.yaml", "fdatasyncP99: {want: 500ms, must: 900ms}");
        preflight.Write("lab.yaml");
        await using var stage = (await point.GetAsync()).Stage.Copy();
        string[] against = ["--point", "latest", "--config", stage.File("dr.yaml")];
        await lab.DoAsync(["slow-disk", "node2", "2"], Cancellation);
        await lab.DoAsync("power-off", "node5", Cancellation);
        try
        {
            var refused = (await preflight.RunAsync(Cancellation, ["--json", .. against])).AssertExitCode(1).Json;
            await lab.DoAsync("power-on", "node5", Cancellation);
            var accepted = (await preflight.RunAsync(Cancellation, "--accept", "host.disk-slow@node2"))
                .AssertExitCode(3)
                .Output;

            var off = Assert.Single(Critical(refused), finding => (string)finding["code"]! == "host.unmeasured");
            Assert.Equal("node5", (string)off["subject"]!);
            Assert.NotEqual("", (string)off["hint"]!);
            var slow = Assert.Single(Critical(refused), finding => (string)finding["code"]! == "host.disk-slow");
            Assert.Equal("node2", (string)slow["subject"]!);
            Assert.Contains("refuses more than 900 ms", (string)slow["message"]!, StringComparison.Ordinal);
            Assert.Contains(
                refused["findings"]!.AsArray(),
                finding => $"{finding!["code"]} {finding["subject"]}" == "source.disk-faster node2"
            );
            Assert.Equal(4, refused["machines"]!["hosts"]!.AsArray().Count);
            Assert.Equal(12, refused["machines"]!["links"]!.AsArray().Count);
            Assert.Contains("(accepted)", accepted, StringComparison.Ordinal);
            IsReadable(accepted);
        }
        finally
        {
            await lab.DoAsync("power-on", "node5", Cancellation);
            await lab.DoAsync("heal", "node2", Cancellation);
        }
    }

    private static void GiveRoles(string inventory)
    {
        var text = s_roles.Aggregate(
            File.ReadAllText(inventory),
            (lines, one) =>
                lines.Replace(
                    $"name: {one.Node},",
                    $"name: {one.Node}, roles: [etcd, {one.Role}],",
                    StringComparison.Ordinal
                )
        );
        File.WriteAllText(inventory, text);
    }

    /// <summary>Leaves listeners and a file on the disk.</summary>
    private static async Task KillInTheMiddleAsync(PreflightCall preflight)
    {
        using var killed = preflight.Begin("--json");
        await Waiting.UntilAsync(
            "listeners and a file on the disk are there",
            TimeSpan.FromSeconds(60),
            async token =>
            {
                var traces = await preflight.TracesAsync(token);
                return traces.Any(line =>
                        line.EndsWith(":2380", StringComparison.Ordinal)
                        || line.Contains(":2380 ", StringComparison.Ordinal)
                    ) && traces.Any(line => line.Contains("/.dr-preflight-", StringComparison.Ordinal));
            },
            Cancellation
        );
        Assert.Equal(137, (await killed.KillAsync(Cancellation)).ExitCode);
        Assert.NotEmpty(await preflight.TracesAsync(Cancellation));
    }

    /// <summary>Checks the human-readable report on the machines.</summary>
    private static void IsReadable(string text)
    {
        Assert.Contains("Machines, graded against ", text, StringComparison.Ordinal);
        Assert.Matches(@"KUBELET +DOCKER *\nnode1 +3\.5\.[0-9]+ ", text);
        Assert.Contains("Round trips in ms", text, StringComparison.Ordinal);
        Assert.Contains("TCP 22, ", text, StringComparison.Ordinal);
    }

    private static void AssertMeasured(JsonNode? host)
    {
        Assert.True((double)host!["syncP99"]! > 0);
        Assert.True((double)host["sequentialWrite"]! > 0);
        Assert.True((double)host["clockUncertainty"]! >= 0);
        Assert.InRange((int)host["systemdVersion"]!, 219, 1_000);
        Assert.True((long)host["memoryBytes"]! > 0 && (long)host["freeBytes"]! > 0 && (long)host["freeInodes"]! > 0);
    }

    private static List<JsonNode> Critical(JsonNode report) =>
        [
            .. report["findings"]!
                .AsArray()
                .Where(finding => (string)finding!["severity"]! == "critical")
                .Select(finding => finding!),
        ];

    private static Task<HostResult> ShellAsync(Lab lab, string node, string script) =>
        lab.Host(node).RunAsync(HostCommand.Shell(script), Cancellation);
}
