using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Services;

/// <summary>An etcd command line with its environment and configuration file. May hold secrets, so it is never stored.</summary>
/// <param name="Explicit">From the configuration file if there is one, otherwise from the command line.</param>
/// <param name="Environment">By flag name.</param>
internal sealed record EtcdCommand(
    string Program,
    IReadOnlyDictionary<string, string> Explicit,
    IReadOnlyDictionary<string, string> Environment,
    bool HasConfigFile,
    string WorkingDirectory
)
{
    /// <summary>What etcd uses. With a configuration file it ignores its flags and its environment.</summary>
    public IReadOnlyDictionary<string, string> Effective =>
        HasConfigFile ? Explicit : Explicit.UnionBy(Environment, flag => flag.Key).ToDictionary();

    /// <param name="root">Where the file system of the process is visible; empty for the host's own.</param>
    /// <exception cref="HostException">Its configuration file cannot be parsed.</exception>
    public static async Task<EtcdCommand> ReadAsync(
        IHost host,
        IReadOnlyList<string> command,
        IEnumerable<KeyValuePair<string, string>> variables,
        string workingDirectory,
        string root,
        CancellationToken cancellationToken
    )
    {
        var flags = EtcdFlags.OfArguments(command.Skip(1));
        var environment = EtcdFlags.OfEnvironment(variables);
        var plain = new EtcdCommand(command[0], flags, environment, HasConfigFile: false, workingDirectory);
        if (plain.Effective.GetValueOrDefault(EtcdFlags.ConfigFile) is not { Length: > 0 } file)
        {
            return plain;
        }

        var path = Path.GetFullPath(file, workingDirectory);
        var text = await new HostFiles(host).FindAsync(root + path, cancellationToken);
        var settings = EtcdConfigFile.Parse(text ?? "", $"{path} on {host.Name}");
        return plain with
        {
            Explicit = settings.Where(flag => EtcdFlags.IsRecorded(flag.Key)).ToDictionary(),
            HasConfigFile = true,
        };
    }

    /// <summary>The settings that may be stored, with absolute directories.</summary>
    public MemberService ToService(string user, string? unit)
    {
        var settings = Effective.Where(flag => EtcdFlags.IsRecorded(flag.Key) && flag.Value.Length > 0).ToDictionary();
        settings.TryAdd("data-dir", $"{settings.GetValueOrDefault("name", "default")}.etcd");
        foreach (var flag in settings.Keys.Where(flag => flag is "data-dir" or "wal-dir").ToList())
        {
            settings[flag] = Path.TrimEndingDirectorySeparator(Path.GetFullPath(settings[flag], WorkingDirectory));
        }

        if (settings.GetValueOrDefault("wal-dir") == $"{settings["data-dir"]}/member/wal")
        {
            settings.Remove("wal-dir");
        }

        return new MemberService(new SortedDictionary<string, string>(settings, StringComparer.Ordinal))
        {
            User = user,
            Unit = unit,
        };
    }

    public override string ToString() => Program;
}
