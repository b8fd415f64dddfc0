using Dr.Capture;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Pipelines.Age;
using Dr.Recovery;

namespace Dr.Sources.Keys.Capture;

/// <summary>Which key material is captured, from where, and for whom.</summary>
public sealed record KeyCaptureOptions : IConfiguredSource
{
    /// <summary>Who can decrypt it. The point's recipients cannot, unless they are also listed here.</summary>
    public required IReadOnlyList<Recipient> Recipients { get; init; }

    public required IReadOnlyList<KeyHost> Hosts { get; init; }

    public required IReadOnlyList<KeyBundle> Bundles { get; init; }

    /// <summary>How long before its expiry a certificate is reported.</summary>
    /// <value>30 days.</value>
    public TimeSpan Expiry { get; init; } = TimeSpan.FromDays(30);

    /// <summary>What is declared to be kept elsewhere.</summary>
    public IReadOnlyList<KeptElsewhere> Escrow { get; init; } = [];

    public string Name => KeyFacts.SourceName;

    public bool HasData => Bundles.Count > 0;

    public IReadOnlyList<Recipient> KeyRecipients => Recipients;

    IEnumerable<(string Name, SshAccess Ssh)> IConfiguredSource.HostLogins =>
        Hosts.Where(host => host.Ssh is not null).Select(host => (host.Name, host.Ssh!));

    // An inventory names its bundles, and a restore refuses one that the point lacks.
    public IEnumerable<string> FindUncaptured(Manifest manifest, Inventory? inventory = null) =>
        inventory is null && KeyFacts.TryOf(manifest) is { } facts
            ? Bundles.Select(bundle => bundle.Name).Except(facts.Bundles.Select(bundle => bundle.Name))
            : [];

    public ISource CreateSource(SourceContext context)
    {
        var previous = context.NewestWith(Name) is { } newest ? KeyFacts.TryOf(newest.Manifest) : null;
        return new ComparedSource(
            new KeySource(this, previous, context.Progress, context.Clock),
            report => LostKeys.Since(context.Recent, report)
        );
    }

    /// <summary>Collects the key material as a backup does, then discards it.</summary>
    public async Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken)
    {
        // No retries: the user is waiting for the result.
        var collected = await new KeySurvey(this, context.Clock, [], "ssh").RunAsync(null, cancellationToken);
        foreach (var bundle in collected.Facts.Bundles)
        {
            list.Add(
                new CheckItem(
                    Name,
                    $"{bundle.Name} of {bundle.Host}",
                    true,
                    HumanText.Count(bundle.Files.Count, "file"),
                    "",
                    null
                )
            );
        }

        // Findings only: an unreadable host does not fail a backup; the point is created without its bundle.
        list.Find(collected.Findings);
        list.Tokens.AddKeyMaterial(collected.Bundles.SelectMany(bundle => bundle.Files), collected.Facts);
    }
}

/// <summary>A machine that key material is read from.</summary>
/// <param name="Name">The name that bundles refer to.</param>
/// <param name="Ssh">Null for this machine.</param>
public sealed record KeyHost(string Name, SshAccess? Ssh);

/// <summary>Files of one host that belong together.</summary>
/// <param name="Name">Becomes the artifact's name.</param>
/// <param name="Paths">Absolute paths: files, folders (recursive) and shell patterns.</param>
public sealed record KeyBundle(string Name, string Host, IReadOnlyList<string> Paths)
{
    /// <summary>Docker containers whose configuration is part of the bundle.</summary>
    public IReadOnlyList<string> Containers { get; init; } = [];
}

/// <summary>An item that is not captured, and where it is kept.</summary>
/// <param name="Where">Stored encrypted, for the point's recipients.</param>
public sealed record KeptElsewhere(EscrowFacts Facts, string Where);
