using Dr.Infrastructure.Files;
using Dr.Infrastructure.Hosts;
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
        foreach (var addresses in machines)
        {
            if (await AuthorizeAsync(addresses, key, cancellationToken) is { } failure)
            {
                gaps.Add(
                    $"The service's login on {addresses[0]}: {failure.Message}. Add {Folder}/id_ed25519.pub there."
                );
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

        await File.AppendAllTextAsync($"{Folder}/config", string.Concat(blocks), cancellationToken);
        await File.AppendAllLinesAsync(
            $"{Folder}/known_hosts",
            knownHosts.SelectMany(File.ReadAllLines),
            cancellationToken
        );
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
