using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Retrying;

namespace Dr.Sources.Keys.Capture;

/// <summary>Collects and checks every bundle. An unreadable host loses only its own bundles, never the whole point.</summary>
/// <param name="pauses">Delays before each retry of an unreachable host.</param>
/// <param name="ssh">The ssh executable.</param>
internal sealed class KeySurvey(
    KeyCaptureOptions options,
    TimeProvider clock,
    IReadOnlyList<TimeSpan> pauses,
    string ssh
)
{
    /// <param name="previous">The previous point's facts, if any.</param>
    public async Task<CollectedKeys> RunAsync(KeyFacts? previous, CancellationToken cancellationToken)
    {
        var bundles = await Task.WhenAll(options.Bundles.Select(bundle => CollectAsync(bundle, cancellationToken)));
        var facts = new KeyFacts
        {
            Bundles = [.. bundles.Where(bundle => bundle.Failure is null).Select(Facts)],
            Escrow = [.. options.Escrow.Select(kept => kept.Facts)],
        };
        return new CollectedKeys(
            [.. bundles.Where(bundle => bundle.Files.Count > 0)],
            facts,
            [
                .. bundles.Select(bundle => bundle.Failure).OfType<Finding>(),
                .. bundles.SelectMany(bundle => bundle.Unread),
                .. bundles.SelectMany(LinksOutside),
                .. new KeyRules(clock.GetUtcNow(), options.Expiry).Evaluate(facts, previous),
                // An unread bundle may contain the key.
                .. facts.Bundles.Count < bundles.Length ? [] : UnprotectedAuthorities.Evaluate(facts),
            ]
        );
    }

    private async Task<CollectedBundle> CollectAsync(KeyBundle bundle, CancellationToken cancellationToken)
    {
        try
        {
            return await Retry.RunAsync(
                () => CollectOnceAsync(bundle, cancellationToken),
                DelayAfter,
                clock,
                cancellationToken
            );
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            var failure = Finding.Of(Severity.Critical, Codes.Keys.NotCollected, bundle.Name, exception);
            return new CollectedBundle(bundle, [], [], failure);
        }
    }

    private TimeSpan? DelayAfter(FailedAttempt failed) =>
        failed.Error is HostException { IsUnreachable: true } && failed.Number <= pauses.Count
            ? pauses[failed.Number - 1]
            : null;

    private async Task<CollectedBundle> CollectOnceAsync(KeyBundle bundle, CancellationToken cancellationToken)
    {
        var host = HostOf(bundle);
        var (files, missing, lists) = await new BundleCollector(host).CollectAsync(bundle, cancellationToken);
        var (containers, gone, unread) = await new ContainerCollector(host).CollectAsync(bundle, cancellationToken);
        return new CollectedBundle(bundle, [.. files, .. containers], [.. missing, .. gone], null)
        {
            Unread = [.. lists, .. unread],
        };
    }

    private IHost HostOf(KeyBundle bundle)
    {
        var host = options.Hosts.First(host => host.Name == bundle.Host);
        return HostSet.Reach(host.Name, host.Ssh, clock, ssh);
    }

    // A symlinked folder is captured as a link, without the keys in it.
    private static IEnumerable<Finding> LinksOutside(CollectedBundle bundle) =>
        BundleLinks
            .Outside(bundle.Files)
            .Select(link => new Finding(
                Severity.Warning,
                Codes.Keys.LinkOutside,
                $"{bundle.Bundle.Name}: {link.Path}",
                $"{link.Path} on {bundle.Bundle.Host} is a link to {link.Target}, which is not in the bundle",
                $"add {link.Target} to the bundle's paths"
            ));

    private BundleFacts Facts(CollectedBundle bundle) =>
        new(
            bundle.Bundle.Name,
            bundle.Bundle.Host,
            [
                .. bundle
                    .Files.Where(file => file.IsFile)
                    .Select(KeyReading.Facts)
                    .OrderBy(file => file.Path, StringComparer.Ordinal),
            ],
            bundle.Missing
        )
        {
            Address = options.Hosts.First(host => host.Name == bundle.Bundle.Host).Ssh?.Address,
            Containers = [.. bundle.Files.Select(ContainerFile.Facts).OfType<ContainerFacts>()],
        };
}

/// <summary>The collected bundles, their non-secret facts, and the findings.</summary>
internal sealed record CollectedKeys(
    IReadOnlyList<CollectedBundle> Bundles,
    KeyFacts Facts,
    IReadOnlyList<Finding> Findings
);

/// <param name="Files">Empty if nothing was found or the bundle could not be read.</param>
/// <param name="Missing">Declared paths and containers that do not exist.</param>
/// <param name="Failure">Why the bundle could not be read; null on success.</param>
internal sealed record CollectedBundle(
    KeyBundle Bundle,
    IReadOnlyList<BundleFile> Files,
    IReadOnlyList<string> Missing,
    Finding? Failure
)
{
    /// <summary>What could not be captured: container configuration, ACLs.</summary>
    public IReadOnlyList<Finding> Unread { get; init; } = [];
}
