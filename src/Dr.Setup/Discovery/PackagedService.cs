using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;

namespace Dr.Setup.Discovery;

/// <summary>Gives the systemd unit of the package what a discovered configuration needs: its secrets, its store and a login on the nodes.</summary>
internal sealed class PackagedService(string file, StoreChoice store, SshAccess ssh, ProgramEnvironment environment)
{
    public const string Change = "a new SSH key of the service, in authorized_keys of the login on every node";

    private const string User = "dr";
    private const string SshFolder = "/var/lib/dr/.ssh";
    private const string DropIn = "/etc/systemd/system/dr-service.service.d/discovered.conf";

    // Volumes need a forwarded port. A file without a final newline would join two keys.
    private const string AuthorizeScript = """
        umask 077; mkdir -p ~/.ssh
        grep -qsF -e "$1" ~/.ssh/authorized_keys || printf '\nrestrict,port-forwarding %s\n' "$1" >>~/.ssh/authorized_keys
        """;

    private static readonly string[] s_hidden = ["/home", "/root", "/run/user", "/tmp", "/var/tmp"];
    private static readonly string[] s_settings = ["hostname", "user", "port", "hostkeyalias", "proxyjump"];

    private readonly LocalHost _host = new("this machine", environment.Clock);

    /// <exception cref="DrException">The service cannot be set up like this (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var (why, hint) =
            !Environment.IsPrivilegedProcess ? ("that needs root", "run the command in a root shell (`sudo -i`)")
            : file != ConfigurationFile.SystemWide ? ($"it reads {ConfigurationFile.SystemWide}", "remove --to")
            : !(
                await _host.RunAsync(
                    HostCommand.Shell($"id {User} && systemctl cat dr-service.service"),
                    cancellationToken
                )
            ).Succeeded
                ? (
                    $"this machine lacks its unit or the user {User}",
                    "install Dr's package first; see docs/guides/install.md"
                )
            : store.Directory is { } points
            && (
                points.Any(char.IsWhiteSpace)
                || s_hidden.Any(folder => $"{points}/".StartsWith($"{folder}/", StringComparison.Ordinal))
            )
                ? (
                    $"it cannot use {points}",
                    "choose a directory without spaces, outside home directories and /tmp, such as /mnt/recovery-points"
                )
            : default;
        if (why is not null)
        {
            throw new DrException(ErrorCode.Usage, $"cannot set up the service: {why}", hint);
        }
    }

    /// <param name="machines">For each machine, the addresses to try.</param>
    /// <returns>What the user still has to do, one sentence each.</returns>
    public async Task<List<string>> InstallAsync(
        ClusterName cluster,
        IReadOnlyList<IReadOnlyList<string>> machines,
        CancellationToken cancellationToken
    )
    {
        await RunAsync(
            "create the SSH key of the service",
            """(umask 077; mkdir -p "$1"); [ -f "$1/id_ed25519" ] || ssh-keygen -q -t ed25519 -N '' -C dr-service -f "$1/id_ed25519" """,
            [SshFolder],
            cancellationToken
        );
        var gaps = await SetUpLoginsAsync(machines, cancellationToken);
        Directory.CreateDirectory(Path.GetDirectoryName(DropIn)!);
        await File.WriteAllTextAsync(DropIn, Unit(), cancellationToken);
        await RunAsync(
            "give the service its files",
            $$"""
            chmod 755 "${1%/*}" "${2%/*}" && chmod 644 "$2" && chmod 600 "$3"/config && chown -R {{User}}: "${3%/*}" || exit
            [ -z "$4" ] || chown {{User}}: "$4" || exit
            for written in "$4/$5" "$4/~incoming"; do [ -z "$4" ] || [ ! -e "$written" ] || chown -R {{User}}: "$written" || exit; done
            systemctl daemon-reload
            """,
            [file, DropIn, SshFolder, store.Directory ?? "", $"{cluster}"],
            cancellationToken
        );
        gaps.AddRange(await TryLoginsAsync(gaps.Count == 0 ? machines : [], cancellationToken));
        gaps.AddRange(
            store.Directory is null
                ?
                [
                    $"The service's access to the bucket. Write it to /var/lib/dr/.aws/credentials, owned by {User}: deploy/s3/README.md.",
                ]
                : []
        );
        return [.. gaps.Distinct()];
    }

    private async Task<List<string>> TryLoginsAsync(
        IReadOnlyList<IReadOnlyList<string>> machines,
        CancellationToken cancellationToken
    )
    {
        const string Script = $$"""
            user=$1; shift
            for address; do env -i PATH="$PATH" setpriv --reuid {{User}} --regid {{User}} --clear-groups \
              ssh -n -o BatchMode=yes -o ConnectTimeout=10 ${user:+-l "$user"} -- "$address" true && exit; done
            """;
        var gaps = new List<string>();
        foreach (var addresses in machines)
        {
            if (
                await _host.RunAsync(HostCommand.Shell(Script, [ssh.User ?? "", .. addresses]), cancellationToken) is
                { Succeeded: false } result
            )
            {
                gaps.Add($"The service's login on {addresses[0]}: its new key does not work: {result.LastLine}.");
            }
        }

        return gaps;
    }

    private string Unit() =>
        string.Join(
            '\n',
            [
                "# Written by `dr-service init --discover --service`.",
                "[Service]",
                "LoadCredential=",
                .. Directory
                    .GetFiles(Path.Combine(Path.GetDirectoryName(file)!, "keys"))
                    .Order(StringComparer.Ordinal)
                    .Select(path => $"LoadCredential={Path.GetFileName(path)}:{path}"),
                store.Directory is { } points
                    ? $"ReadWritePaths=-{points.Replace("%", "%%", StringComparison.Ordinal)}\n"
                    : "",
            ]
        );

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
                var host = HostSet.Reach(ssh with { Sudo = false }, environment.Clock, address);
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

    private Task<string> RunAsync(
        string attempt,
        string script,
        IReadOnlyList<string> parameters,
        CancellationToken cancellationToken
    ) => _host.RequireAsync(attempt, HostCommand.Shell(script, parameters), cancellationToken);

    /// <returns>What is left for the user to do.</returns>
    private async Task<List<string>> SetUpLoginsAsync(
        IReadOnlyList<IReadOnlyList<string>> machines,
        CancellationToken cancellationToken
    )
    {
        var key = (await File.ReadAllTextAsync($"{SshFolder}/id_ed25519.pub", cancellationToken)).Trim();
        var (gaps, blocks, knownHosts) = (new List<string>(), new List<string>(), new HashSet<string>());
        foreach (var addresses in machines)
        {
            if (await AuthorizeAsync(addresses, key, cancellationToken) is { } failure)
            {
                gaps.Add(
                    $"The service's login on {addresses[0]}: {failure.Message}. Add {SshFolder}/id_ed25519.pub there."
                );
            }

            foreach (var address in addresses)
            {
                var settings = (
                    await RunAsync("read the SSH configuration", """ssh -G -- "$1" """, [address], cancellationToken)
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
                        .Select(path => SecretReference.PathFrom(path, file))
                        .Where(File.Exists)
                );
                gaps.AddRange(
                    settings["proxyjump"]
                        .Concat(settings["proxycommand"])
                        .Select(jump =>
                            $"The service's login on the jump host {jump}. Add {SshFolder}/id_ed25519.pub there."
                        )
                );
            }
        }

        await File.AppendAllTextAsync($"{SshFolder}/config", string.Concat(blocks), cancellationToken);
        await File.AppendAllLinesAsync(
            $"{SshFolder}/known_hosts",
            knownHosts.SelectMany(File.ReadAllLines),
            cancellationToken
        );
        return gaps;
    }
}
