using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Keys.Planning;

namespace Dr.Sources.Keys.Recovery;

/// <summary>
/// A plan's bundles, adapted to each host's addresses. They are decrypted and verified once per process and kept in memory, so that no
/// private key is written to this machine's disk.
/// </summary>
internal sealed class OpenedBundles(RestoreSource.FromPoint source, RestoreSetup setup) : IDisposable
{
    private readonly SemaphoreSlim _once = new(1);
    private IReadOnlyList<CapturedFile>? _captured;

    public async Task<IReadOnlyList<FittedKeys>> FitAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        var fitted = new List<FittedKeys>();
        foreach (var host in plan.Inventory.RequiredKeys.Hosts)
        {
            fitted.Add(await ForAsync(plan.Inventory.Host(host), plan, cancellationToken));
        }

        return fitted;
    }

    /// <summary>What could not be adapted, reported once for all hosts that get the same file.</summary>
    public static IReadOnlyList<Finding> Findings(IReadOnlyList<FittedKeys> fitted) =>
        [.. fitted.SelectMany(host => host.Findings).Distinct()];

    public async Task<FittedKeys> ForAsync(HostEntry host, RestorePlan plan, CancellationToken cancellationToken)
    {
        var inventory = plan.Inventory.RequiredKeys;
        var captured = await CapturedAsync(inventory, cancellationToken);
        var move = new BundleMove(KeyAddresses.On(host, plan), setup.Clock.GetUtcNow(), setup.Random);
        // All bundles: a certificate's CA may be in one that this host does not get.
        var (fitted, findings) = move.Apply([.. captured.Select(item => item.File)]);
        var theirs = inventory.BundlesOn(host.Name);
        var files = captured.Zip(fitted).Where(pair => theirs.Contains(pair.First.Bundle)).ToList();
        var paths = files.Select(pair => pair.Second.Path).ToHashSet();
        return new FittedKeys(
            [.. files.Select(pair => pair.Second)],
            [.. files.Where(pair => IsRenewed(pair.First.File, pair.Second)).Select(pair => pair.Second.Path)],
            [
                .. findings.Where(finding => paths.Contains(finding.Subject)),
                .. LostAddresses.Evaluate(files.Select(pair => pair.Second), KeyAddresses.Lost(plan)),
            ]
        );
    }

    public void Dispose() => _once.Dispose();

    private async Task<IReadOnlyList<CapturedFile>> CapturedAsync(
        KeysInventory inventory,
        CancellationToken cancellationToken
    )
    {
        await _once.WaitAsync(cancellationToken);
        try
        {
            return _captured ??= await OpenAsync(inventory, cancellationToken);
        }
        finally
        {
            _once.Release();
        }
    }

    private async Task<IReadOnlyList<CapturedFile>> OpenAsync(
        KeysInventory inventory,
        CancellationToken cancellationToken
    )
    {
        var contents = await source.Reader.ReadContentsAsync(source.Point, cancellationToken);
        var files = new List<CapturedFile>();
        foreach (var bundle in inventory.Bundles.Keys.Order(StringComparer.Ordinal))
        {
            using var tar = new MemoryStream();
            await source.Reader.OpenArtifactAsync(
                source.Point,
                contents,
                KeyFacts.Artifact(bundle),
                (plain, stop) => plain.CopyToAsync(tar, stop),
                cancellationToken
            );
            tar.Position = 0;
            files.AddRange(BundleArchive.Read(tar).Select(file => new CapturedFile(bundle, file)));
        }

        return files;
    }

    private static bool IsRenewed(BundleFile before, BundleFile after) =>
        after.IsFile
        && !before.Content.Span.SequenceEqual(after.Content.Span)
        && KeyReading.Facts(after).Kind is KeyKind.Certificate or KeyKind.PrivateKey;

    private sealed record CapturedFile(string Bundle, BundleFile File);
}

/// <summary>Key material as it will be written to a host.</summary>
/// <param name="Renewed">Paths of reissued certificates.</param>
internal sealed record FittedKeys(
    IReadOnlyList<BundleFile> Files,
    IReadOnlyList<string> Renewed,
    IReadOnlyList<Finding> Findings
);
