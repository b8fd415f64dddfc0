using System.Security.Cryptography;
using System.Text;
using Dr.Errors;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Restic;

/// <summary>The password of a cluster's repositories. It is derived from the signing key, and every point holds it sealed.</summary>
internal static class ResticPassword
{
    /// <exception cref="KeyException">This machine has no signing key.</exception>
    public static string Derive(SourceStorage storage) =>
        Convert.ToHexStringLower(storage.DeriveSecret($"restic password of {storage.Layout.Cluster}"));

    /// <summary>Public, because the password is too long to guess.</summary>
    public static string IdOf(string password) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(password)))[..16];

    /// <summary>See <see cref="NamespaceCapture.SealedPassword"/>.</summary>
    public static string Seal(string password, IReadOnlyList<Recipient> recipients, IRandomSource random)
    {
        using var encrypted = new MemoryStream();
        using (var plain = AgeStage.ForSealing(recipients, random).Seal(encrypted))
        {
            plain.Write(Encoding.ASCII.GetBytes(password));
        }

        return Convert.ToBase64String(encrypted.ToArray());
    }

    public static async Task<string> OpenAsync(RestoreSource.FromPoint source, CancellationToken cancellationToken)
    {
        using var plain = new MemoryStream();
        await source.CopyAsync(VolumesFacts.PasswordArtifact, plain, cancellationToken);
        return Encoding.ASCII.GetString(plain.ToArray()).Trim();
    }

    /// <summary>From the newest point that an identity of this machine opens; null if there is none.</summary>
    public static async Task<string?> FindAsync(
        SourceStorage storage,
        IEnumerable<RecoveryPoint> points,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var reader = storage.Opening();
            var point = points.FirstOrDefault(point =>
                point.Manifest.Artifacts.Any(entry =>
                    entry.Name == VolumesFacts.PasswordArtifact && reader.CanOpen(entry)
                )
            );
            return point is null
                ? null
                : await OpenAsync(new RestoreSource.FromPoint(point, reader), cancellationToken);
        }
        catch (KeyException)
        {
            // The caller reports that an identity is needed.
            return null;
        }
    }

    /// <summary>Null if no identity of this machine opens it.</summary>
    public static string? Find(SourceStorage storage, NamespaceCapture capture)
    {
        try
        {
            return storage.Opening().OpenSecret(Convert.FromBase64String(capture.SealedPassword));
        }
        catch (KeyException)
        {
            return null;
        }
    }
}
