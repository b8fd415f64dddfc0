using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Databases;

/// <summary>
/// A session of dr-node that holds something for the copy of a database, such as a backup mode or a temporary copy. The node ends it and
/// removes its files if Dr is killed, the network fails, or the disk runs low.
/// </summary>
/// <remarks>
/// Its methods throw a <see cref="HostException"/> if the node cannot be reached. Otherwise they throw a
/// <see cref="SourceUnavailableException"/>, with the <see cref="NodeException"/> inside.
/// </remarks>
internal sealed class CopySession : IAsyncDisposable
{
    // The node allows a program 20 s to exit, and then removes its files.
    private static readonly TimeSpan s_ending = TimeSpan.FromMinutes(2);

    private readonly SessionHost _node;
    private readonly NodeSession _session;
    private readonly ReserveSpace _space;
    private SpaceReserved _reserved = null!;

    private CopySession(SessionHost node, ReserveSpace space)
    {
        _node = node;
        _space = space;
        _session = node.Backup.Program.Start(new SessionOptions { ReplyTimeout = node.Timeout, Ending = s_ending });
    }

    /// <summary>The name of an entry of its directory, which is removed at the end.</summary>
    public string Scratch => _reserved.Scratch;

    /// <summary>The path of that entry, as the process of its <see cref="ReserveSpace"/> sees it.</summary>
    public string ScratchPath => Path.Join(_space.MountedIn?.Path ?? _space.Directory, Scratch);

    /// <param name="space">Names its directory.</param>
    /// <param name="program">For <see cref="ExchangeAsync"/>; null for none.</param>
    public static async Task<CopySession> StartAsync(
        SessionHost node,
        ReserveSpace space,
        RunProgram? program,
        CancellationToken cancellationToken
    )
    {
        var copy = new CopySession(node, space);
        try
        {
            copy._reserved = await copy.RequestAsync(space, cancellationToken);
            if (program is not null)
            {
                await copy._session.StartAsync(program, cancellationToken);
            }

            return copy;
        }
        catch
        {
            await copy.DisposeAsync();
            throw;
        }
    }

    public Task<TReply> RequestAsync<TReply>(NodeRequest<TReply> request, CancellationToken cancellationToken)
        where TReply : NodeMessage => ExplainedAsync(_session.RequestAsync(request, cancellationToken));

    /// <inheritdoc cref="NodeSession.WriteLineAsync"/>
    public Task WriteLineAsync(string line, CancellationToken cancellationToken) =>
        _session.WriteLineAsync(line, cancellationToken);

    /// <inheritdoc cref="NodeSession.ExchangeAsync"/>
    public Task<List<string>> ExchangeAsync(string line, CancellationToken cancellationToken) =>
        ExplainedAsync(_session.ExchangeAsync(line, cancellationToken));

    /// <summary>Stores entries of its directory.</summary>
    public Task<StoredPart> StoreAsync(IReadOnlyList<string> names, CancellationToken cancellationToken) =>
        WhileAliveAsync(
            StoredPart.StoreAsync(_node.Backup, _node.Step, _reserved.Directory, names, cancellationToken),
            cancellationToken
        );

    /// <summary>Stores a file of its directory with zeros from a position on, as <see cref="StoredPart.Output"/>.</summary>
    public Task<StoredPart> StoreUntilAsync(string name, long position, CancellationToken cancellationToken) =>
        StoreOutputAsync([NodeCommands.PrintUntil, _reserved.Directory, name, $"{position}"], cancellationToken);

    /// <inheritdoc cref="StoredPart.StoreOutputAsync"/>
    public Task<StoredPart> StoreOutputAsync(IEnumerable<string> arguments, CancellationToken cancellationToken) =>
        WhileAliveAsync(
            StoredPart.StoreOutputAsync(_node.Backup, _node.Step, arguments, cancellationToken),
            cancellationToken
        );

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private async Task<StoredPart> WhileAliveAsync(Task<StoredPart> storing, CancellationToken cancellationToken)
    {
        StoredPart part;
        try
        {
            part = await storing;
        }
        catch (DrException exception) when (exception is SourceUnavailableException or NodeException)
        {
            // If the session has ended, that is the cause.
            await RequestAsync(new Ping(), cancellationToken);
            throw;
        }

        // The node removes the scratch directory when the session ends, and restic ignores files that disappear.
        await RequestAsync(new Ping(), cancellationToken);
        return part;
    }

    private async Task<T> ExplainedAsync<T>(Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (NodeException exception)
        {
            var (message, hint) = Explain(exception);
            throw new SourceUnavailableException(message, hint, exception);
        }
    }

    private (string Message, string Hint) Explain(NodeException exception) =>
        exception.Kind switch
        {
            FailureKind.NoSpace => (
                $"its backup needs more space in {_space.Directory} on {_node.Host.Name} than Dr may use",
                "add space there: Dr uses at most half of what is free, and stays below the kubelet's eviction limits"
            ),
            FailureKind.NoReply => (
                $"a step of its backup did not end within {HumanText.Duration(_node.Timeout)}",
                "check the load of the node; volumes.timeout in dr.yaml sets this time"
            ),
            _ => (
                $"its backup on {_node.Host.Name} ended early\n{exception.Reason}",
                "read the log of its pod, then run the backup again"
            ),
        };
}
