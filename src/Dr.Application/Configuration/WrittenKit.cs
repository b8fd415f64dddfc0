using System.Text.Json;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Json;

namespace Dr.Application.Configuration;

/// <summary>What the last rescue kit has, without its secrets. The kit leaves the machine, and this record stays in the state directory.</summary>
/// <param name="Recipients">Those of its identities.</param>
/// <param name="Trusted">The ids of its public signing keys.</param>
/// <param name="Stores">The locations of the store and its copies.</param>
public sealed record WrittenKit(
    DateTimeOffset WrittenAt,
    IReadOnlyList<string> Clusters,
    IReadOnlyList<string> Recipients,
    IReadOnlyList<string> Trusted,
    IReadOnlyList<string> Stores
)
{
    public const string FileName = "kit.json";

    // The kit is usually written by root, and the service has an account of its own.
    private const UnixFileMode Readable =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>When <c>init --kit</c> last ran here. Earlier backups may be of a lost cluster, so one is due from this time.</summary>
    public DateTimeOffset? ContinuedAt { get; init; }

    /// <summary>The locations of the stores. That of a bucket with a private CA includes the CA, which the kit has too.</summary>
    /// <exception cref="IOException">A CA cannot be read.</exception>
    public static IReadOnlyList<string> StoresOf(DrConfiguration configuration) =>
        [
            .. from store in configuration.Copies.Select(copy => copy.Store).Prepend(configuration.Using(null).Store)
            select store.Settings.Ca is { } authority
                ? $"{store.Location} with the CA {Digest.Of(File.ReadAllBytes(authority))}".Trim()
                : $"{store.Location}".Trim(),
        ];

    /// <summary>Null if no kit was written on this machine, or the record cannot be read.</summary>
    public static WrittenKit? Find(DrConfiguration configuration)
    {
        try
        {
            // Earlier releases keep the record of the packaged service in its own directory.
            var file = Array.Find([FileOf(configuration), Path.Combine(configuration.State, FileName)], File.Exists);
            return configuration.Kit is null && file is not null
                ? JsonSerializer.Deserialize<WrittenKit>(File.ReadAllBytes(file), DrJson.Options)
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    /// <returns>Null if the last kit still serves this cluster, or if none is known.</returns>
    public static Finding? Check(DrConfiguration configuration, ClusterOptions cluster, Func<string, string?> variable)
    {
        try
        {
            var kit = Find(configuration);
            if (kit is null && configuration is { Release: not null, Kit: null })
            {
                return new Finding(
                    Severity.Warning,
                    Codes.Kit.Outdated,
                    $"{cluster.Name}",
                    "no rescue kit was written, so the backups cannot be restored without this cluster",
                    $"on your own machine, run `dr-service kit --release {configuration.Release} --from FILE` with the recovery identity"
                );
            }

            return kit is not null && kit.FindLacking(configuration, cluster, variable) is [_, ..] lacking
                ? new Finding(
                    Severity.Warning,
                    Codes.Kit.Outdated,
                    $"{cluster.Name}",
                    $"the rescue kit of {HumanText.Time(kit.WrittenAt)} lacks {string.Join("; ", lacking)}",
                    configuration.Release is { } release
                        ? $"fetch the kit from the safe, write it again with `dr-service kit --release {release} --to FILE`, with `--from` for a new identity, and replace its copies"
                        : "fetch the kit from the safe, write it again with `dr-service kit --to FILE`, and replace its copies"
                )
                : null;
        }
        catch (Exception exception) when (exception is KeyException or IOException or UnauthorizedAccessException)
        {
            // Everything else that needs the file reports it.
            return null;
        }
    }

    /// <summary>The data of a cluster that none of these recipients can open.</summary>
    /// <exception cref="KeyException">The recipients of the cluster cannot be read.</exception>
    public static IEnumerable<(string What, string Recipients)> FindClosed(
        ClusterOptions cluster,
        IReadOnlyList<string> held
    ) =>
        cluster
            .Sources.Select(source => (What: "keys", Recipients: source.KeyRecipients))
            .Prepend((What: "points", Recipients: ConfiguredKeys.ReadRecipients(cluster)))
            .Where(group => group.Recipients.Count > 0 && !group.Recipients.Any(one => held.Contains($"{one}")))
            .Select(group => (group.What, string.Join(" or ", group.Recipients)));

    /// <returns>Why it could not be saved; null if it was.</returns>
    public string? TrySave(DrConfiguration configuration)
    {
        var file = FileOf(configuration);
        try
        {
            Directory.CreateDirectory(
                configuration.State,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
            File.WriteAllBytes($"{file}.new", DrJson.ToBytes(this));
            File.SetUnixFileMode($"{file}.new", Readable);
            File.Move($"{file}.new", file, overwrite: true);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"cannot record the kit in {file}, so Dr will not notice when it is outdated: {exception.Message}";
        }
    }

    // The packaged service must see what root has recorded.
    private static string FileOf(DrConfiguration configuration) =>
        configuration.Release is not null
            ? HelmRelease.PathOf(configuration, FileName)
            : Path.Combine(
                configuration.State == StateFolder.OfService ? StateFolder.SystemWide : configuration.State,
                FileName
            );

    private List<string> FindLacking(
        DrConfiguration configuration,
        ClusterOptions cluster,
        Func<string, string?> variable
    ) =>
        [
            .. Clusters.Contains($"{cluster.Name}") ? [] : new[] { $"the cluster {cluster.Name}" },
            .. FindClosed(cluster, Recipients)
                .Select(closed => $"the identity of {closed.Recipients}, for the {closed.What}")
                .Distinct(),
            .. new ConfiguredKeys(configuration, variable)
                .ReadTrusted()
                .Select(key => key.Id)
                .Except(Trusted)
                .Select(id => $"the signing key {id}"),
            .. StoresOf(configuration).Except(Stores).Select(store => $"the store {store}"),
        ];
}
