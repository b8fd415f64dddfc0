using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>An installation that protects the objects of one API server and, optionally, its etcd.</summary>
internal sealed class ObjectStage : IAsyncDisposable
{
    private int _exports;

    private ObjectStage(Stage stage, ApiServer server) => (Stage, Server) = (stage, server);

    public Stage Stage { get; }

    public ApiServer Server { get; }

    /// <summary>The installation reads as the cluster administrator.</summary>
    public static ObjectStage Create(ApiServer server, bool withEtcd = false)
    {
        var stage = Stage.Create(withEtcd ? server.Etcd.Endpoints : []);
        stage.Machines.HasHosts = false;
        if (withEtcd)
        {
            // why: omitting this causes a warning
            var escrow = $"{{proven: {TimeProvider.System.GetUtcNow():yyyy-MM-dd}, what: its keys, where: a test}}";
            stage.Configure(settings => settings with { Keys = [$"escrow: [{escrow}]"] });
        }

        var objects = new ObjectStage(stage, server);
        objects.Read(server.Kubeconfig);
        return objects;
    }

    /// <summary>Sets the kubeconfig for the next backup, with extra lines below <c>objects:</c>.</summary>
    public void Read(string kubeconfig, params string[] more) =>
        Stage.Configure(settings => settings with { Objects = [$"kubeconfig: {kubeconfig}", .. more] });

    /// <summary>Takes a point, starts the service with continuous protection, and waits until it stores changes.</summary>
    public async Task<RunningProgram> FollowAsync(CancellationToken cancellationToken)
    {
        Stage.Configure(settings =>
            settings with
            {
                Continuous = ["every: 1s"],
                Rest =
                    "service: {listen: \"http://127.0.0.1:0\"}\nschedule: {proof: never, prune: never, check: never, drill: never}",
            }
        );
        (await Stage.BackUpAsync(cancellationToken)).AssertExitCode(0);
        var service = RunningProgram.Start(Stage.Service("run"));
        await Waiting.UntilAsync(
            "changes are stored",
            Waiting.WaitTimeout,
            _ =>
                Task.FromResult(
                    Directory.EnumerateFiles(Stage.Store, "*.seg", SearchOption.AllDirectories).Count() > 1
                ),
            cancellationToken
        );
        return service;
    }

    /// <summary>Waits until the service has stored the changes up to now.</summary>
    public async Task AwaitStoredAsync(CancellationToken cancellationToken)
    {
        var now = TimeProvider.System.GetUtcNow();
        using var points = Stage.Points();
        await Waiting.UntilAsync(
            "the changes are stored",
            Waiting.WaitTimeout,
            async stop =>
            {
                var newest = await points.Segments.NewestAsync(await points.Segments.OutlineAsync(null, stop), stop);
                return newest.Values.Any(segment => segment.Until > now);
            },
            cancellationToken
        );
    }

    /// <summary>Runs a backup that must succeed, and returns the exported objects.</summary>
    public async Task<ObjectExport> ExportAsync(CancellationToken cancellationToken)
    {
        var backup = (await Stage.BackUpAsync(cancellationToken)).AssertExitCode(0);
        return await OpenAsync(backup, cancellationToken);
    }

    /// <summary>Unpacks the objects of a backup's point with stock tar.</summary>
    public async Task<ObjectExport> OpenAsync(ProgramResult backup, CancellationToken cancellationToken)
    {
        var folder = $"export-{++_exports}";
        var id = (string)backup.Json["id"]!;
        (await Stage.Restore("fetch", id, "--to", folder, "--json").RunAsync(cancellationToken)).AssertExitCode(0);
        var point = Path.Combine(Stage.Store, Stage.Cluster, "points", id);
        return await ObjectExport.UnpackAsync(Stage.File(folder), point, Stage.Identity, backup, cancellationToken);
    }

    public ValueTask DisposeAsync() => Stage.DisposeAsync();
}
