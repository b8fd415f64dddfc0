using System.Text.RegularExpressions;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Redaction;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Changes and finds the addresses in the files of a clone's volume. It does nothing for any other volume.</summary>
internal sealed class CloneFiles(IHost host, NodeVolume volume, RestorePlan plan, VolumeSnapshot snapshot)
{
    private const int MaxNamed = 20;
    private const string Configuration =
        @".*(\.(cfg|cnf|conf|env|ini|json|php|properties|toml|xml|ya?ml)|/\.env\.[a-z.]+)";

    // These only record where the original has connected to.
    private const string Records = @".*/(logs?|\.dr-before-[^/]*|[^/]*\.(log|err)([.-][0-9-]+)?)";

    // Libraries and their examples are full of addresses. An application has its own settings near the top.
    private const string Examples =
        @"\.(/[^/]+){5}|.*/(node_modules|vendor|site-packages|tests?|docs?|[^/]*(example|sample|lock)[^/]*)";

    private static readonly string s_redirect =
        VolumeScripts.Places + EmbeddedScript.Read(typeof(CloneFiles), "redirect-files.sh");
    private static readonly string s_search =
        VolumeScripts.Places + EmbeddedScript.Read(typeof(CloneFiles), "search-files.sh");

    private readonly PlannedClaim? _claim = plan.Claims?.FirstOrDefault(claim => claim.Captured == snapshot.Name);

    /// <summary>Makes the staged configuration files lead to the clone. Call it before they are put in place.</summary>
    /// <returns>A notice with the files that were changed, if any were.</returns>
    public async Task<IReadOnlyList<Finding>> RedirectAsync(CancellationToken cancellationToken)
    {
        if (_claim?.InClone is not { } clone)
        {
            return [];
        }

        var patterns = string.Join('\n', clone.HostPatterns().Select(each => each.Pattern));
        var script = string.Concat(
            clone.HostPatterns().Select(each => $@"s#{each.Pattern}#\1{clone.Name}\{each.LastGroup}#gI;")
        );

        // Twice, because two names may share the character between them.
        var files = NamesIn(await RunAsync(s_redirect, [patterns, script + script, Configuration], cancellationToken));
        return Report(
            Severity.Notice,
            $"the addresses of {clone.Original} were changed to those of {clone.Name}",
            files,
            "`dr-restore get` prints a file as it was stored"
        );
    }

    /// <summary>Call it when the files are in place.</summary>
    /// <returns>A warning if some still lead to the original, or to another database. The users of the claim then stay stopped.</returns>
    public async Task<IReadOnlyList<Finding>> InspectAsync(CancellationToken cancellationToken)
    {
        if (_claim?.InClone is not { IsBeside: true } clone)
        {
            return [];
        }

        var patterns = clone
            .HostPatterns()
            .Select(each => each.Pattern)
            .Concat(clone.Addresses.Select(address => $@"\b{Regex.Escape(address)}\b"));
        var original = NamesIn(
            await RunAsync(s_search, ["-l", string.Join('\n', patterns), Records, "-size", "-1025k"], cancellationToken)
        );
        var lines = await RunAsync(
            s_search,
            [
                "-H",
                "host|server|addr|://|port|sql|database|db",
                $"{Records}|{Examples}",
                "-size",
                "-129k",
                "-iregex",
                @".*/[^/]*(conf|settings|database|\.(cfg|cnf|env|ini|properties|rb|toml|ya?ml))[^/]*",
            ],
            cancellationToken
        );
        var databases =
            from line in lines.Split('\n').Select(line => line.Split('\0', 2))
            where line is [[_, ..], _] && !original.Contains(line[0][1..])
            group line[1] by line[0][1..] into file
            from address in ServerAddress
                .In(Path.GetFileName(file.Key), string.Join('\n', file))
                .Where(found => found.IsDatabase && !clone.Contains(found.Host))
                .Take(1)
            select $"{file.Key} ({address})";
        return Report(
            Severity.Warning,
            $"an address of {clone.Original} or of another database is left",
            [.. original, .. databases],
            "change those that the application reads before you start it"
        );
    }

    private static List<string> NamesIn(string output) =>
        [.. output.Split('\0', StringSplitOptions.RemoveEmptyEntries).Select(file => file[1..])];

    private Task<string> RunAsync(string script, IEnumerable<string> parameters, CancellationToken cancellationToken) =>
        host.RequireAsync(
            $"check the addresses in the files of {_claim!.Name}",
            HostCommand.Syncing(script, [.. volume.Parameters, .. parameters]) with
            {
                OutputLimit = 64 << 20,
            },
            cancellationToken
        );

    private IReadOnlyList<Finding> Report(Severity severity, string what, List<string> files, string hint) =>
        files.Count == 0
            ? []
            :
            [
                new(
                    severity,
                    Codes.Objects.Collision,
                    _claim!.Name,
                    $"{what} in {HumanText.Count(files.Count, "file")}: {string.Join(", ", files.Order(StringComparer.Ordinal).Take(MaxNamed))}",
                    hint
                ),
            ];
}
