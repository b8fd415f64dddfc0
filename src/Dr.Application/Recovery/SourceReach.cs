using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;

namespace Dr.Application.Recovery;

/// <summary>Tests whether a rehearsal machine can reach the real cluster.</summary>
internal static class SourceReach
{
    private const int NoCaller = 19;

    // Prints one line for each address that accepts a connection within three seconds.
    private const string Script = """
        command -v bash >/dev/null 2>&1 && with=bash || { command -v nc >/dev/null 2>&1 && with=nc || exit 19; }
        for place in "$@"; do
          { case $with in
              bash) timeout 3 bash -c 'exec 3<>"/dev/tcp/$1/$2"' bash "${place% *}" "${place#* }" 2>/dev/null ;;
              nc) timeout 3 nc -z "${place% *}" "${place#* }" >/dev/null 2>&1 ;;
            esac && echo "$place"; } &
        done
        wait
        """;

    /// <param name="real">The addresses of the real cluster.</param>
    /// <param name="mayBeDead">Whether to ignore the host if it is unreachable.</param>
    /// <returns>Null if the host reaches none of them.</returns>
    public static async Task<Finding?> FindAsync(
        IHost host,
        IReadOnlyList<SourcePlace> real,
        bool mayBeDead,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var places = real.Select(place => $"{place.Host} {place.Port}").ToList();
            var result = await host.RunAsync(HostCommand.Shell(Script, places), cancellationToken);
            var reached = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
            return result.ExitCode == NoCaller
                    ? Reaches(host, "neither bash nor nc is installed to test the connections")
                : reached.Length > 0
                    ? Reaches(host, $"it reaches {string.Join(", ", reached.Select(place => place.Replace(' ', ':')))}")
                : null;
        }
        catch (HostException) when (mayBeDead)
        {
            return null;
        }
        catch (DrException exception)
        {
            return Reaches(host, "") with
            {
                Message = $"cannot check whether {host.Name} is isolated from the real cluster: {exception.Message}",
                Hint = exception.Hint,
            };
        }
    }

    private static Finding Reaches(IHost host, string what) =>
        new(
            Severity.Critical,
            Codes.Rehearsal.SourceReachable,
            host.Name,
            $"{host.Name} of this rehearsal is not isolated from the real cluster: {what}",
            "block the traffic between the two networks"
        );
}
