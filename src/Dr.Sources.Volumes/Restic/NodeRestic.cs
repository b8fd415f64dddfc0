using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Wording;
using Dr.Randomness;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Runs restic on a node, which reaches the repository through the SSH connection.</summary>
/// <param name="folder">Holds the binary on the node, and its temporary files.</param>
internal sealed class NodeRestic(IHost host, string folder, LocalRestic local, IRandomSource random)
{
    /// <summary>restic prints an error for each file that it cannot read.</summary>
    public const int OutputLimit = 64 << 20;

    // Below the ports of NodePort Services and of outgoing connections.
    private const int FirstPort = 20000;
    private const int Ports = 10000;
    private const int PortAttempts = 3;

    private static readonly string s_prelude = EmbeddedScript.Read(typeof(NodeRestic), "stock-restic.sh");

    public IHost Host => host;

    public string Folder => folder;

    public ResticFiles Files => local.Files;

    /// <inheritdoc cref="GatewayRights.Reads"/>
    public IPackReads? Reads { get; private init; }

    public NodeRestic With(IPackReads? reads) => new(host, folder, local, random) { Reads = reads };

    /// <summary>Runs a script in which <c>stock ARGUMENT…</c> calls restic, and <c>$work</c> is a private folder.</summary>
    /// <param name="grace">How long the script needs to finish after restic was killed.</param>
    /// <param name="output">See <see cref="HostCommand.Pipes"/>; null to return the output.</param>
    /// <inheritdoc cref="WithGatewayAsync"/>
    public Task<HostResult> RunAsync(
        GatewayRights rights,
        string script,
        IReadOnlyList<string> parameters,
        TimeSpan timeout,
        TimeSpan grace,
        CancellationToken cancellationToken,
        Stream? output = null,
        bool readsLittle = false
    )
    {
        return WithGatewayAsync(rights, RunScriptAsync);

        async Task<HostResult> RunScriptAsync(RepositoryAccess access)
        {
            var secrets = $"{access.Password}\n{access.Token}\n";
            var command = HostCommand.Shell(
                s_prelude + script,
                [folder, access.Url, ResticGateway.User, .. parameters]
            ) with
            {
                Input = secrets,
                Pipes = output is null ? null : (new MemoryStream(Encoding.UTF8.GetBytes(secrets)), output),
                OutputLimit = OutputLimit,
                Forward = access.Forward,
                ForwardsLittle = readsLittle,
                Timeout = timeout,
                Grace = grace,
            };
            try
            {
                return await host.RunAsync(command, cancellationToken);
            }
            catch (HostException exception) when (exception.Message == command.Late(host.Name).Message)
            {
                throw Late(timeout);
            }
        }
    }

    /// <summary>Serves the repository while a command runs on the node. It is run again if the node refuses the port.</summary>
    /// <exception cref="HostException">The node cannot be reached, or the time is over.</exception>
    /// <exception cref="Errors.DrException">The store failed.</exception>
    public async Task<T> WithGatewayAsync<T>(GatewayRights rights, Func<RepositoryAccess, Task<T>> run)
    {
        await using var gateway = new ResticGateway(local.Files, rights with { Reads = Reads }, random);
        for (var attempt = 1; ; attempt++)
        {
            var port = HostSet.IsOverSsh(host) ? RandomPort() : gateway.Port;
            try
            {
                var result = await run(new RepositoryAccess((port, gateway.Port), local.Password, gateway.Token));
                gateway.ThrowIfFailed();
                return result;
            }
            catch (HostException exception)
                when (attempt < PortAttempts
                    && exception.Message.Contains(SshFailure.ForwardRefused, StringComparison.Ordinal)
                )
            {
                // The port may be in use. The command has not started, or gets no answer from the gateway.
            }
        }
    }

    public HostException Late(TimeSpan timeout) =>
        new(
            $"restic on {host.Name} did not end within {HumanText.Duration(timeout)}",
            "check the node's disk and the speed of the store; for a backup, volumes.timeout in dr.yaml sets this time, and the next one continues the copy"
        );

    private int RandomPort()
    {
        Span<byte> bytes = stackalloc byte[2];
        random.Fill(bytes);
        return FirstPort + (BitConverter.ToUInt16(bytes) % Ports);
    }
}

/// <summary>What restic on a node needs to open the repository. It is not a record, because a record would print its secrets.</summary>
internal sealed class RepositoryAccess((int There, int Here) forward, string password, string token)
{
    /// <inheritdoc cref="HostCommand.Forward"/>
    public (int There, int Here) Forward => forward;

    public string Url => ResticGateway.UrlOf(forward.There);

    public string Password => password;

    /// <summary>The password of the gateway.</summary>
    public string Token => token;
}
