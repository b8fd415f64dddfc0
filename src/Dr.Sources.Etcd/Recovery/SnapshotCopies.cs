using System.Security.Cryptography;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Copies the opened snapshot to other machines, unless an earlier process of the run already did.</summary>
/// <param name="file">The path on this machine.</param>
internal sealed class SnapshotCopies(string file)
{
    private const string DigestScript = """[ ! -e "$1" ] || sha256sum <"$1" """;

    // Long enough for a slow disk to read the largest etcd database.
    private static readonly TimeSpan s_reading = TimeSpan.FromMinutes(30);

    // Lazy, because the digest is needed only if a machine already has a file.
    private readonly Lazy<Task<Digest>> _digest = new(() => DigestAsync(file, CancellationToken.None));

    public static async Task<Digest> DigestAsync(string file, CancellationToken cancellationToken)
    {
        await using var content = File.OpenRead(file);
        return Digest.FromHash(await SHA256.HashDataAsync(content, cancellationToken));
    }

    /// <param name="path">The destination, if the host is another machine.</param>
    /// <returns>The snapshot's path on that machine.</returns>
    /// <exception cref="HostException">It could not be written there.</exception>
    public async Task<string> PutAsync(IHost host, string path, CancellationToken cancellationToken)
    {
        if (host.Machine == LocalHost.ThisMachine)
        {
            return file;
        }

        var inspection = HostCommand.Shell(DigestScript, path) with { Timeout = s_reading };
        var message = await host.RequireAsync($"read {path}", inspection, cancellationToken);
        if (
            !Digest.TryParse($"sha256:{message.Split(' ')[0]}", out var there)
            || there != await _digest.Value.WaitAsync(cancellationToken)
        )
        {
            await using var content = File.OpenRead(file);
            await host.PutAsync(path, content, cancellationToken);
        }

        return path;
    }
}
