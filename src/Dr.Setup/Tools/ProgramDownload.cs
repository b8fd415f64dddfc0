using System.Buffers.Text;
using System.Globalization;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;

namespace Dr.Setup.Tools;

/// <summary>Copies the program of a running server from its machine. That works with every container runtime, and without one.</summary>
internal static class ProgramDownload
{
    private const string ReadScript = """gzip -1 <"$1" | base64 -w 0""";

    private static readonly string s_findScript = EmbeddedScript.Read(typeof(ProgramDownload), "find-programs.sh");

    /// <param name="companions">Programs in the same directory, which are copied if they exist.</param>
    /// <returns>Each program, compressed with gzip. Empty if the server does not run there.</returns>
    /// <exception cref="HostException">The machine cannot be reached, or its program cannot be used here.</exception>
    public static async Task<List<(Tool Tool, byte[] Packed)>> RunAsync(
        IHost host,
        string server,
        IReadOnlyList<string> companions,
        CancellationToken cancellationToken
    )
    {
        var lines = (
            await host.RequireAsync(
                $"find {server}",
                HostCommand.Shell(s_findScript, [server, .. companions]),
                cancellationToken
            )
        ).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var found = (
            from line in lines.Skip(1)
            let fields = line.Split(' ', 5)
            where fields.Length == 5 && (fields[0] == server || companions.Contains(fields[0]))
            select (
                Tool: new Tool(
                    fields[0],
                    fields[1] == "-" ? null : fields[1],
                    host.Name,
                    fields[2],
                    long.TryParse(fields[3], CultureInfo.InvariantCulture, out var size) ? size : 0
                ),
                Path: fields[4]
            )
        )
            .DistinctBy(item => item.Tool)
            .ToList();
        var obstacle =
            found.Count > 0 && lines[0] != ServerPrograms.Machine
                ? $"its CPU is {lines[0]}, and that of this machine is {ServerPrograms.Machine}"
            : found.Count(item => item.Tool.Name == server) > 1 ? "different programs of that name are running"
            : null;
        if (obstacle is not null)
        {
            throw new HostException(
                $"cannot use {server} of {host.Name}: {obstacle}",
                $"install the cluster's version of {server} on this machine"
            );
        }

        var programs = new List<(Tool, byte[])>();
        foreach (
            var (tool, path) in found.Where(item =>
                item.Tool.Name != Tool.Etcdctl || !found.Exists(other => other.Tool.Name == Tool.Etcdutl)
            )
        )
        {
            programs.Add((tool, await ReadAsync(host, tool, path, cancellationToken)));
        }

        return programs;
    }

    private static async Task<byte[]> ReadAsync(IHost host, Tool tool, string path, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell(ReadScript, path) with
        {
            OutputLimit = 256 << 20,
            Timeout = TimeSpan.FromMinutes(30),
        };
        return
            await host.RequireAsync($"copy {tool.Name}", command, cancellationToken) is { Length: > 0 } text
            && Base64.IsValid(text)
            ? Convert.FromBase64String(text)
            : throw new HostException(
                $"cannot copy {tool.Name} from {host.Name}: the transfer failed",
                "check that gzip is installed there, and try again"
            );
    }
}
