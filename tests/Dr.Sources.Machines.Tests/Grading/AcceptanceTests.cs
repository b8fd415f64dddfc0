using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Measurements;
using Dr.Recovery;

namespace Dr.Sources.Machines.Tests.Grading;

public sealed class AcceptanceTests
{
    private static readonly HostEntry[] s_hosts =
    [
        new("node1", "192.0.2.1", HostEntry.OverSsh, "/var/lib/dr"),
        new("node2", "192.0.2.2", HostEntry.OverSsh, "/var/lib/dr"),
    ];

    [Theory]
    [InlineData("network.slow", Severity.Warning)]
    [InlineData("network.slow@node1", Severity.Warning)]
    [InlineData("network.slow@node2", Severity.Warning)]
    [InlineData("network.slow@node1 → node2", Severity.Warning)]
    [InlineData("network.slow@node3", Severity.Critical)]
    [InlineData("network.no-way@node1", Severity.Critical)]
    public void A_link_is_accepted_by_either_of_its_hosts(string entry, Severity expected) =>
        Assert.Equal(
            expected,
            Acceptance.Apply([new(Severity.Critical, "network.slow", "node1 → node2", "")], [entry])[0].Severity
        );

    [Theory]
    [InlineData("host.disk-slow@node3")]
    [InlineData("host.disk-slow@")]
    [InlineData("host.disk-slow@192.0.2.1")]
    [InlineData("network.slow@node1 → node3")]
    [InlineData("rehearsal.target-is-source@nod1")]
    public void An_unknown_host_is_refused_with_the_valid_ones(string entry)
    {
        var refusal = Assert.Throws<DrException>(() => Acceptance.RequireKnownHosts([entry], s_hosts));

        Assert.Equal(ErrorCode.Usage, refusal.Code);
        Assert.Contains("node1, node2", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("host.disk-slow")]
    [InlineData("host.disk-slow@node2")]
    [InlineData("network.slow@node1 → node2")]
    [InlineData("network.port-blocked@192.0.2.1")]
    [InlineData("rehearsal.not-isolated@rehearsal")]
    [InlineData("rehearsal.target-is-source@db.example:3306")]
    public void Every_subject_of_a_finding_can_be_named(string entry) =>
        Assert.Null(Record.Exception(() => Acceptance.RequireKnownHosts([entry], s_hosts)));
}
