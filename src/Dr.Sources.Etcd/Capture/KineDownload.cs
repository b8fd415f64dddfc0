using System.Formats.Tar;
using System.Text;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Etcd.Capture;

/// <summary>Copies the SQLite database of a running k3s server into a folder of this machine.</summary>
internal static class KineDownload
{
    public const string FileName = "state.db";

    private const int NoRoom = 6;
    private const string Start = "@archive";

    // The copy is made on the server first, because no checkpoint can run while it is read. Twice the size leaves room for the server.
    private const string Script = $$"""
        {{SqliteScript.Functions}}
        file=$(readlink -e -- "$1") || exit 2
        find "${file%/*}" -maxdepth 1 -name '.dr-copy-*' -mmin +180 -exec rm -rf {} +
        size=$(stat -c %s "$file"); [ ! -f "$file-wal" ] || size=$(($(stat -c %s "$file-wal") + $size))
        [ "$(stat -f -c %a "$file")" -gt $((2 * $size / $(stat -f -c %S "$file"))) ] || exit 6
        scratch=${file%/*}/.dr-copy-$$; target=$scratch/{{FileName}}
        trap 'rm -rf "$scratch"' EXIT; trap 'exit 1' HUP PIPE TERM
        mkdir -m 700 "$scratch" && copy || exit
        echo {{Start}}; tar -C "$scratch" -cf - .
        """;

    private static readonly string[] s_files = [FileName, $"{FileName}-wal", $"{FileName}-journal"];

    /// <exception cref="DrException">The server does not answer, or no consistent copy could be made.</exception>
    public static async Task RunAsync(IHost host, string path, string folder, CancellationToken cancellationToken)
    {
        using var output = AnonymousFile.Create(folder, "archive");
        var command = HostCommand.Shell(Script, path) with
        {
            Pipes = (Stream.Null, output.Content),
            Timeout = TimeSpan.FromHours(2),
        };
        if (await host.RunAsync(command, cancellationToken) is { Succeeded: false } result)
        {
            throw Problem(result, $"{path} on {host.Name}");
        }

        // A login may print lines of its own.
        var (start, head) = (Encoding.ASCII.GetBytes($"{Start}\n"), new byte[64 << 10]);
        output.Content.Position = 0;
        var length = await output.Content.ReadAtLeastAsync(
            head,
            head.Length,
            throwOnEndOfStream: false,
            cancellationToken
        );
        output.Content.Position = head.AsSpan(0, length).IndexOf(start) + start.Length;
        await using var tar = new TarReader(output.Content, leaveOpen: true);
        while (await tar.GetNextEntryAsync(copyData: false, cancellationToken) is { } entry)
        {
            if (Path.GetFileName(entry.Name) is var name && s_files.Contains(name))
            {
                await using var file = LocalFiles.Create(Path.Combine(folder, name));
                await (entry.DataStream ?? Stream.Null).CopyToAsync(file, cancellationToken);
            }
        }
    }

    private static SourceUnavailableException Problem(HostResult result, string place)
    {
        var (why, hint) = result.ExitCode switch
        {
            SqliteScript.Absent => (
                "it does not exist, or the login cannot see it",
                "log in as root or with sudo; if k3s has moved to etcd, replace etcd.sqlite in dr.yaml with its endpoints"
            ),
            SqliteScript.Locked => ("it stayed locked for 5 s", "try again; k3s locks it while it starts"),
            SqliteScript.CannotLock => ("Dr needs perl or python3 there to take SQLite's locks", "install one of them"),
            NoRoom => ("its disk has less free space than twice the database", "free space there"),
            _ => (result.LastLine, "check the permissions and the disk there, and try again"),
        };
        return new($"cannot copy {place}: {why}", hint);
    }
}
