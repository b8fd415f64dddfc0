using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery;

/// <summary>An empty database server on a socket in the sandbox, inaccessible to the network and to other users.</summary>
internal sealed class SandboxDatabase(Sandbox sandbox, DatabasePrograms programs)
{
    private const string Name = "database";

    // The kernel's limit for a socket path, allowing for the terminating NUL.
    private const int MaxSocketLength = 107;
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(5);

    private string Hint =>
        $"check the free space in {sandbox.Folder}, and whether {programs.Server} works on this machine";

    /// <exception cref="DrException">It does not start.</exception>
    public async Task<MySqlInventory> StartAsync(MySqlFacts source, CancellationToken cancellationToken)
    {
        var folder = sandbox.NewFolder(Name);
        var socket = Path.Combine(folder, "socket");
        RefuseLong(socket);
        string[] always = [.. Common(folder), .. NameCase(source)];
        await MakeAsync(always, cancellationToken);
        var service = new ServiceDefinition(
            Name,
            folder,
            [programs.Server, "--no-defaults", .. always, .. Serving(folder, socket)]
        );
        var inventory = new MySqlInventory { Socket = socket, User = "root" };
        return await sandbox.ServeAsync(
            service,
            () => ReachAsync(inventory, cancellationToken),
            Hint,
            cancellationToken
        );
    }

    private IEnumerable<string> Common(string folder)
    {
        yield return $"--datadir={Path.Combine(folder, "data")}";
        // Temporary files also contain rows, so they must be removed with the sandbox.
        yield return $"--tmpdir={Directory.CreateDirectory(Path.Combine(folder, "tmp")).FullName}";
        // The server runs as root only with this flag.
        if (Environment.IsPrivilegedProcess)
        {
            yield return "--user=root";
        }

        if (programs.Installer is not null)
        {
            // The server preallocates its whole log, for every proof.
            yield return "--innodb-log-file-size=64M";
        }
    }

    // Table names would change otherwise, and this can be set only at initialization.
    private static IEnumerable<string> NameCase(MySqlFacts source) =>
        source.Settings.GetValueOrDefault("lower_case_table_names") is { Length: 1 } number
            ? [$"--lower-case-table-names={number}"]
            : [];

    private static string[] Serving(string folder, string socket) =>
        [
            $"--socket={socket}",
            $"--pid-file={Path.Combine(folder, "pid")}",
            "--skip-networking",
            // Otherwise MySQL 8 opens a second socket that every local user can access. Other servers lack this option.
            "--loose-mysqlx=OFF",
            "--skip-log-bin",
            "--event-scheduler=OFF",
            "--max-connections=400",
            "--max-allowed-packet=1G",
            "--innodb-buffer-pool-size=256M",
        ];

    private async Task MakeAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        string[] command = programs.Installer is { } installer
            ? [installer, "--no-defaults", .. arguments, "--skip-test-db", "--auth-root-authentication-method=normal"]
            : [programs.Server, "--no-defaults", "--initialize-insecure", .. arguments];
        var result = await sandbox.Host.RunAsync(new HostCommand(command) { Timeout = s_timeout }, cancellationToken);
        if (!result.Succeeded)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot create an empty database in the sandbox: {result.LastLine}",
                Hint
            );
        }
    }

    private static async Task<MySqlInventory> ReachAsync(MySqlInventory inventory, CancellationToken cancellationToken)
    {
        await using var session = await new TargetServer(inventory).OpenAsync(cancellationToken);
        return inventory;
    }

    private static void RefuseLong(string socket)
    {
        if (socket.Length > MaxSocketLength)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"the path of the sandbox is too long for a socket: {socket}",
                "name a shorter folder under clusters[].proof.directory in dr.yaml"
            );
        }
    }
}
