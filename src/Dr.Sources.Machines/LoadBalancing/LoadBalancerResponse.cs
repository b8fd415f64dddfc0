using System.Globalization;

namespace Dr.Sources.Machines.LoadBalancing;

/// <param name="Status">Null if the response is not HTTP.</param>
/// <param name="Headers">By case-insensitive name. Repeated headers are joined.</param>
internal sealed record LoadBalancerResponse(int? Status, IReadOnlyDictionary<string, string> Headers, string Body)
{
    private const string EndOfHead = "\r\n\r\n";

    /// <summary>Why there was no response; null if there was one.</summary>
    public string? Failure { get; init; }

    /// <summary>Whether the connection could not be established.</summary>
    public bool IsUnanswered { get; init; }

    /// <summary>In words, for messages.</summary>
    public string Description =>
        Failure ?? (Status is { } status ? $"it answers {status}" : "it answers, but not in HTTP");

    public static LoadBalancerResponse Failed(string why, bool isUnanswered = false) =>
        new(null, new Dictionary<string, string>(), "") { Failure = why, IsUnanswered = isUnanswered };

    public static LoadBalancerResponse Parse(string text)
    {
        var end = text.IndexOf(EndOfHead, StringComparison.Ordinal);
        if (end < 0)
        {
            return Failed(text.Length == 0 ? "it closes the connection without an answer" : "its answer is truncated");
        }

        var lines = text[..end].Split("\r\n");
        var words = lines[0].Split(' ');
        var isStatus =
            words.Length > 1
            && words[0].StartsWith("HTTP/1.", StringComparison.Ordinal)
            && int.TryParse(words[1], NumberStyles.None, CultureInfo.InvariantCulture, out _);
        return new LoadBalancerResponse(
            isStatus ? int.Parse(words[1], CultureInfo.InvariantCulture) : null,
            HeadersOf(lines.Skip(1)),
            text[(end + EndOfHead.Length)..]
        );
    }

    public static IReadOnlyDictionary<string, string> HeadersOf(IEnumerable<string> lines) =>
        lines
            .Select(line => line.Split(':', 2))
            .Where(parts => parts.Length == 2)
            .GroupBy(parts => parts[0].Trim(), StringComparer.OrdinalIgnoreCase)
            .ToDictionary(
                same => same.Key,
                same => string.Join(", ", same.Select(parts => parts[1].Trim())),
                StringComparer.OrdinalIgnoreCase
            );
}

/// <summary>A stand-in's echo of a request.</summary>
/// <param name="Host">The stand-in's host.</param>
/// <param name="Headers">The headers that it received.</param>
internal sealed record EchoAnswer(string Host, IReadOnlyDictionary<string, string> Headers)
{
    /// <returns>Null if another server responded, or a stand-in of another run.</returns>
    public static EchoAnswer? Find(LoadBalancerResponse answer, string word)
    {
        var greeting = $"dr-echo {word} ";
        if (answer.Status != 200 || !answer.Body.StartsWith(greeting, StringComparison.Ordinal))
        {
            return null;
        }

        var lines = answer.Body.Split('\n');
        return new EchoAnswer(lines[0][greeting.Length..], LoadBalancerResponse.HeadersOf(lines.Skip(2)));
    }
}
