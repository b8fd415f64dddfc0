using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Wording;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.History.Browsing;

/// <summary>Lists and reads the items of a point, through the modules of its sources.</summary>
/// <param name="scratch">A private folder for temporary files; nothing is left in it.</param>
public sealed class PointBrowser(RestoreSource.FromPoint source, IReadOnlyList<ISourceModule> modules, string scratch)
{
    private readonly Dictionary<string, RestoreSource.FromPoint> _replayed = [];

    public RestoreSource.FromPoint Source => source;

    /// <summary>Why items at a moment may differ from those that the source had.</summary>
    public IEnumerable<Finding> Doubts =>
        _replayed
            .Values.Where(point => point.Base is not null)
            .SelectMany(point =>
                point.SandboxFindings.Concat(
                    RecordedObjects
                        .GapsOf(point)
                        .Select(gap => new Finding(
                            Severity.Warning,
                            Codes.Objects.TypeUnlisted,
                            gap,
                            "cannot be listed at a moment"
                        ))
                )
            );

    /// <summary>The parts of the point that have items.</summary>
    public IReadOnlyList<string> Parts { get; } =
    [
        .. new PartCatalog(modules)
            .HeldBy(source)
            .Where(part => modules.Any(module => module.Name == part && CanBrowse(module, source, scratch))),
    ];

    private string Where => $"point {source.Origin}";

    /// <summary>Makes these parts readable as of the source's moment.</summary>
    /// <exception cref="DrException">A sandbox is needed, and has failed.</exception>
    public async Task<PointBrowser> ApplyChangesAsync(
        IEnumerable<string> parts,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        foreach (var module in modules.IntersectBy(parts.Intersect(Parts), module => module.Name))
        {
            _replayed[module.Name] = await module.ApplyChangesAsync(source, progress, cancellationToken);
        }

        return this;
    }

    /// <summary>Whether the identities open a part. Key material has recipients of its own.</summary>
    public bool CanOpen(string part) =>
        source.Point.Manifest.Artifacts.All(entry =>
            entry.Name.Source != part || !entry.Name.IsKeyMaterial || source.Reader.CanOpen(entry)
        );

    /// <exception cref="DrException">The point has no such part (<see cref="ErrorCode.Usage"/>).</exception>
    public IPartBrowser Open(string part) =>
        Parts.Contains(part)
            ? modules.First(module => module.Name == part).Browse(_replayed.GetValueOrDefault(part, source), scratch)!
            : throw new DrException(
                ErrorCode.Usage,
                $"{Where} has no part '{part}'",
                (Spelling.Nearest(part, Parts) is { } near ? $"the nearest is {near}; " : "")
                    + $"write PART:NAME, where PART is one of {string.Join(", ", Parts)}"
            );

    /// <param name="path">Null for every part that the identities open.</param>
    /// <exception cref="DrException">Nothing matches the path (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<ItemListing> ListAsync(ItemPath? path, CancellationToken cancellationToken)
    {
        var items = new List<ListedItem>();
        foreach (var part in path is null ? Parts.Where(CanOpen) : [path.Part])
        {
            using var browser = Open(part);
            var found = await browser.ListAsync(path?.Name ?? "", withSizes: true, cancellationToken);
            if (found.Count == 0 && path is { Name.Length: > 0 })
            {
                throw path.Unknown(Where, await NamesAsync(browser, "", cancellationToken));
            }

            found.Sort((left, right) => string.CompareOrdinal(left.Name, right.Name));
            items.AddRange(found.Select(item => new ListedItem(part, item.Name, item.Size ?? 0, item.Rows)));
        }

        return new ItemListing(source.Point.Id, items, path is null ? [.. Parts.Where(part => !CanOpen(part))] : []);
    }

    /// <summary>Reads one item completely and verifies it. The caller disposes the content.</summary>
    /// <exception cref="DrException">There is no such item, or it is a secret that may not be shown (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task<(Stream Content, WrittenItem Item)> GetAsync(
        ItemPath path,
        bool showSecrets,
        CancellationToken cancellationToken
    )
    {
        using var browser = Open(path.Part);
        var content = new ScratchStream(scratch);
        try
        {
            var written =
                await browser.WriteAsync(path.Name, content, cancellationToken)
                ?? throw await NotOneAsync(browser, path, cancellationToken);
            content.Position = 0;
            return showSecrets || !written.IsSecret
                ? (content, written)
                : throw new DrException(
                    ErrorCode.Usage,
                    $"will not print {path}: it holds a Secret or key material",
                    "add --show-secrets, and redirect the output to a file that only you can read"
                );
        }
        catch
        {
            await content.DisposeAsync();
            throw;
        }
    }

    internal static async Task<List<string>> NamesAsync(
        IPartBrowser browser,
        string prefix,
        CancellationToken cancellationToken
    ) => [.. (await browser.ListAsync(prefix, withSizes: false, cancellationToken)).Select(item => item.Name)];

    private static bool CanBrowse(ISourceModule module, RestoreSource.FromPoint source, string scratch)
    {
        using var browser = module.Browse(source, scratch);
        return browser is not null;
    }

    private async Task<DrException> NotOneAsync(
        IPartBrowser browser,
        ItemPath path,
        CancellationToken cancellationToken
    ) =>
        await NamesAsync(browser, path.Name, cancellationToken) is { Count: > 0 } below
            ? new DrException(
                ErrorCode.Usage,
                $"{path} is not one item of {Where}: it matches {HumanText.Count(below.Count, "name")}",
                $"give a whole name, for example {string.Join(", ", Spelling.NearestNames(path.Name, below).Select(name => $"{path.Part}:{name}"))}"
            )
            : path.Unknown(Where, await NamesAsync(browser, "", cancellationToken));
}
