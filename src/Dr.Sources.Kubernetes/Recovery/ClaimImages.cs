using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds the images of the workloads of claims in a point's export. Claims are <c>NAMESPACE/CLAIM</c>.</summary>
internal static class ClaimImages
{
    /// <param name="scratch">A private folder for the unpacked export.</param>
    /// <returns>None if the point has no objects.</returns>
    public static async Task<IEnumerable<(string Claim, string Image)>> ReadAsync(
        RestoreSource.FromPoint source,
        IReadOnlyList<string> claims,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        if (ObjectsFacts.Of(source.Point.Manifest) is null)
        {
            return [];
        }

        using var tar = AnonymousFile.Create(scratch, $"images-{Environment.ProcessId}");
        await source.CopyAsync(ObjectsFacts.Archive, tar.Content, cancellationToken);
        return In(new ObjectArchive(tar.Path), claims);
    }

    public static List<(string Claim, string Image)> In(ObjectArchive archive, IReadOnlyList<string> claims)
    {
        var spaces = claims.Select(claim => ClaimName.Of(claim).Namespace).ToHashSet();
        var users = new ClaimUsers();
        var wanted = new List<StoredObject>();
        foreach (var stored in archive.ReadStored(entry => spaces.Contains(entry.Namespace ?? "")))
        {
            users.Note(stored.Name, stored.Parse(), stored.Entry.Owners);
            if (stored.Name.Type == ApiTypes.Claims && claims.Contains(NameOf(stored)))
            {
                wanted.Add(stored);
            }
        }

        return
        [
            .. from claim in wanted
            from image in users.ImagesOf(claim.Name, claim.Entry.Owners)
            select (NameOf(claim), image),
        ];
    }

    private static string NameOf(StoredObject claim) => $"{claim.Name.Namespace}/{claim.Name.Name}";
}
