using System.Security.Cryptography;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Proofs;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Proving;

/// <summary>The packs in which earlier checks have found damage. A proof reads only a part of the data, and must not pass by missing them.</summary>
internal sealed class KnownDamage(string messages)
{
    public static async Task<KnownDamage> ReadAsync(RestoreSource.FromPoint source, CancellationToken cancellationToken)
    {
        var points = source.Catalog is null ? [] : (await source.Catalog.ListAsync(cancellationToken)).Points;
        var findings = points.SelectMany(entry => PointStates.OpenDamage(entry.Proofs));
        return new(string.Join('\n', findings.Select(finding => finding.Message)));
    }

    /// <returns>Null if each of them has been removed or replaced with an intact one.</returns>
    public async Task<Finding?> RecheckAsync(
        ResticFiles files,
        IEnumerable<ResticFile> stored,
        CancellationToken cancellationToken
    )
    {
        foreach (var pack in NamedPacks.In(messages, stored))
        {
            await using var content = await files.OpenAsync(pack, 0, null, cancellationToken);
            if (Digest.FromHash(await SHA256.HashDataAsync(content, cancellationToken)) != pack.Digest)
            {
                return ResticCheck.Damaged(files, $"{pack} does not have the digest in its name");
            }
        }
        return null;
    }
}
