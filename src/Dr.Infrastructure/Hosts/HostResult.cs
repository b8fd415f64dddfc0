using Dr.Infrastructure.Redaction;

namespace Dr.Infrastructure.Hosts;

/// <summary>How a command ended.</summary>
public sealed record HostResult(int ExitCode, string Output, string Error)
{
    public bool Succeeded => ExitCode == 0;

    /// <summary>The last line of output, preferring stderr, where most tools print the reason.</summary>
    public string LastLine =>
        ServerText.WithoutSecrets(Last(Error) ?? Last(Output) ?? $"exit code {ExitCode} with no output");

    /// <summary>The output of a command that must succeed.</summary>
    /// <param name="attempt">What was attempted, for the message: <c>read /etc/x</c>.</param>
    /// <exception cref="HostException">It failed.</exception>
    public string Required(string attempt, string host) => Succeeded ? Output : throw Failure(attempt, host);

    public HostException Failure(string attempt, string host) =>
        new($"cannot {attempt} on {host}: {LastLine}", "check the path, its permissions and the disk of that host");

    private static string? Last(string text) =>
        text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).LastOrDefault();
}
