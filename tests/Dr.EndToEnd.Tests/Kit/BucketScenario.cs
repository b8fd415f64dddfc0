using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>An installation that reaches its bucket through a proxy, in which a test injects faults.</summary>
internal sealed class BucketScenario : IAsyncDisposable
{
    private BucketScenario(Stage stage, FaultProxy proxy) => (Stage, Proxy) = (stage, proxy);

    public Stage Stage { get; }

    public FaultProxy Proxy { get; }

    public static async Task<BucketScenario> SetAsync(
        Stage stage,
        RadosGateway gateway,
        CancellationToken cancellationToken
    )
    {
        var proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        await stage.UseAsync(gateway, cancellationToken, new Uri($"http://{proxy.Address}"));
        return new BucketScenario(stage, proxy);
    }

    /// <summary>Creates one point that could be lost, and returns the size of its sealed snapshot.</summary>
    public async Task<long> BackUpOnceAsync(CancellationToken cancellationToken)
    {
        (await Stage.BackUpAsync(cancellationToken)).AssertExitCode(0);
        using var points = Stage.Points();
        return (await points.OpenAsync("latest", cancellationToken)).Manifest.Artifacts[0].StoredSize;
    }

    /// <summary>Asserts that the backup stops retrying, fails, and reports the cause and the next step.</summary>
    public async Task<ProgramResult> FailsAsync(CancellationToken cancellationToken)
    {
        var failed = await Stage.BackUpAsync(cancellationToken).WaitAsync(Waiting.WaitTimeout, cancellationToken);
        return failed.AssertError(1, "bucket-");
    }

    /// <summary>Asserts that, once the fault ends, the store has exactly its earlier points and the next backup succeeds.</summary>
    public async Task RecoversAsync(int points, CancellationToken cancellationToken)
    {
        Proxy.Clear();
        Proxy.AssertAllExercised();
        var before = await StoreProof.HoldsOnlyWholePointsAsync(Stage, cancellationToken);
        Assert.Equal(points, before.Count);
        await StoreProof.NextBackupIsUndisturbedAsync(Stage, before, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await Proxy.DisposeAsync();
        await Stage.DisposeAsync();
    }
}
