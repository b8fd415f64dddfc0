using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>Two clusters with all controllers, and an installation of Dr that protects one of them.</summary>
internal sealed class TwinClusters : IAsyncDisposable
{
    private static readonly ApiServerOptions s_options = new()
    {
        Controllers = ApiServerOptions.AllControllers,
        // why: with the defaults, the lanes mostly wait for the controllers' rate limit and for the 15 s between attempts to bind a claim
        ControllerFlags = ["--kube-api-qps=500", "--kube-api-burst=1000", "--pvclaimbinder-sync-period=2s"],
    };

    private readonly CancellationTokenSource _stopping = new();
    private readonly CommandQueue _queue = new();
    private ApiServer? _protected;
    private ApiServer? _twin;
    private ObjectStage? _objects;
    private RunningProgram? _service;
    private Task _serviceOutput = Task.CompletedTask;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private Stage Stage => _objects!.Stage;

    public async Task StartAsync()
    {
        _protected = await ApiServer.StartAsync(s_options, Cancellation);
        _twin = await ApiServer.StartAsync(s_options, Cancellation);
        _objects = ObjectStage.Create(_protected, withEtcd: true);
        Stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        Stage.Environment["KUBECONFIG"] = _protected.Kubeconfig;
        Stage.Configure(settings =>
            settings with
            {
                Continuous = ["every: 1s"],
                Rest =
                    "service: {listen: \"http://127.0.0.1:0\"}\nschedule: {proof: never, prune: never, check: never, drill: never}",
            }
        );
    }

    public async Task<TwinApplication> InstallAsync(string name)
    {
        var helmHome = Stage.File($"helm-{name}");
        var application = new TwinApplication(new(_protected!, name, helmHome, _queue), new(_twin!, name, helmHome));
        await application.InstallAsync();
        return application;
    }

    /// <summary>Takes a backup, and starts continuous protection.</summary>
    public async Task ProtectAsync()
    {
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        _service = RunningProgram.Start(Stage.Service("run"));
        // why: the service would block once its log has filled the pipe
        _serviceOutput = _service.EndAsync(_stopping.Token);
        await AwaitStoredAsync();
    }

    /// <summary>Waits for a segment that has begun after now. A named state does not wait for the newest changes.</summary>
    public Task AwaitStoredAsync()
    {
        var wanted = Count() + 2;
        return Waiting.UntilAsync(
            "changes are stored",
            Waiting.WaitTimeout,
            _ => Task.FromResult(Count() >= wanted),
            Cancellation
        );

        int Count() => Directory.EnumerateFiles(Stage.Store, "*.seg", SearchOption.AllDirectories).Count();
    }

    public async Task<ProgramResult> UndoAsync(IEnumerable<string> command)
    {
        using var restore = RunningProgram.Start(Stage.Restore([.. command, "--yes", "--json"]));
        // why: a restore that hangs must fail its own mistake, and not block the lane
        return await restore.EndAsync(Cancellation).WaitAsync(Waiting.WaitTimeout, TimeProvider.System, Cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _serviceOutput.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );
        _service?.Dispose();
        _stopping.Dispose();
        _queue.Dispose();
        foreach (var part in new IAsyncDisposable?[] { _objects, _twin, _protected }.OfType<IAsyncDisposable>())
        {
            await part.DisposeAsync();
        }
    }
}
