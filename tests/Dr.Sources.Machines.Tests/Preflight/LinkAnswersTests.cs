using Dr.Modules.Measurements;

namespace Dr.Sources.Machines.Tests.Preflight;

public sealed class LinkAnswersTests
{
    private static readonly RequiredPort s_tcp = new(2380, PortProtocol.Tcp, "peers", [], []);
    private static readonly RequiredPort s_udp = new(500, PortProtocol.Udp, "keys", [], []);

    [Theory]
    [InlineData("tcp 0 0 open dr-preflight run-1 b", "dr-preflight run-1 b", PortOutcome.Open)]
    [InlineData("tcp 0 124 open dr-preflight run-1 b", "dr-preflight run-1 b", PortOutcome.Open)]
    [InlineData("tcp 0 0 open dr-preflight run-1 c", "dr-preflight run-1 b", PortOutcome.Stranger)]
    [InlineData("tcp 0 1 open", "dr-preflight run-1 b", PortOutcome.Stranger)]
    [InlineData("tcp 0 0 open", null, PortOutcome.Open)]
    [InlineData("tcp 0 1 bash: connect: Connection refused bash: line 1: /dev/tcp/x", null, PortOutcome.Refused)]
    [InlineData("tcp 0 1 bash: connect: No route to host", null, PortOutcome.Unreachable)]
    [InlineData("tcp 0 1 bash: connect: Network is unreachable", null, PortOutcome.Unreachable)]
    [InlineData("tcp 0 1 bash: connect: Connection timed out", null, PortOutcome.Silent)]
    [InlineData("tcp 0 124 ", null, PortOutcome.Silent)]
    [InlineData("tcp 0 127 neither bash nor nc is there", null, PortOutcome.Unmeasured)]
    [InlineData("", null, PortOutcome.Unmeasured)]
    public void A_probe_output_line_gives_the_outcome_of_the_connection(string line, string? word, PortOutcome expected)
    {
        var answers = LinkAnswers.Parse($"{line}\n", [new PortCall("b", "10.0.0.2", s_tcp, word)]);

        Assert.Equal(expected, Assert.Single(answers.Outcomes).Outcome);
    }

    [Theory]
    [InlineData("udp 0 0 ", PortOutcome.Open)]
    [InlineData("udp 0 1 bash: line 1: printf: write error: Connection refused", PortOutcome.Refused)]
    [InlineData("udp 0 1 bash: line 1: printf: write error: Operation not permitted", PortOutcome.Unreachable)]
    public void A_datagram_sent_without_an_error_may_have_arrived(string line, PortOutcome expected)
    {
        var answers = LinkAnswers.Parse($"{line}\n", [new PortCall("b", "10.0.0.2", s_udp, "run-1 a")]);

        Assert.Equal(expected, Assert.Single(answers.Outcomes).Outcome);
    }

    [Fact]
    public void A_round_trip_is_attributed_to_the_probed_peer() =>
        Assert.Equal(0.414, LinkAnswers.Parse("rtt b 0.414\nrtt c 12\n", []).RoundTrips["b"]);
}
