using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The main process of a database server on a node, usually in a container.</summary>
/// <remarks>Its methods throw a <see cref="HostException"/> or a <see cref="SourceUnavailableException"/>.</remarks>
/// <param name="acceptsOtherUser">See <see cref="RunProgram.AcceptsOtherUser"/>.</param>
internal sealed class ServerProcess(NodeProgram node, NodeProcess process, bool acceptsOtherUser = false)
{
    // Variables arrive on the first line of the input. No password is an argument, and no program of the node gets the container's variables.
    private const string Prelude = "newline='\n'; IFS= read -r variables && eval \"$variables\" || exit 1\n";

    private static readonly string[] s_passedOn =
    [
        "HOME",
        "LD_LIBRARY_PATH",
        "LD_PRELOAD",
        "NSS_WRAPPER_PASSWD",
        "NSS_WRAPPER_GROUP",
    ];

    private readonly List<NodeMount> _mounts = [.. process.Mounts.Select(NodeMount.Of)];

    public string NodeName => node.Host.Name;

    public ProcessKey Key => process.Key;

    /// <summary>As it sees the path.</summary>
    public string Program => process.Program;

    /// <summary>Its working directory, which is the data directory of most servers, as it sees the path.</summary>
    public string Directory => process.Directory;

    /// <inheritdoc cref="NodeProcess.Title"/>
    public string Title => process.Title;

    public bool IsRoot => process.IsRoot;

    /// <inheritdoc cref="NodeProcess.AvailableMemory"/>
    public long AvailableMemory => process.AvailableMemory;

    /// <summary>The device of one of its directories, and the path there.</summary>
    public string LocationOf(string path) => NodeDirectories.LocationIn(_mounts, path);

    /// <summary>A session on its node.</summary>
    public NodeSession StartSession(SessionOptions? options = null) => node.Start(options ?? new());

    /// <summary>The variables of its container and its own. They hold passwords.</summary>
    public async Task<IReadOnlyDictionary<string, string>> ReadEnvironmentAsync(CancellationToken cancellationToken) =>
        (await ReadStartupAsync(cancellationToken)).Variables;

    /// <summary>Those variables, and its arguments.</summary>
    public Task<ProcessEnvironment> ReadStartupAsync(CancellationToken cancellationToken) =>
        ExplainedAsync(node.RequestAsync(new ReadEnvironment(Key), cancellationToken));

    public Task<OpenFiles> ListOpenFilesAsync(CancellationToken cancellationToken) =>
        ExplainedAsync(node.RequestAsync(new ListOpenFiles(Key), cancellationToken));

    /// <summary>The start of a regular file; nothing if it cannot be read.</summary>
    /// <param name="path">As it sees the path, and without links.</param>
    public async Task<byte[]> ReadFileAsync(string path, int count, CancellationToken cancellationToken) =>
        (await ExplainedAsync(node.RequestAsync(new ReadProcessFile(Key, path, count), cancellationToken))).Bytes;

    /// <summary>The size of the files in its data directory.</summary>
    /// <param name="skipped">Patterns of <c>fnmatch</c> for names that do not count.</param>
    public async Task<long> MeasureAsync(IReadOnlyList<string> skipped, CancellationToken cancellationToken) =>
        (await ExplainedAsync(node.RequestAsync(new MeasureDirectory(Key, skipped), cancellationToken))).Bytes;

    /// <summary>Runs a script in its data directory, in its namespaces and as its user.</summary>
    /// <param name="variables">See <see cref="Variables"/>.</param>
    public Task<HostResult> RunAsync(string script, string variables, CancellationToken cancellationToken)
    {
        var request = Enter(script) with { Input = Encoding.UTF8.GetBytes($"{variables}\n") };
        return ExplainedAsync(node.RunAsync(request, cancellationToken));
    }

    /// <summary>The request that runs such a script. The first line of its input must be <see cref="Variables"/>.</summary>
    public RunProgram Enter(string script) =>
        new(["/bin/sh", "-c", Prelude + script]) { Beside = Key, AcceptsOtherUser = acceptsOtherUser };

    /// <summary>A line that exports some variables, and those of its environment that its programs need.</summary>
    /// <param name="variables">Those without a value are left out.</param>
    public string Variables(
        IReadOnlyDictionary<string, string> environment,
        params IEnumerable<(string Name, string? Value)> variables
    )
    {
        var folder = Path.GetDirectoryName(process.Program);
        var path = $"{folder}:{folder}/../bin:{environment.GetValueOrDefault("PATH", "/usr/bin")}:/bin";
        var words = s_passedOn
            .Select(name => (Name: name, Value: environment.GetValueOrDefault(name)))
            .Append((Name: "PATH", Value: path))
            .Concat(variables)
            .Where(variable => variable.Value is not null)
            .Select(variable => $"{variable.Name}={SshCommandLine.Quote(variable.Value!)}");
        return $"export {string.Join(' ', words).Replace("\n", "'\"$newline\"'", StringComparison.Ordinal)}";
    }

    private static async Task<T> ExplainedAsync<T>(Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (NodeException exception) when (exception.Kind == FailureKind.ProcessEnded)
        {
            throw new SourceUnavailableException(
                "its server has ended",
                "run the backup again when its pod is running",
                exception
            );
        }
        catch (NodeException exception) when (exception.Kind == FailureKind.RootInContainer)
        {
            throw new SourceUnavailableException(
                "its server runs as root, and Dr runs no program of a container as root",
                "run the server as another user, or list the volume under volumes.pause in dr.yaml",
                exception
            );
        }
    }
}
