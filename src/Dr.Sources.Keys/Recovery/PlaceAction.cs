using System.Collections.Concurrent;
using System.Security.Cryptography;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Keys.Planning;

namespace Dr.Sources.Keys.Recovery;

/// <summary>Writes each of a host's files atomically and reads it back. An existing file that differs is renamed and kept.</summary>
internal sealed class PlaceAction(HostSet hosts, OpenedBundles bundles) : IStepAction
{
    // As root, sets the captured owner. An owner that the host does not know is reported, and root keeps the file.
    private const string NameScript = """
        set -e; new=$1 path=$2 mode=$3 owner=$4 aside=$5
        chmod "$mode" "$new"
        [ "$(id -u)" != 0 ] || chown -- "$owner" "$new" 2>/dev/null || echo unowned
        if [ -e "$path" ] && cmp -s "$new" "$path"; then :
        elif [ -e "$path" ] && [ ! -e "$aside" ]; then mv -T -- "$path" "$aside"; fi
        mv -fT -- "$new" "$path"
        sync "$(dirname "$path")" 2>/dev/null || sync
        sha256sum <"$path"
        """;

    private const string LinkScript = """
        set -e; umask 022; path=$1 target=$2 aside=$3
        mkdir -p "$(dirname "$path")"
        [ "$(readlink "$path" 2>/dev/null)" != "$target" ] || exit 0
        if [ ! -e "$aside" ] && [ ! -L "$aside" ] && { [ -e "$path" ] || [ -L "$path" ]; }; then mv -T -- "$path" "$aside"; fi
        ln -sfn -- "$target" "$path"
        sync "$(dirname "$path")" 2>/dev/null || sync
        """;

    // An existing folder keeps its mode and owner.
    private const string FolderScript = """
        set -e; path=$1 mode=$2 owner=$3
        [ ! -d "$path" ] || exit 0
        umask 022; mkdir -p "$path"; chmod "$mode" "$path"
        [ "$(id -u)" != 0 ] || chown -- "$owner" "$path" 2>/dev/null || echo unowned
        """;

    // Folders created implicitly for files would be accessible only to their owner, and services run under other accounts.
    private const string FoldersScript = """umask 022; [ $# = 0 ] || mkdir -p -- "$@" """;

    // Each file takes several sequential commands, and an SSH connection allows ten sessions at once.
    private const int AtOnce = 4;
    private const string UnprivilegedUser = "unowned";

    public string Name => KeysSteps.Place;

    public string Phase => Phases.Restore;

    // A service that has started in the meantime reads these files.
    public bool RerunOnResume => false;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = context.Plan.Inventory.Host(context.Step.Host!);
        var fitted = await bundles.ForAsync(entry, context.Plan, cancellationToken);
        var unowned = new ConcurrentBag<string>();
        async ValueTask PutAsync(BundleFile file, CancellationToken stop)
        {
            if (!await PlaceAsync(entry, file, context.Plan.Run, stop))
            {
                unowned.Add(file.Path);
            }
        }

        // Folders and links come first, parents before their contents.
        foreach (var file in fitted.Files.Where(file => !file.IsFile))
        {
            await PutAsync(file, cancellationToken);
        }

        // If two bundles have the same path, the later one wins.
        var files = fitted
            .Files.Where(file => file.IsFile)
            .GroupBy(file => file.Path)
            .Select(same => same.Last())
            .ToList();
        await MakeFoldersAsync(entry, files, cancellationToken);
        await Parallel.ForEachAsync(
            files,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken },
            PutAsync
        );
        await ReloadAsync(entry, cancellationToken);
        return StepOutcome.With(
            $"{files.Count} files in place and read back",
            new PlacedFiles(files.Count, fitted.Renewed.Count),
            unowned.IsEmpty ? [] : [Unowned(entry, unowned.Order(StringComparer.Ordinal))]
        );
    }

    /// <returns>Whether the captured owner was applied.</returns>
    private async Task<bool> PlaceAsync(
        HostEntry entry,
        BundleFile file,
        RunId run,
        CancellationToken cancellationToken
    )
    {
        var host = hosts[entry.Name];
        var path = KeyPaths.PathOn(entry, file.Path);
        var aside = KeyPaths.Aside(path, run);
        var owner = $"{file.Owner}:{file.Group}";
        if (file.LinksTo is { } captured)
        {
            var target = KeyPaths.TargetOn(entry, file.Path, captured);
            await host.RequireAsync(
                $"link {path}",
                HostCommand.Syncing(LinkScript, path, target, aside),
                cancellationToken
            );
            return true;
        }

        if (file.IsFolder)
        {
            var made = HostCommand.Shell(FolderScript, path, Mode(file), owner);
            return (await host.RequireAsync($"create {path}", made, cancellationToken)).Length == 0;
        }

        var part = KeyPaths.Unfinished(path);
        using (var content = new MemoryStream(file.Content.ToArray()))
        {
            await host.PutAsync(part, content, cancellationToken);
        }

        var message = await host.RequireAsync(
            $"put {path} in place",
            HostCommand.Syncing(NameScript, part, path, Mode(file), owner, aside),
            cancellationToken
        );
        if (!message.Contains(Convert.ToHexStringLower(SHA256.HashData(file.Content.Span)), StringComparison.Ordinal))
        {
            throw new HostException(
                $"{path} on {host.Name} differs from what was written",
                "check that host's disk, and whether another program writes to the file"
            );
        }

        return !message.StartsWith(UnprivilegedUser, StringComparison.Ordinal);
    }

    private Task MakeFoldersAsync(HostEntry entry, IReadOnlyList<BundleFile> files, CancellationToken cancellationToken)
    {
        string[] folders =
        [
            .. files.Select(file => Path.GetDirectoryName(KeyPaths.PathOn(entry, file.Path))!).Distinct(),
        ];
        return hosts[entry.Name]
            .RequireAsync("create the key folders", HostCommand.Shell(FoldersScript, folders), cancellationToken);
    }

    private async Task ReloadAsync(HostEntry entry, CancellationToken cancellationToken)
    {
        if (entry.Kind == HostEntry.OverSsh)
        {
            await hosts[entry.Name]
                .RequireAsync(
                    "reload systemd's units",
                    new HostCommand(["systemctl", "daemon-reload"]),
                    cancellationToken
                );
        }
    }

    private static string Mode(BundleFile file) => Convert.ToString((int)file.Mode, 8);

    private static Finding Unowned(HostEntry entry, IEnumerable<string> paths) =>
        new(
            Severity.Warning,
            Codes.Keys.UnknownOwner,
            entry.Name,
            $"{entry.Name} does not know the owner of {string.Join(", ", paths)}",
            "create the account there, then chown the files to it"
        );
}

internal sealed record PlacedFiles(int Files, int Renewed);
