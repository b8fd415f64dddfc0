using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Machines.Preflight;

/// <summary>Reads the versions of programs on a host.</summary>
internal sealed class VersionProbe(IHost host)
{
    // etcd and Kubernetes print the version at the end of the first line, Kubernetes with a v prefix.
    private const string Script = """
        for program in "$@"; do
          ! command -v "$program" >/dev/null 2>&1 || echo "${program##*/} $("$program" --version 2>/dev/null | sed -n '1s/.* v\{0,1\}//p')"
        done
        """;

    /// <param name="programs">Names, or paths on the host.</param>
    /// <returns>Versions by name. Programs that are missing or print no version are omitted.</returns>
    public async Task<IReadOnlyDictionary<string, string>> AskAsync(
        IReadOnlyList<string> programs,
        CancellationToken cancellationToken
    )
    {
        var message = await host.RequireAsync(
            "ask for versions",
            HostCommand.Shell(Script, programs),
            cancellationToken
        );
        return message
            .Split('\n')
            .Select(line => line.Split(' '))
            .Where(words => words is [_, { Length: > 0 }])
            .ToDictionary(words => words[0], words => words[1]);
    }
}
