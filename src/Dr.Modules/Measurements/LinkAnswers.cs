using System.Globalization;

namespace Dr.Modules.Measurements;

/// <summary>The results of one host's port probes.</summary>
/// <param name="Outcomes">In probe order. A datagram sent without an error counts as open; only its receiver can confirm that.</param>
/// <param name="RoundTrips">By peer, in milliseconds.</param>
public sealed record LinkAnswers(
    IReadOnlyList<(PortOutcome Outcome, string Detail)> Outcomes,
    IReadOnlyDictionary<string, double> RoundTrips
)
{
    // The exit code of `timeout` when it kills a command.
    private const int TimedOut = 124;

    /// <param name="output">Lines <c>tcp INDEX CODE TEXT</c>, <c>udp INDEX CODE TEXT</c>, <c>rtt PEER MILLISECONDS</c>.</param>
    public static LinkAnswers Parse(string output, IReadOnlyList<PortCall> calls)
    {
        var lines = output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(' ', 4, StringSplitOptions.TrimEntries))
            .Where(words => words.Length > 2)
            .ToList();
        var reported = new Dictionary<int, (int Code, string Text)>();
        foreach (var words in lines.Where(words => words[0] is "tcp" or "udp"))
        {
            if (int.TryParse(words[1], out var index) && int.TryParse(words[2], out var code))
            {
                reported[index] = (code, words.ElementAtOrDefault(3) ?? "");
            }
        }

        return new LinkAnswers(
            [
                .. calls.Select(
                    (call, index) =>
                        reported.TryGetValue(index, out var one)
                            ? Outcome(call, one.Code, one.Text)
                            : (PortOutcome.Unmeasured, "the call gave no answer")
                ),
            ],
            lines
                .Where(words => words[0] == "rtt")
                .DistinctBy(words => words[1])
                .ToDictionary(words => words[1], words => double.Parse(words[2], CultureInfo.InvariantCulture))
        );
    }

    private static (PortOutcome, string) Outcome(PortCall call, int code, string text)
    {
        var isTcp = call.Port.Protocol == PortProtocol.Tcp;
        return code switch
        {
            // Dr's listener sends its token at once; a real service need not send anything.
            _ when isTcp && text.StartsWith("open", StringComparison.Ordinal) => call.Word is null
            || text.Contains(call.Word, StringComparison.Ordinal)
                ? (PortOutcome.Open, "")
                : (PortOutcome.Stranger, text["open".Length..].Trim()),
            0 when !isTcp => (PortOutcome.Open, ""),
            TimedOut => (PortOutcome.Silent, "no answer"),
            _ when Mentions(text, "refused") => (PortOutcome.Refused, "connection refused"),
            _ when Mentions(text, "No route to host") => (PortOutcome.Unreachable, "no route to host"),
            _ when Mentions(text, "unreachable") => (PortOutcome.Unreachable, "network is unreachable"),
            _ when Mentions(text, "Operation not permitted") => (
                PortOutcome.Unreachable,
                "the caller's own firewall forbids it"
            ),
            _ when Mentions(text, "timed out") => (PortOutcome.Silent, "no answer"),
            _ => (PortOutcome.Unmeasured, text.Length > 0 ? text : $"exit code {code}"),
        };
    }

    private static bool Mentions(string text, string words) => text.Contains(words, StringComparison.OrdinalIgnoreCase);
}
