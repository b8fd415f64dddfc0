using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Browsing;

namespace Dr.Modules.Restores;

/// <summary>The files in a source's key material, named <c>BUNDLE/PATH</c>.</summary>
public sealed class BundleBrowser(RestoreSource.FromPoint source, string part) : IPartBrowser
{
    public async Task<List<PointItem>> ListAsync(string prefix, bool withSizes, CancellationToken cancellationToken) =>
        [
            .. from one in await ReadAsync(prefix, cancellationToken)
            select new PointItem(one.Name, one.Content.Length, PointItem.FingerprintOf(one.Content.Span)),
        ];

    public async Task<WrittenItem?> WriteAsync(string name, Stream output, CancellationToken cancellationToken)
    {
        var files = await ReadAsync(name, cancellationToken);
        if (files.Find(file => file.Name == name) is not { } file)
        {
            return null;
        }

        await output.WriteAsync(file.Content, cancellationToken);
        return new WrittenItem(IsSecret: true);
    }

    public void Dispose() { }

    private async Task<List<NamedFile>> ReadAsync(string prefix, CancellationToken cancellationToken)
    {
        var files = new List<NamedFile>();
        var artifacts = source.Point.Manifest.Artifacts.Select(entry => entry.Name);
        foreach (var artifact in artifacts.Where(name => name.IsKeyMaterial && name.Source == part))
        {
            var bundle = Path.GetFileNameWithoutExtension($"{artifact}");
            if (prefix.Length > 0 && prefix.Split('/')[0] != bundle)
            {
                continue;
            }

            using var tar = new MemoryStream();
            await source.CopyAsync(artifact, tar, cancellationToken);
            tar.Position = 0;
            files.AddRange(
                from file in BundleArchive.Read(tar)
                where file.IsFile && PointItem.IsBelow(bundle + file.Path, prefix, '/')
                select new NamedFile(bundle + file.Path, file.Content)
            );
        }

        return files;
    }

    private sealed record NamedFile(string Name, ReadOnlyMemory<byte> Content);
}
