using Dr.Modules.Restores;
using Dr.Sources.Etcd.Capture;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Where the keys of the v2 store come from.</summary>
public static class V2KeysSource
{
    /// <summary>The v2 keys file of a snapshot file. It is in the same folder, where <c>dr-restore fetch</c> puts it.</summary>
    public static string Beside(string snapshot) =>
        Path.Combine(Path.GetDirectoryName(Path.GetFullPath(snapshot))!, Path.GetFileName($"{V2KeysArtifact.TheName}"));

    /// <exception cref="Dr.Errors.DrException">They cannot be opened, or are damaged.</exception>
    public static async Task<V2Tree> ReadAsync(RestoreSource source, CancellationToken cancellationToken)
    {
        if (source is RestoreSource.FromFile file)
        {
            var path = Beside(file.Origin.File!);
            return V2Tree.Parse(await File.ReadAllBytesAsync(path, cancellationToken), path);
        }

        var (point, reader) = (RestoreSource.FromPoint)source;
        using var plain = new MemoryStream();
        await reader.CopyAsync(point, V2KeysArtifact.TheName, plain, cancellationToken);
        return V2Tree.Parse(plain.ToArray(), $"{V2KeysArtifact.TheName} of {point.Id}");
    }
}
