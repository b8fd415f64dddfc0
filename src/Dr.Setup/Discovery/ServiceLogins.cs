using Dr.Infrastructure.Files;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery;

namespace Dr.Setup.Discovery;

/// <summary>Gives the account of the packaged service an SSH login on the machines, like that of the user.</summary>
internal sealed class ServiceLogins(LocalHost here, SshAccess ssh, TimeProvider clock)
{
    public const string Folder = "/var/lib/dr/.ssh";

    // Volumes need a forwarded port. A file without a final newline would join two keys.
    private const string AuthorizeScript = """
        umask 077; mkdir -p ~/.ssh
        grep -qsF -e "$1" ~/.ssh/authorized_keys || printf '\nrestrict,port-forwarding %s\n' "$1" >>~/.ssh/authorized_keys
        """;

    private static readonly string[] s_settings = ["hostname", "user", "port", "hostkeyalias", "proxyjump"];

    /// <returns>What is left for the user to do.</returns>
    public async Task<List<string>> SetUpAsync(
        IReadOnlyList<IReadOnlyList<string>> machines,
        CancellationToken cancellationToken
    )
    {
        var key = (await File.ReadAllTextAsync($"{Folder}/id_ed25519.pub", cancellationToken)).Trim();
        var gaps = new List<string>();
        var blocks = new List<string>();
        var knownHosts = new HashSet<string>();
        var names = new List<string>();
        foreach (var addresses in machines)
        {
            if (await AuthorizeAsync(addresses, key, cancellationToken) is { } failure)
            {
                gaps.Add($"The service's login on {addresses[0]}: {failure.Message}; {failure.Hint}.");
            }

            foreach (var address in addresses)
            {
                var settings = (
                    await here.RequireAsync(
                        "read the SSH configuration",
                        HostCommand.Shell("""ssh -G -- "$1" """, address),
                        cancellationToken
                    )
                )
                    .Split('\n')
                    .Select(line => line.Split(' ', 2))
                    .Where(words => words.Length == 2)
                    .ToLookup(words => words[0], words => words[1]);
                blocks.Add(
                    $"Host {address}\n{string.Concat(s_settings.SelectMany(name => settings[name].Select(value => $"  {name} {value}\n")))}"
                );
                names.Add(KnownNameOf(settings));
                knownHosts.UnionWith(
                    settings["userknownhostsfile"]
                        .SelectMany(files => files.Split(' '))
                        .Select(path => SecretReference.PathFrom(path, Folder))
                        .Where(File.Exists)
                );
                gaps.AddRange(
                    settings["proxyjump"]
                        .Concat(settings["proxycommand"])
                        .Select(jump =>
                            $"The service's login on the jump host {jump}. Add {Folder}/id_ed25519.pub there."
                        )
                );
            }
        }

        await WriteSettingsAsync(blocks, cancellationToken);
        await CopyHostKeysAsync(knownHosts, names, cancellationToken);
        return gaps;
    }

    public async Task<List<string>> TryAsync(
        IReadOnlyList<IReadOnlyList<string>> machines,
        CancellationToken cancellationToken
    )
    {
        const string Script = $$"""
            user=$1; shift
            for address; do env -i PATH="$PATH" setpriv --reuid {{PackagedService.User}} --regid {{PackagedService.User}} --clear-groups \
              ssh -n -o BatchMode=yes -o ConnectTimeout=10 ${user:+-l "$user"} -- "$address" true && exit; done
            """;
        var gaps = new List<string>();
        foreach (var addresses in machines)
        {
            if (
                await here.RunAsync(HostCommand.Shell(Script, [ssh.User ?? "", .. addresses]), cancellationToken) is
                { Succeeded: false } result
            )
            {
                gaps.Add($"The service's login on {addresses[0]}: its new key does not work: {result.LastLine}.");
            }
        }

        return gaps;
    }

    // The name under which ssh looks for a host's key.
    private static string KnownNameOf(ILookup<string, string> settings) =>
        settings["hostkeyalias"].FirstOrDefault()
        ?? (
            settings["port"].First() is var port && port == "22"
                ? settings["hostname"].First()
                : $"[{settings["hostname"].First()}]:{port}"
        );

    // ssh takes the first value of each setting, so this file takes precedence over the blocks of earlier releases.
    private static async Task WriteSettingsAsync(List<string> blocks, CancellationToken cancellationToken)
    {
        const string Include = $"Include {Folder}/config.discovered";
        await File.WriteAllTextAsync($"{Folder}/config.discovered", string.Concat(blocks), cancellationToken);
        var own = File.Exists($"{Folder}/config")
            ? await File.ReadAllLinesAsync($"{Folder}/config", cancellationToken)
            : [];
        if (!own.Contains(Include))
        {
            await File.WriteAllLinesAsync($"{Folder}/config", [Include, .. own], cancellationToken);
        }
    }

    /// <summary>The service trusts the keys that the user trusts. It forgets a node's key only if the user has one for that node.</summary>
    private async Task CopyHostKeysAsync(
        IEnumerable<string> files,
        List<string> names,
        CancellationToken cancellationToken
    )
    {
        const string Script = """
            cd "$1" && shift && touch known_hosts && cp known_hosts known_hosts.new || exit
            for name; do ! ssh-keygen -F "$name" -f known_hosts.user >/dev/null || ssh-keygen -R "$name" -f known_hosts.new; done
            awk '!seen[$0]++' known_hosts.new known_hosts.user >known_hosts.old && mv known_hosts.old known_hosts && rm -f known_hosts.new* known_hosts.user
            """;
        await File.WriteAllLinesAsync(
            $"{Folder}/known_hosts.user",
            files.SelectMany(File.ReadAllLines),
            cancellationToken
        );
        await here.RequireAsync(
            "copy the known hosts",
            HostCommand.Shell(Script, [Folder, .. names]),
            cancellationToken
        );
    }

    private async Task<HostException?> AuthorizeAsync(
        IReadOnlyList<string> addresses,
        string key,
        CancellationToken cancellationToken
    )
    {
        HostException? first = null;
        foreach (var address in addresses)
        {
            try
            {
                // Without sudo, because the key belongs to the login itself.
                var host = HostSet.Reach(ssh with { Sudo = false }, clock, address);
                await host.RequireAsync("add the key", HostCommand.Shell(AuthorizeScript, key), cancellationToken);
                return null;
            }
            catch (HostException exception)
            {
                first ??= exception;
            }
        }

        return first;
    }
}
