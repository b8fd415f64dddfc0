using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Changes;

/// <summary>Copies a part of a server's binary log with the stock <c>mariadb-binlog</c> or <c>mysqlbinlog</c>.</summary>
/// <param name="folder">Private. Holds a copy only while the program runs.</param>
internal sealed class BinlogDownload(
    string program,
    bool isMariaDb,
    MySqlConnectionOptions connection,
    SourceContext context,
    string folder
)
{
    private const int MagicSize = 4;

    // The password arrives on standard input, so that it is in no argument.
    private const string WithPassword = """MYSQL_PWD="$(cat)"; export MYSQL_PWD; exec "$@" """;

    // What servers answer if the offset is not the start of an event in that file.
    private static readonly string[] s_otherFile =
    [
        "bogus data",
        "impossible position",
        "position > file size",
        "first log file name",
        "in the middle of event",
        "did not pass crc check",
        "exceeded max_allowed_packet",
    ];

    /// <summary>The program of the server's own flavour; null if it is not installed.</summary>
    public static string? Find(SourceContext context, bool isMariaDb)
    {
        var programs = new ServerPrograms(context.Variable("PATH"));
        // MariaDB before 10.5 has only the old name.
        string[] names = isMariaDb ? ["mariadb-binlog", "mysqlbinlog"] : ["mysqlbinlog"];
        return names
            .Select(name =>
                programs.Find(context.Programs.FolderOf(MySqlPrograms.Key), name) ?? programs.Find(null, name)
            )
            .FirstOrDefault(path => path is not null);
    }

    /// <returns>The file's format description, and its events from the offset on.</returns>
    /// <exception cref="GapException">The server has no event at that offset.</exception>
    /// <exception cref="DrException">The program failed.</exception>
    public async Task<Stream> OpenAsync(string file, long offset, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        string[] arguments =
        [
            program,
            "--no-defaults",
            "--read-from-remote-server",
            "--raw",
            .. Connection(),
            $"--start-position={offset}",
            $"--result-file={folder}/",
            "--",
            file,
        ];
        var command = HostCommand.Shell(WithPassword, arguments) with
        {
            Input = connection.Password?.ReadText("the password", context.Variable) ?? "",
            // A file has at most 1 GiB, unless one transaction is larger.
            Timeout = TimeSpan.FromMinutes(30),
        };
        try
        {
            var result = await new LocalHost("this machine", context.Clock).RunAsync(command, cancellationToken);
            if (!result.Succeeded)
            {
                throw s_otherFile.Any(words => result.Error.Contains(words, StringComparison.Ordinal))
                    ? new GapException(
                        $"the server has no event at {file}:{offset}: its binary log was reset, or it is another server"
                    )
                    : new DrException(
                        ErrorCode.Failed,
                        $"cannot read {file} from {connection.Endpoint}: {Path.GetFileName(program)} says: {result.LastLine}",
                        "run `dr-service check`"
                    );
            }

            var copy = File.OpenRead(Path.Combine(folder, Path.GetFileName(file)));
            copy.Position = MagicSize;
            return copy;
        }
        finally
        {
            // This also removes what a killed process left.
            Array.ForEach(Directory.GetFiles(folder), File.Delete);
        }
    }

    private IEnumerable<string> Connection()
    {
        yield return $"--user={connection.User}";
        string[] address = connection.Socket is { } socket
            ? [$"--socket={socket}"]
            : ["--protocol=tcp", $"--host={connection.Host}", $"--port={connection.Port}"];
        string[] tls = connection.Tls switch
        {
            null => [],
            { VerifyName: true } when isMariaDb => ["--ssl-verify-server-cert"],
            _ when isMariaDb => ["--ssl", "--skip-ssl-verify-server-cert"],
            var files => [$"--ssl-mode={(files.VerifyName ? "VERIFY_IDENTITY" : "VERIFY_CA")}"],
        };
        string[] authority = connection.Tls is { } known ? [$"--ssl-ca={known.CaFile}"] : [];
        string[] client = connection.Tls is { CertificateFile: { } certificate, KeyFile: var key }
            ? [$"--ssl-cert={certificate}", $"--ssl-key={key}"]
            : [];
        foreach (var argument in address.Concat(tls).Concat(authority).Concat(client))
        {
            yield return argument;
        }
    }
}
