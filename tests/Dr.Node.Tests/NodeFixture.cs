using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Testing.Servers;

namespace Dr.Node.Tests;

/// <summary>The real dr-node on this machine, with the directories <c>volume</c> and <c>outside</c>.</summary>
internal sealed class NodeFixture : IAsyncDisposable
{
    /// <summary>Selects files that are named <c>marker</c>, or begin with <c>MAGIC</c>.</summary>
    public static readonly FileSearch Search = new(["marker"], [new FileSignature(0, [.. "MAGIC"u8], BlockSize: 1)]);

    private readonly TestFolder _folder = TestFolder.Create("node");

    public static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public NodeProgram Program { get; set; } = null!;

    public static async Task<NodeFixture> StartAsync()
    {
        var fixture = new NodeFixture();
        await fixture.ShellAsync("mkdir volume outside");
        var host = new LocalHost("here", TimeProvider.System);
        fixture.Program = await NodeProgram.InstallAsync(host, fixture.PathOf("node"), Cancellation);
        return fixture;
    }

    public static async Task<(FilesListed Listing, List<FileSample> Samples)> ListAsync(NodeSession session)
    {
        var samples = new List<FileSample>();
        var request = new ListFiles([".skipped-*"], Search) { IsBaseline = true };
        var listing = await session.ListAsync(request, progress => samples.AddRange(progress.Samples), Cancellation);
        return (listing, samples);
    }

    public static async Task<FailureKind> FailureOfAsync(Task request) =>
        (await Assert.ThrowsAsync<NodeException>(() => request)).Kind;

    public string PathOf(string name) => _folder.File(name);

    /// <summary>A session with the open volume, and with a work directory.</summary>
    public async Task<NodeSession> OpenAsync(bool isMount = false)
    {
        var session = Program.Start(new SessionOptions());
        await session.RequestAsync(new CreateWorkDirectory(PathOf("node/work.")), Cancellation);
        await session.RequestAsync(new OpenVolume(PathOf("volume"), isMount), Cancellation);
        return session;
    }

    public async Task<string> ShellAsync(string script) => (await TryAsync(script)).Succeeded().Output.Trim();

    public Task UntilAsync(string script) =>
        Waiting.UntilAsync(
            script,
            TimeSpan.FromMinutes(1),
            async _ => (await TryAsync(script)).ExitCode == 0,
            Cancellation
        );

    /// <summary>Runs a script until the result is disposed.</summary>
    public IAsyncDisposable Spawn(string script) => new Spawned(Program.Host, $"cd '{_folder.Path}'; {script}");

    public async ValueTask DisposeAsync()
    {
        // .NET cannot delete a file whose name is not valid UTF-8, or whose path is too long.
        await ShellAsync(
            "for point in volume full; do ! mountpoint -q $point || umount -l $point; done; rm -rf volume"
        );
        _folder.Dispose();
    }

    private Task<ToolResult> TryAsync(string script) =>
        StockTools.RunAsync("bash", ["-ec", script], folder: _folder.Path, cancellationToken: Cancellation);

    private sealed class Spawned : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Task _running;

        public Spawned(IHost host, string script) =>
            _running = host.RunAsync(HostCommand.Shell(script) with { Timeout = Waiting.WaitTimeout }, _stop.Token);

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
