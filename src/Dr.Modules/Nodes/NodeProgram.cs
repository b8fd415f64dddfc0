using Dr.Infrastructure.Hosts;
using Dr.Node.Protocol;

namespace Dr.Modules.Nodes;

/// <summary>The program dr-node on one node. Each use is a <see cref="NodeSession"/>, which is one process there.</summary>
/// <param name="Command">Starts it.</param>
public sealed record NodeProgram(IHost Host, IReadOnlyList<string> Command)
{
    /// <summary>Where Dr keeps its programs on a node, unless it is configured otherwise.</summary>
    public const string DefaultFolder = "/var/lib/dr";

    // Each build has a file of its own, so that two releases of Dr can use one node. A file that was not used for a week is removed.
    private const string Cleanup = """
        [ ! -d "$1" ] || { touch -c "$1/$2"; find "$1" -maxdepth 1 -name 'dr-node.*' -mtime +7 -delete; }
        """;

    private static readonly SentProgram s_file = new($"dr-node.{BuildId}", Open)
    {
        Cleanup = Cleanup,
        MissingHint = _ =>
            "use the packages of a release, which have it for x86_64 and aarch64; other CPUs are not supported",
    };

    private static string BuildId => $"{typeof(NodeMessage).Module.ModuleVersionId:N}"[..12];

    /// <summary>The program for a CPU, as <c>uname -m</c> prints that; null if this build has none.</summary>
    public static Stream? Open(string machine) =>
        typeof(NodeProgram).Assembly.GetManifestResourceStream($"dr-node-{machine}");

    /// <summary>Sends dr-node to a node, unless it is there.</summary>
    /// <exception cref="HostException">The node cannot be reached, or cannot run it.</exception>
    public static async Task<NodeProgram> InstallAsync(
        IHost host,
        string folder,
        CancellationToken cancellationToken
    ) => new(host, [await s_file.InstallAsync(host, folder, cancellationToken)]);

    /// <summary>Starts a session. If the node cannot be reached, its first request fails.</summary>
    public NodeSession Start(SessionOptions options) => new(this, options);

    /// <summary>Sends one request in a session of its own.</summary>
    /// <exception cref="HostException">The node cannot be reached, does not reply in time, or the request failed.</exception>
    public async Task<TReply> RequestAsync<TReply>(NodeRequest<TReply> request, CancellationToken cancellationToken)
        where TReply : NodeMessage
    {
        await using var session = Start(new SessionOptions());
        return await session.RequestAsync(request, cancellationToken);
    }

    /// <summary>Runs one program in a session of its own. A program that fails is a result.</summary>
    /// <inheritdoc cref="RequestAsync"/>
    public async Task<HostResult> RunAsync(RunProgram request, CancellationToken cancellationToken)
    {
        await using var session = Start(new SessionOptions());
        return await session.RunAsync(request, null, cancellationToken);
    }
}
