using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;

namespace Dr.Sources.Keys.Capture;

/// <summary>Reads a bundle's files from its host. The host needs POSIX sh, tar and base64; nothing is written there.</summary>
internal sealed class BundleCollector(IHost host)
{
    /// <summary>Maximum size of one bundle's tar.</summary>
    public const int Limit = 16 << 20;

    private const string Failed = "tar could not read all";
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    // With an empty IFS, patterns are expanded but paths with spaces are not split.
    private const string FindScript = """
        IFS=
        for pattern in "$@"; do
          hit=
          for path in $pattern; do
            if [ -e "$path" ] || [ -L "$path" ]; then hit=1; printf '+%s\n' "$path"; fi
          done
          [ "$hit" ] || printf -- '-%s\n' "$pattern"
        done
        """;

    // A pipeline has the exit status of its last command, so tar's failure is reported on stderr.
    private const string ReadScript = $$"""
        { tar -cf - --hard-dereference -P -- "$@" || echo '{{Failed}}' >&2; } | base64 -w 0
        """;

    // tar omits ACLs; ls marks them with a plus after the mode. -n avoids name lookups, so a hung directory service cannot fail the bundle.
    private const string ListedScript = """
        while IFS= read -r path; do
          case $(ls -ldn -- "$path") in ??????????+*) printf '%s\n' "$path" ;; esac
        done
        """;

    /// <returns>The files, the declared paths that do not exist, and findings about attributes that are not captured.</returns>
    /// <exception cref="DrException">The host is unreachable, or a file cannot be read.</exception>
    public async Task<(
        IReadOnlyList<BundleFile> Files,
        IReadOnlyList<string> Missing,
        IReadOnlyList<Finding> Lost
    )> CollectAsync(KeyBundle bundle, CancellationToken cancellationToken)
    {
        var seen = await host.RequireAsync(
            $"look for the files of {bundle.Name}",
            HostCommand.Shell(FindScript, bundle.Paths),
            cancellationToken
        );
        var lines = seen.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .ToLookup(line => line[0], line => line[1..]);
        IReadOnlyList<string> found = [.. lines['+'].Distinct()];
        IReadOnlyList<string> missing = [.. lines['-']];
        if (found.Count == 0)
        {
            return ([], missing, []);
        }

        var files = await ReadAsync(bundle, found, cancellationToken);
        return (files, missing, await FindAccessListsAsync(bundle, files, cancellationToken));
    }

    private async Task<IReadOnlyList<BundleFile>> ReadAsync(
        KeyBundle bundle,
        IReadOnlyList<string> paths,
        CancellationToken cancellationToken
    )
    {
        var command = HostCommand.Shell(ReadScript, paths) with
        {
            OutputLimit = (Limit / 3 * 4) + 1024,
            Timeout = s_timeout,
        };
        var result = await host.RunAsync(command, cancellationToken);
        if (!result.Succeeded || result.Error.Contains(Failed, StringComparison.Ordinal))
        {
            throw Unreadable(bundle, FirstLine(result));
        }

        if (result.Output.Length > Limit / 3 * 4)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"the bundle {bundle.Name} of {host.Name} has more than {Limit >> 20} MiB",
                "list the required files instead of a whole folder: key material is small"
            );
        }

        using var tar = new MemoryStream(Convert.FromBase64String(result.Output));
        return [.. BundleArchive.Read(tar).Where(file => !KeyPaths.IsAside(file.Path)).DistinctBy(file => file.Path)];
    }

    private async Task<IReadOnlyList<Finding>> FindAccessListsAsync(
        KeyBundle bundle,
        IReadOnlyList<BundleFile> files,
        CancellationToken cancellationToken
    )
    {
        var inspection = HostCommand.Shell(ListedScript) with
        {
            Input = string.Concat(files.Select(file => $"{file.Path}\n")),
        };
        var seen = await host.RequireAsync($"check the permissions of {bundle.Name}", inspection, cancellationToken);
        var listed = seen.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return listed.Length == 0
            ? []
            :
            [
                new Finding(
                    // Not a warning: a site may use ACLs to let the backup read the keys, and would be warned every night.
                    Severity.Notice,
                    Codes.Keys.AccessList,
                    bundle.Name,
                    $"on {host.Name} these files have ACLs, which are not restored: {string.Join(", ", listed)}",
                    "grant access to a group instead (`chgrp`, `chmod`), or set the ACLs again after a restore (`setfacl`)"
                ),
            ];
    }

    private static string FirstLine(HostResult result) =>
        result
            .Error.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .FirstOrDefault(line => line != Failed)
        ?? result.LastLine;

    private HostException Unreadable(KeyBundle bundle, string why) =>
        new(
            $"cannot read the bundle {bundle.Name} of {host.Name}: {why}",
            "give the account permission to read these files, for example with ssh.sudo: true"
        );
}
