using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Databases;

/// <summary>What a MySQL or MariaDB server has open, with the paths that it sees.</summary>
/// <param name="Sockets">The Unix sockets on which it listens.</param>
/// <param name="Directories">Those of its open InnoDB files.</param>
/// <param name="LogDirectories">Those of the indexes of its binary logs and relay logs.</param>
internal sealed partial record MySqlFiles(
    IReadOnlyList<string> Sockets,
    IReadOnlyList<string> Directories,
    IReadOnlyList<string> LogDirectories
)
{
    // 00010000 marks a socket that listens.
    private const string Script = """
        find "/proc/$1/fd" -type l -printf '%l\n' 2>/dev/null
        grep ' 00010000 ' "/proc/$1/net/unix"; true
        """;

    /// <exception cref="HostException">The node cannot be reached.</exception>
    public static async Task<MySqlFiles> ReadAsync(ServerProcess process, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell(Script, $"{process.Id}") with { OutputLimit = 64 << 20 };
        var lines = (await process.Host.RequireAsync("list the open files", command, cancellationToken)).Split('\n');
        return new MySqlFiles(
            [
                .. from line in lines
                let socket = Socket().Match(line)
                where socket.Success && lines.Contains($"socket:[{socket.Groups["inode"]}]")
                // MySQL's X Protocol has a socket too.
                orderby line.Contains("mysqlx", StringComparison.Ordinal)
                select socket.Groups["path"].Value,
            ],
            DirectoriesOf(lines.Where(line => InnoDbFile().IsMatch(line))),
            DirectoriesOf(lines.Where(line => line is ['/', ..] && line.EndsWith("index", StringComparison.Ordinal)))
        );
    }

    private static List<string> DirectoriesOf(IEnumerable<string> files) =>
        [.. files.Select(file => Path.GetDirectoryName(file)!).Distinct()];

    [GeneratedRegex(@"^[0-9a-f]+: (\w+ +){5}(?<inode>\d+) (?<path>[^@].*)$")]
    private static partial Regex Socket();

    [GeneratedRegex(@"^/.*/(ibdata\d+|ib_logfile\d+|#ib_redo\d+|undo_?\d+|[^/]+\.ib[du])$")]
    private static partial Regex InnoDbFile();
}
