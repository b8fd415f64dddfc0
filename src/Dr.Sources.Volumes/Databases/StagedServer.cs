using System.IO.Pipelines;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Databases;

/// <summary>
/// The restored files of one server on their node, before they are put in place. Scripts run in its data directory, as the owner of that,
/// without a network, and see no other files of the node. See <c>make-sandbox.sh</c>.
/// </summary>
/// <remarks>Its methods throw a <see cref="RecoveryException"/> if a script fails, and a <see cref="HostException"/> if the node does.</remarks>
/// <param name="volumes">By their names in the point.</param>
internal sealed class StagedServer(
    PlannedServer plan,
    NodeRestic node,
    IReadOnlyDictionary<string, StagedPaths> volumes
)
{
    private const int NoPrograms = 125;

    // The lines of an SSH login may precede the data.
    private const string Send = "echo; echo @data\n";
    private const string Receive = """
        line=; until [ "$line" = @data ]; do read -r line || exit 1; done

        """;

    private static readonly string s_sandbox = EmbeddedScript.Read(typeof(StagedServer), "make-sandbox.sh");
    private static readonly string s_links = EmbeddedScript.Read(typeof(StagedServer), "link-parts.sh");
    private static readonly string s_programs = EmbeddedScript.Read(typeof(StagedServer), "with-programs.sh");
    private static readonly TimeSpan s_timeout = TimeSpan.FromDays(7);
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(1);
    private static readonly PipeOptions s_pipe = new(
        pauseWriterThreshold: 4 << 20,
        resumeWriterThreshold: 2 << 20,
        minimumSegmentSize: 64 << 10
    );

    private readonly List<DatabasePart> _parts =
    [
        new(".", plan.Name, plan.Database.Path),
        .. plan.Database.Parts ?? [],
    ];

    public PlannedServer Plan => plan;

    public IHost Host => node.Host;

    /// <summary>From <see cref="IServerRecovery.ReadReplacedAsync"/>; null if the replaced files are still there.</summary>
    public string? Replaced { get; init; }

    /// <summary>A file in Dr's directory on the node, which exists once this run has put the data directory in place.</summary>
    public string Marker => volumes[plan.Name].Marker;

    /// <summary>Where the node has an entry of the data directory that is about to be replaced. It may not exist.</summary>
    public string ReplacedPath(string entry) =>
        _parts.Find(part => part.Name == entry) is { } own
            ? Path.Join(volumes[own.Claim].Volume, own.Path)
            : Path.Join(ReplacedPath("."), entry);

    /// <summary>Runs a script with the node's basic tools.</summary>
    /// <returns>Its output.</returns>
    public async Task<string> RunAsync(
        string script,
        IReadOnlyList<string> parameters,
        CancellationToken cancellationToken
    ) => OutputOf(await Host.RunAsync(CommandOf(script, parameters), cancellationToken));

    /// <summary>
    /// Runs a script with the stored programs, those of the workload's image, or those of the node. If it finds no server of the right
    /// version, it must exit with 125 and change nothing, so that the next are tried.
    /// </summary>
    /// <returns>Its output.</returns>
    public async Task<string> RunWithProgramsAsync(
        string script,
        IReadOnlyList<string> parameters,
        CancellationToken cancellationToken
    )
    {
        var reasons = new List<string>();
        foreach (var source in ProgramSources())
        {
            string[] arguments = [.. source, .. CommandOf(script, parameters).Arguments];
            var result = await TryAsync(arguments, cancellationToken);
            // The other two are those of a program that is missing, or is for another CPU.
            if (result.ExitCode is not (NoPrograms or 126 or 127))
            {
                return OutputOf(result);
            }

            reasons.Add(result.LastLine);
        }

        var stored = plan.Database.Programs is null ? "are not in the point, and " : "";
        throw new RecoveryException(
            $"its programs {stored}cannot be run on {Host.Name}: {string.Join("; ", reasons.Distinct())}"
        );
    }

    /// <summary>Runs one script here and one on another server, each with its node's basic tools. The output of the first is the input of the second.</summary>
    public async Task PipeAsync(
        string sending,
        StagedServer other,
        string receiving,
        CancellationToken cancellationToken
    )
    {
        var pipe = new Pipe(s_pipe);
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var sender = SendAsync(Send + sending, pipe.Writer, abandoned.Token);
        try
        {
            var command = other.CommandOf(Receive + receiving, []) with
            {
                Pipes = (pipe.Reader.AsStream(), Stream.Null),
            };
            var received = await other.Host.RunAsync(command, cancellationToken);
            await pipe.Reader.CompleteAsync();
            if (received.Succeeded || sender.IsCompleted)
            {
                OutputOf(await sender);
            }

            other.OutputOf(received);
        }
        finally
        {
            await abandoned.CancelAsync();
            await ((Task)sender).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Runs a recovery, and beside it a script that receives data. The first failure ends the others.</summary>
    /// <returns>The result of the recovery.</returns>
    public async Task<string> FeedAsync(
        StagedFeed feed,
        Func<CancellationToken, Task<string>> recover,
        CancellationToken cancellationToken
    )
    {
        var part =
            _parts.Find(part => part.Name == feed.Entry)
            ?? _parts[0] with
            {
                Path = Path.Join(_parts[0].Path, feed.Entry),
            };
        var pipe = new Pipe(s_pipe);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var recovery = recover(stop.Token);
        Task[] all = [WriteAsync(), ReceiveAsync(), recovery];
        try
        {
            await foreach (var ended in Task.WhenEach(all))
            {
                await ended;
            }

            return await recovery;
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task WriteAsync()
        {
            await feed.WriteAsync(pipe.Writer.AsStream(), stop.Token);
            await pipe.Writer.CompleteAsync();
        }

        async Task ReceiveAsync()
        {
            var command = CommandOf([part], feed.Script, feed.Parameters) with
            {
                Pipes = (pipe.Reader.AsStream(), Stream.Null),
                IsLongLived = true,
            };
            OutputOf(await Host.RunAsync(command, stop.Token));
        }
    }

    private async Task<HostResult> TryAsync(string[] arguments, CancellationToken cancellationToken)
    {
        try
        {
            return await node.RunAsync(
                GatewayRights.Read,
                s_programs,
                arguments,
                s_timeout,
                s_grace,
                cancellationToken
            );
        }
        catch (DrException exception) when (exception is not HostException)
        {
            // Stored programs that are lost or damaged must not cost the volume.
            return new(NoPrograms, "", exception.Message);
        }
    }

    private async Task<HostResult> SendAsync(string script, PipeWriter writer, CancellationToken cancellationToken)
    {
        await using var output = writer.AsStream();
        return await Host.RunAsync(CommandOf(script, []) with { Pipes = (Stream.Null, output) }, cancellationToken);
    }

    private IEnumerable<string[]> ProgramSources()
    {
        if (plan.Database.Programs is { } programs)
        {
            yield return ["snapshot", programs.Snapshot, programs.Server];
        }

        foreach (var image in plan.Images)
        {
            yield return ["image", ClaimWorkloads.FullNameOf(image), ""];
        }

        yield return ["node", "", plan.Database.NodeProgram ?? ""];
    }

    private HostCommand CommandOf(string script, IReadOnlyList<string> parameters) =>
        CommandOf(_parts, script, parameters);

    // env reports a missing unshare as a failure of the script. As a slave, the namespace does not keep other volumes mounted.
    private HostCommand CommandOf(List<DatabasePart> parts, string script, IReadOnlyList<string> parameters)
    {
        var namespaces = "env unshare --mount --propagation=slave --net --ipc --uts --pid --fork --kill-child".Split(
            ' '
        );
        var directories = parts.SelectMany(part =>
            new[] { volumes[part.Claim].Stage, Path.Join(volumes[part.Claim].Files, part.Path) }
        );
        var names = string.Join('\n', parts.Skip(1).Select(part => part.Name));
        var sandbox = HostCommand.Syncing(
            s_sandbox,
            [s_links, $"{parts.Count}", .. directories, script, names, .. parameters]
        );
        return new([.. namespaces, .. sandbox.Arguments]) { Timeout = s_timeout };
    }

    private string OutputOf(HostResult result) =>
        result.Succeeded
            ? result.Output
            : throw new RecoveryException($"{plan.Claim} on {Host.Name}: {result.LastLine}");
}

/// <summary>The variables <c>$path</c>, <c>$stage</c>, <c>$new</c> and <c>$marker</c> of <c>volume-places.sh</c>.</summary>
internal sealed record StagedPaths(string Volume, string Stage, string Files, string Marker);

/// <summary>A script that runs in one entry of the data directory, with the node's basic tools, and its input.</summary>
internal sealed record StagedFeed(
    string Entry,
    string Script,
    IReadOnlyList<string> Parameters,
    Func<Stream, CancellationToken, Task> WriteAsync
);
