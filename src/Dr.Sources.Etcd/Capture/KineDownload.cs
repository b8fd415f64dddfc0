using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;

namespace Dr.Sources.Etcd.Capture;

/// <summary>Copies the SQLite database of a running k3s server into a folder of this machine.</summary>
internal static class KineDownload
{
    public const string FileName = "state.db";

    private static readonly TimeSpan s_timeout = TimeSpan.FromHours(2);
    private static readonly TimeSpan s_resolving = TimeSpan.FromMinutes(1);
    private static readonly string[] s_files = [FileName, $"{FileName}-wal", $"{FileName}-journal"];

    /// <exception cref="DrException">The server does not answer, or no consistent copy could be made.</exception>
    public static async Task RunAsync(NodeProgram node, string path, string folder, CancellationToken cancellationToken)
    {
        try
        {
            await using var session = node.Start(new SessionOptions { ReplyTimeout = s_timeout });

            // The copy is made on the server first, because no checkpoint can run while it is read.
            var copy = await CopyOnServerAsync(session, node.Host, path, cancellationToken);
            foreach (var name in s_files.Intersect(copy.Names))
            {
                await using var file = LocalFiles.Create(Path.Combine(folder, name));
                await session.RequestAsync(new SendScratchFile(name), file, cancellationToken);
            }
        }
        catch (NodeException exception)
        {
            throw Problem(exception, $"{path} on {node.Host.Name}");
        }
    }

    private static async Task<SqliteCopied> CopyOnServerAsync(
        NodeSession session,
        IHost host,
        string path,
        CancellationToken cancellationToken
    )
    {
        var resolved = await session.RequestAsync(new ResolvePaths([path], s_resolving), cancellationToken);
        var file =
            resolved.Paths.GetValueOrDefault(path)?.Path
            ?? throw new NodeException(host.Name, new Failure(FailureKind.NotFound, $"{path} does not exist"));
        var directory = Path.GetDirectoryName(file)!;
        var name = Path.GetFileName(file);
        await session.RequestAsync(new OpenVolume(directory, IsMount: false), cancellationToken);
        var files = await session.RequestAsync(new FindFiles([name, $"{name}-wal"]), cancellationToken);
        var space = new ReserveSpace(null, directory, files.Sizes.Values.Sum()) { IsNodeDisk = false };
        await session.RequestAsync(space, cancellationToken);
        return await session.RequestAsync(new CopySqlite(name, FileName), cancellationToken);
    }

    private static SourceUnavailableException Problem(NodeException exception, string place)
    {
        var (why, hint) = exception.Kind switch
        {
            FailureKind.NotFound => (
                "it does not exist, or the login cannot see it",
                "log in as root or with sudo; if k3s has moved to etcd, replace etcd.sqlite in dr.yaml with its endpoints"
            ),
            FailureKind.Locked => ("it stayed locked for 5 s", "try again; k3s locks it while it starts"),
            FailureKind.NoSpace => ("its disk has less free space than twice the database", "free space there"),
            _ => (exception.Reason, "check the permissions and the disk there, and try again"),
        };
        return new($"cannot copy {place}: {why}", hint);
    }
}
