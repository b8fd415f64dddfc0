using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Pipelines.Age;

namespace Dr.Application.Status;

/// <summary>The identities with which a restore of one cluster would open its data.</summary>
/// <param name="Recipients">Theirs. Null if this machine knows none: they are then assumed to be in the safe.</param>
/// <param name="Kit">The rescue kit that has them; null if they are those of dr.yaml.</param>
public sealed record AvailableKeys(IReadOnlySet<string>? Recipients, string? Kit)
{
    public static AvailableKeys Of(
        DrConfiguration configuration,
        ClusterOptions cluster,
        ProgramEnvironment environment
    )
    {
        if (configuration.Kit is { } kit)
        {
            return new(RecipientsOf(kit.ReadIdentities()), kit.File);
        }

        try
        {
            var held = RecipientsOf(new ConfiguredKeys(configuration, environment.Variable).ReadIdentities());
            // The identities of this machine may be for other clusters only.
            var isForCluster = ConfiguredKeys.ReadRecipients(cluster).Any(recipient => held.Contains($"{recipient}"));
            held.UnionWith(WrittenKit.Find(configuration)?.Recipients ?? []);
            return new(isForCluster ? held : null, null);
        }
        catch (KeyException)
        {
            // The account that runs `status` need not be allowed to read them.
            return new(null, null);
        }
    }

    /// <remarks>Key material counts only for a kit, because its identity belongs in the safe.</remarks>
    public bool Open(RecoveryPoint point, string source) =>
        Recipients is null
        || point
            .Manifest.Artifacts.Where(artifact =>
                artifact.Name.Source == source && (Kit is not null || !artifact.Name.IsKeyMaterial)
            )
            .Append(point.Manifest.Contents)
            .All(artifact => artifact.Recipients.Any(recipient => Recipients.Contains($"{recipient}")));

    /// <summary>The finding for newer data that they do not open.</summary>
    public Finding CannotOpen(ClusterName cluster, string what) =>
        Kit is not null
            ? new(
                Severity.Critical,
                Codes.Kit.Incomplete,
                Kit,
                $"cannot open {what}",
                "the keys have changed since this kit was written; use a newer kit, or write it again with `dr-service kit --to FILE`"
            )
            : new(
                Severity.Warning,
                Codes.Keys.NotOpenedHere,
                $"{cluster}",
                $"no identity on this machine opens {what}",
                "add the identity under identities in dr.yaml, or take a new backup"
            );

    private static HashSet<string> RecipientsOf(IEnumerable<Identity> identities) =>
        [.. identities.Select(identity => $"{identity.Recipient}")];
}
