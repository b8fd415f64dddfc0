using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Services;

/// <summary>An etcd server that runs on a host, also in a container.</summary>
internal sealed record EtcdProcess(EtcdCommand Command, MemberService Service)
{
    private static readonly string s_script = EmbeddedScript.Read(typeof(EtcdProcess), "list-etcd-processes.sh");

    /// <exception cref="HostException">The host does not respond, or the login may not read the processes.</exception>
    public static async Task<IReadOnlyList<EtcdProcess>> ListAsync(IHost host, CancellationToken cancellationToken)
    {
        var output = await host.RequireAsync(
            "read the settings of etcd",
            HostCommand.Shell(s_script),
            cancellationToken
        );
        return await Task.WhenAll(
            output
                .Split("\n\n", StringSplitOptions.RemoveEmptyEntries)
                .Select(block =>
                    block
                        .Split('\n')
                        .Select(line => line.Split(' ', 2))
                        .Where(words => words is [_, not ""])
                        .ToLookup(words => words[0], words => words[1])
                )
                .Where(lines => lines.Contains("user") && EtcdFlags.IsServer(lines["argument"].FirstOrDefault("")))
                .Select(lines => ReadAsync(host, lines, cancellationToken))
        );
    }

    private static async Task<EtcdProcess> ReadAsync(
        IHost host,
        ILookup<string, string> lines,
        CancellationToken cancellationToken
    )
    {
        var command = await EtcdCommand.ReadAsync(
            host,
            [.. lines["argument"]],
            lines["variable"].Select(line => line.Split('=', 2)).Select(pair => KeyValuePair.Create(pair[0], pair[^1])),
            lines["directory"].FirstOrDefault(Path.IsPathRooted, "/"),
            $"{lines["process"].First()}/root",
            cancellationToken
        );
        return new EtcdProcess(command, command.ToService(lines["user"].First(), lines["unit"].FirstOrDefault()));
    }
}
