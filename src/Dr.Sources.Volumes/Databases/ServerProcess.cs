using System.Text;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The main process of a PostgreSQL, MySQL or MariaDB server on a node, usually in a container.</summary>
/// <param name="Started">In clock ticks since the boot. With the id, it identifies the process.</param>
/// <param name="Program">Its executable, as it sees the path.</param>
/// <param name="Directory">Its working directory, which is its data directory, as it sees the path.</param>
internal sealed record ServerProcess(IHost Host, int Id, string Started, string Program, string Directory)
{
    // PostgreSQL's backends are children of the main process, with the same program.
    private const string ListScript = """
        encode() { base64 -w 0; printf ' '; }
        find /proc/[0-9]*/exe -maxdepth 0 -printf '%h %l\n' 2>/dev/null | grep -E '/(postgres|postmaster|mysqld|mariadbd)( \(deleted\))?$' |
        while read -r process program; do
          set -- $(sed 's/.*) //' "$process/stat")
          [ $# -gt 20 ] && ! [ "/proc/$2/exe" -ef "$process/exe" ] || continue
          printf '%s %s ' "${process#/proc/}" "${20}"
          printf '%s' "${program% (deleted)}" | encode
          readlink -n "$process/cwd" | encode
          cut -d ' ' -f 3-5 "$process/mountinfo" | encode
          grep -E '^(Uid|Gid|Groups):' "$process/status" | encode
          if [ "$process/ns/user" -ef /proc/self/ns/user ]; then printf ' '; else cat "$process/uid_map" | encode; cat "$process/gid_map" | encode; fi
          if [ "$process/root" -ef / ]; then echo node; else echo container; fi
        done 2>/dev/null
        true
        """;

    // An entry point may unset variables, so the container's own configuration is read too. Health checks get that one.
    private const string EnvironmentScript = """
        base64 -w 0 <"/proc/$1/environ" || exit 1; echo
        for id in $(grep -oE '[0-9a-f]{64}' "/proc/$1/cgroup"); do
          for bundle in /run/containerd/*.task/*/"$id" /run/k3s/containerd/*.task/*/"$id" \
            /run/docker/containerd/daemon/*.task/*/"$id" /run/containers/storage/overlay-containers/"$id"/userdata; do
            [ ! -f "$bundle/config.json" ] || exec base64 -w 0 <"$bundle/config.json"
          done
        done
        """;

    // setpriv, env and nsenter are the node's programs. Only the shell is the container's, and it starts without privileges.
    private const string EnterScript = """
        [ "$(sed 's/.*) //' "/proc/$1/stat" | cut -d ' ' -f 20)" = "$2" ] || { echo 'the server has ended' >&2; exit 1; }
        exec env -i PATH="$PATH" LC_ALL=C setpriv --no-new-privs $3 nsenter --target "$1" --all --root --wd $4 /bin/sh -c "$5"
        """;

    // Variables arrive on the first line of the input, so that no password is an argument.
    private const string Prelude = "newline='\n'; IFS= read -r variables && eval \"$variables\" || exit 1\n";

    private static readonly string[] s_passedOn = ["HOME", "LD_LIBRARY_PATH", "LD_PRELOAD", "PGPASSFILE"];

    public required IReadOnlyList<NodeMount> Mounts { get; init; }

    /// <summary>The options of <c>setpriv</c> and of <c>nsenter</c> that give a program its user and groups; null if it is root in a container.</summary>
    public required (string Groups, string User)? Identity { get; init; }

    public string Engine =>
        Path.GetFileName(Program) switch
        {
            "mysqld" => SnapshotDatabase.MySql,
            "mariadbd" => SnapshotDatabase.MariaDb,
            _ => SnapshotDatabase.PostgreSql,
        };

    /// <exception cref="HostException">The node cannot be reached.</exception>
    public static async Task<List<ServerProcess>> ListAsync(IHost host, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell(ListScript) with { OutputLimit = 64 << 20 };
        var output = await host.RequireAsync("list the database servers", command, cancellationToken);
        return
        [
            .. from line in output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            let fields = line.Split(' ')
            let texts = fields[2..^1].Select(Decode).ToList()
            where texts[3].Length > 0
            select new ServerProcess(host, int.Parse(fields[0], provider: null), fields[1], texts[0], texts[1])
            {
                Mounts =
                [
                    .. texts[2].Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(NodeDirectories.ParseMount),
                ],
                Identity = ProcessIdentity.Of(texts[3], texts[4], texts[^1], isContainer: fields[^1] != "node"),
            },
        ];
    }

    /// <summary>The device of one of its directories, and the path there.</summary>
    public string LocationOf(string path) => NodeDirectories.LocationIn(Mounts, path);

    /// <summary>The variables of its container and its own. They hold passwords.</summary>
    public async Task<Dictionary<string, string>> ReadEnvironmentAsync(CancellationToken cancellationToken)
    {
        var result = await Host.RunAsync(HostCommand.Shell(EnvironmentScript, $"{Id}"), cancellationToken);
        var texts = result.Succeeded ? result.Output.Split('\n').Select(Decode).ToList() : [];
        if (texts is not [var own, var configuration, ..])
        {
            throw new SourceUnavailableException(
                "its server has ended",
                "run the backup again when its pod is running"
            );
        }

        var container = configuration.Length == 0 ? [] : JsonNode.Parse(configuration).ListAt("process", "env");
        return own.Split('\0')
            .Concat(container.Select(variable => $"{variable}"))
            .Select(variable => variable.Split('=', 2))
            .Where(pair => pair is [_, { Length: > 0 }])
            .DistinctBy(pair => pair[0])
            .ToDictionary(pair => pair[0], pair => pair[1]);
    }

    /// <summary>The command that runs a script in its namespaces, as its user. The first line of the input must be <see cref="Variables"/>.</summary>
    /// <exception cref="SourceUnavailableException">That user is root in a container.</exception>
    public HostCommand Enter(string script) =>
        Identity is var (groups, user)
            ? HostCommand.Shell(EnterScript, $"{Id}", Started, groups, user, Prelude + script)
            : throw new SourceUnavailableException(
                "its server runs as root, and Dr runs no program of a container as root",
                "run the server as another user, or list the volume under volumes.pause in dr.yaml"
            );

    /// <summary>A line that exports some variables, and those of its environment that its programs need.</summary>
    public string Variables(
        IReadOnlyDictionary<string, string> environment,
        params IEnumerable<(string Name, string? Value)> variables
    )
    {
        var folder = Path.GetDirectoryName(Program);
        var all = environment
            .Where(pair => s_passedOn.Contains(pair.Key) || pair.Key is "NSS_WRAPPER_PASSWD" or "NSS_WRAPPER_GROUP")
            .Select(pair => (Name: pair.Key, Value: (string?)pair.Value))
            .Append(("PATH", $"{folder}:{folder}/../bin:{environment.GetValueOrDefault("PATH", "/usr/bin")}:/bin"))
            .Concat(variables)
            .Where(variable => variable.Item2 is not null);
        var words = all.Select(variable => $"{variable.Item1}={SshCommandLine.Quote(variable.Item2!)}");
        return $"export {string.Join(' ', words).Replace("\n", "'\"$newline\"'", StringComparison.Ordinal)}";
    }

    /// <summary>Runs a script in its data directory, in its namespaces and as its user.</summary>
    /// <param name="variables">See <see cref="Variables"/>.</param>
    public Task<HostResult> RunAsync(string script, string variables, CancellationToken cancellationToken) =>
        Host.RunAsync(Enter(script) with { Input = $"{variables}\n" }, cancellationToken);

    private static string Decode(string text) => Encoding.UTF8.GetString(Convert.FromBase64String(text));
}
