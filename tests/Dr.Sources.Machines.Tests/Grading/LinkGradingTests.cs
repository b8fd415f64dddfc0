using Dr.Findings;
using Dr.Modules.Measurements;
using Dr.Sources.Machines.Grading;

namespace Dr.Sources.Machines.Tests.Grading;

public sealed class LinkGradingTests
{
    private static readonly RequiredPort s_peers = new(2380, PortProtocol.Tcp, "etcd's peers", ["etcd"], ["etcd"]);
    private static readonly RequiredPort s_ssh = new(22, PortProtocol.Tcp, "ssh", ["etcd"], ["etcd"])
    {
        IsVital = false,
    };

    [Theory]
    [InlineData(
        PortOutcome.Refused,
        PortMeasurement.OurListener,
        "network.port-blocked",
        "a firewall rejects it",
        Severity.Critical
    )]
    [InlineData(PortOutcome.Refused, "etcd", "network.port-closed", "etcd on b does not listen", Severity.Critical)]
    [InlineData(
        PortOutcome.Silent,
        PortMeasurement.OurListener,
        "network.port-blocked",
        "a firewall drops it",
        Severity.Critical
    )]
    [InlineData(
        PortOutcome.Unreachable,
        PortMeasurement.OurListener,
        "network.port-blocked",
        "a firewall rejects it",
        Severity.Critical
    )]
    [InlineData(
        PortOutcome.Stranger,
        PortMeasurement.OurListener,
        "network.stranger",
        "a different host answered",
        Severity.Critical
    )]
    public void The_cause_of_a_blocked_port_is_reported(
        PortOutcome outcome,
        string listener,
        string code,
        string why,
        Severity severity
    )
    {
        var finding = Assert.Single(
            LinkGrading.Ports([Link("a", Open(s_ssh), new(s_peers, outcome, listener, "detail"))])
        );

        Assert.Equal((code, "b", severity), (finding.Code, finding.Subject, finding.Severity));
        Assert.StartsWith(
            "TCP 2380 of b (etcd's peers) cannot be reached from a: ",
            finding.Message,
            StringComparison.Ordinal
        );
        Assert.Contains(why, finding.Message, StringComparison.Ordinal);
        Assert.NotEmpty(finding.Hint);
    }

    [Fact]
    public void A_port_closed_to_many_hosts_is_one_finding_that_names_them()
    {
        var closed = new PortMeasurement(s_peers, PortOutcome.Silent, PortMeasurement.OurListener);

        var finding = Assert.Single(
            LinkGrading.Ports([
                Link("a", Open(s_ssh), closed),
                Link("c", Open(s_ssh), closed),
                Link("d", Open(s_ssh), Open(s_peers)),
            ])
        );

        Assert.Contains("from a, c:", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_host_pair_without_connectivity_is_one_finding_instead_of_one_per_port()
    {
        var finding = Assert.Single(
            LinkGrading.Ports([Link("a", Silent(s_ssh), Silent(s_peers)), Link("c", Open(s_ssh), Open(s_peers))])
        );

        Assert.Equal(("network.no-way", "a → b", Severity.Critical), (finding.Code, finding.Subject, finding.Severity));
    }

    /// <summary>When firewalld rejects a connection, the client sees "no route to host".</summary>
    [Fact]
    public void If_every_port_is_rejected_the_finding_also_suggests_a_firewall()
    {
        PortMeasurement[] rejected =
        [
            new(s_ssh, PortOutcome.Unreachable, PortMeasurement.OurListener, "no route to host"),
            new(s_peers, PortOutcome.Unreachable, PortMeasurement.OurListener, "no route to host"),
        ];

        var finding = Assert.Single(LinkGrading.Ports([Link("a", rejected)]));

        Assert.Contains("a firewall rejects everything", finding.Message, StringComparison.Ordinal);
        Assert.Contains("firewall on b", finding.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void Skipped_checks_produce_one_warning_with_the_reason()
    {
        PortMeasurement[] skipped =
        [
            new(s_ssh, PortOutcome.Unmeasured, PortMeasurement.OurListener, "listening takes root"),
            new(s_peers, PortOutcome.Unmeasured, PortMeasurement.OurListener, "listening takes root"),
        ];

        var finding = Assert.Single(LinkGrading.Ports([Link("a", skipped), Link("c", skipped)]));

        Assert.Equal(("network.unmeasured", Severity.Warning), (finding.Code, finding.Severity));
        Assert.Equal("TCP 22, TCP 2380 of b could not be tested from a, c: listening takes root", finding.Message);
    }

    [Fact]
    public void A_port_that_a_restore_does_not_need_is_only_a_warning()
    {
        var finding = Assert.Single(LinkGrading.Ports([Link("a", Silent(s_ssh), Open(s_peers))]));

        Assert.Equal(Severity.Warning, finding.Severity);
    }

    [Fact]
    public void Open_ports_produce_no_finding() =>
        Assert.Empty(LinkGrading.Ports([Link("a", Open(s_ssh), Open(s_peers))]));

    [Theory]
    [InlineData(9.0, GradeResult.Pass)]
    [InlineData(11.0, GradeResult.Warn)]
    [InlineData(101.0, GradeResult.Fail)]
    [InlineData(null, GradeResult.Unmeasured)]
    public void Round_trips_between_members_are_graded_and_others_are_not(double? time, GradeResult expected)
    {
        var profile = new HardwareProfile(
            "small",
            new Dictionary<string, IReadOnlyDictionary<string, Requirement>>
            {
                ["etcd"] = new Dictionary<string, Requirement> { ["roundTrip"] = new(10, 100) },
            }
        );
        HostMeasurement[] hosts = [new("a", ["etcd"]), new("b", ["etcd", "master"]), new("w", ["worker"])];

        var graded = LinkGrading.RoundTrips(
            [Link("a") with { RoundTrip = time }, Link("w") with { RoundTrip = time }],
            hosts,
            profile
        );

        Assert.Equal(("a → b", expected), (Assert.Single(graded).Grade.Subject, graded.Single().Grade.Result));
    }

    private static LinkMeasurement Link(string from, params PortMeasurement[] ports) => new(from, "b", ports);

    private static PortMeasurement Open(RequiredPort port) => new(port, PortOutcome.Open, PortMeasurement.OurListener);

    private static PortMeasurement Silent(RequiredPort port) =>
        new(port, PortOutcome.Silent, PortMeasurement.OurListener);
}
