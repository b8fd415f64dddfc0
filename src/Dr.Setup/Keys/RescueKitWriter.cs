using System.Formats.Tar;
using System.Text;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Pipelines.Age;
using Dr.Signing;

namespace Dr.Setup.Keys;

/// <summary>Writes a <see cref="RescueKit"/>.</summary>
public sealed class RescueKitWriter(DrConfiguration configuration, ProgramEnvironment environment)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <inheritdoc cref="WrittenKit.ContinuedAt"/>
    public DateTimeOffset? ContinuedAt { get; init; } = WrittenKit.Find(configuration)?.ContinuedAt;

    /// <summary>Replaces the file atomically.</summary>
    /// <returns>A warning if the kit was written, but could not be recorded; otherwise null.</returns>
    /// <exception cref="DrException">The identities do not open everything, or the file cannot be written.</exception>
    /// <param name="earlier">Public keys that dr.yaml does not have, and that stored points need.</param>
    public string? Write(string file, IReadOnlyList<Identity> identities, IEnumerable<TrustedKey>? earlier = null)
    {
        List<string> held = [.. identities.Select(identity => $"{identity.Recipient}").Distinct()];
        RefuseIncomplete(held);
        var trusted = new ConfiguredKeys(configuration, environment.Variable)
            .ReadTrusted()
            .UnionBy(earlier ?? [], key => key.Id)
            .ToList();
        try
        {
            var authorities = configuration
                .Copies.Select(copy => copy.Store)
                .Prepend(configuration.Store)
                .Select(store => store.Settings.Ca)
                .OfType<string>()
                .Distinct()
                .ToList();
            List<(string Name, string Text)> entries =
            [
                ("README.txt", Instructions()),
                (ConfigurationFile.Name, File.ReadAllText(configuration.File)),
                .. trusted.Select(
                    (key, index) => ($"keys/{(index == 0 ? "signing" : key.Id)}{RescueKit.PublicSuffix}", key.ToPem())
                ),
                .. authorities is []
                    ? []
                    : new[] { (RescueKit.AuthorityEntry, string.Join('\n', authorities.Select(File.ReadAllText))) },
                (
                    RescueKit.IdentitiesEntry,
                    string.Concat(
                        identities
                            .DistinctBy(identity => identity.Recipient)
                            .Select(identity => NewKeyFiles.TextOf(identity, environment.Clock))
                    )
                ),
                // Last, so that a truncated kit is noticed.
                (RescueKit.OriginEntry, $"{configuration.File}\n"),
            ];
            KeepIfUnique(file, trusted);
            WriteTar(file, entries);
            return new WrittenKit(
                environment.Clock.GetUtcNow(),
                [.. configuration.Clusters.Select(cluster => $"{cluster.Name}")],
                held,
                [.. trusted.Select(key => key.Id)],
                WrittenKit.StoresOf(configuration)
            )
            {
                ContinuedAt = ContinuedAt,
            }.TrySave(configuration);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot write the rescue kit {file}: {exception.Message}",
                "name a writable place with --to FILE, or run this as root",
                exception
            );
        }
    }

    // The kit that is replaced may have the only copy of a public key that older points need.
    private static void KeepIfUnique(string file, List<TrustedKey> trusted)
    {
        if (
            File.Exists(file)
            && RescueKit
                .Read(file)
                .ReadTrusted()
                .ExceptBy(trusted.Select(key => key.Id), key => key.Id)
                .FirstOrDefault()
                is { } dropped
        )
        {
            File.Copy(file, Path.ChangeExtension(file, $".{dropped.Id}.tar"), overwrite: true);
        }
    }

    private void RefuseIncomplete(IReadOnlyList<string> held)
    {
        foreach (var cluster in configuration.Clusters)
        {
            if (WrittenKit.FindClosed(cluster, held).FirstOrDefault() is { What: not null } closed)
            {
                throw new KeyException(
                    $"will not write a rescue kit that cannot open the {closed.What} of {cluster.Name}: the identity of {closed.Recipients} is not here",
                    $"fetch the old kit or that identity from the safe, and name it with --from FILE{(configuration.AbsentIdentities is [var absent, ..] ? $", or put {absent} back" : "")}"
                );
            }
        }
    }

    private string Instructions() =>
        $"""
            Dr rescue kit for {string.Join(
                ", ",
                configuration.Clusters.Select(cluster => cluster.Name)
            )}, written {HumanText.Time(environment.Clock.GetUtcNow())}

            This file opens the backups, including the cluster's keys. Keep it offline, away from the site.
            Write it again with `dr-service kit` after you change dr.yaml or a key.{(configuration.Release is { } release ? $" Add --release {release}." : "")}

            The backups were in {configuration.Store.Settings.Describe(configuration.Store.Prefix)}.
            If they have moved, add --store-directory DIR or --store-s3 s3://BUCKET/PREFIX to each command.
            For a bucket, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: this file has no credentials.

            1. Install Dr's package on a Linux machine that can log in to the new machines with SSH.
            2. Name this file. There is no need to unpack it.
                 export {RescueKit.Variable}=/path/to/{RescueKit.Name}
            3. See what can be restored.
                 dr-restore status
            4. For a kubeadm cluster, describe the new machines, which need kubeadm, the kubelet and containerd.
                 dr-restore inventory latest --control-planes A,B,C --workers D,E --to inventory.yaml
            5. Read inventory.yaml, and rebuild with the newest stored state.
                 dr-restore run latest --inventory inventory.yaml --at now

            6. Protect the new cluster, with the old backups.

                 dr-service init --kit /path/to/{RescueKit.Name}{(configuration.Release is null ? " --service" : "")} --kubeconfig admin.conf

            For other clusters and smaller losses, read /usr/share/doc/dr/runbooks/README.md.

            """;

    private void WriteTar(string file, List<(string Name, string Text)> entries)
    {
        var partial = $"{file}.new";
        using (var stream = LocalFiles.Create(partial))
        {
            using (var tar = new TarWriter(stream, TarEntryFormat.Ustar, leaveOpen: true))
            {
                entries.ForEach(entry =>
                    tar.WriteEntry(
                        new UstarTarEntry(TarEntryType.RegularFile, entry.Name)
                        {
                            Mode = OwnerOnly,
                            ModificationTime = environment.Clock.GetUtcNow(),
                            DataStream = new MemoryStream(Encoding.UTF8.GetBytes(entry.Text)),
                        }
                    )
                );
            }

            stream.Flush(flushToDisk: true);
        }

        File.Move(partial, file, overwrite: true);
        LocalFiles.SyncFolder(Path.GetDirectoryName(file)!);
    }
}
