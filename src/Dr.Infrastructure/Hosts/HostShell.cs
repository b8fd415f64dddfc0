namespace Dr.Infrastructure.Hosts;

/// <summary>Runs scripts that are expected to succeed.</summary>
public static class HostShell
{
    /// <param name="attempt">What is attempted, for the message: <c>read /etc/x</c>.</param>
    /// <exception cref="HostException">It failed.</exception>
    public static async Task<string> RequireAsync(
        this IHost host,
        string attempt,
        HostCommand command,
        CancellationToken cancellationToken
    ) => (await host.RunAsync(command, cancellationToken)).Required(attempt, host.Name);
}
