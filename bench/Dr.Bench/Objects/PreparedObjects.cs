using Dr.Bench.Comparisons;

namespace Dr.Bench.Objects;

/// <summary>
/// etcd data directories of a cluster with many objects and of a new cluster. They are created once and kept; every run works on a copy.
/// </summary>
internal sealed class PreparedObjects(BenchSettings settings, TimeProvider clock)
{
    private const string Empty = "objects-none";

    /// <summary>Starts a server on a copy of the cluster with the given number of objects.</summary>
    public async Task<KubernetesServer> FullAsync(int count, CancellationToken cancellationToken)
    {
        var name = $"objects-{count}";
        await MakeAsync(name, server => FillAsync(server, count, cancellationToken), cancellationToken);
        return await StartAsync(name, cancellationToken);
    }

    /// <summary>Starts a server on a copy of a cluster that has only the default objects.</summary>
    public async Task<KubernetesServer> EmptyAsync(CancellationToken cancellationToken)
    {
        await MakeAsync(Empty, _ => Task.CompletedTask, cancellationToken);
        return await StartAsync(Empty, cancellationToken);
    }

    private async Task<KubernetesServer> StartAsync(string name, CancellationToken cancellationToken)
    {
        var copy = Path.Join(settings.Work, $"live-{name}");
        await BenchEnvironment.OutputAsync("rm", ["-rf", copy], cancellationToken);
        var kept = Path.Join(settings.Work, name);
        await BenchEnvironment.OutputAsync("cp", ["-a", "--reflink=auto", kept, copy], cancellationToken);
        await BenchEnvironment.OutputAsync("sync", [], cancellationToken);
        return await KubernetesServer.StartAsync(settings, copy, [], clock, cancellationToken);
    }

    private async Task MakeAsync(string name, Func<KubernetesServer, Task> fill, CancellationToken cancellationToken)
    {
        var kept = Path.Join(settings.Work, name);
        if (Directory.Exists(kept))
        {
            return;
        }

        Console.Error.WriteLine($"creating {name}");
        var started = clock.GetTimestamp();
        var building = Path.Join(settings.Work, "building");
        await BenchEnvironment.OutputAsync("rm", ["-rf", building], cancellationToken);
        // No fsync is needed: after a crash, the partial data is discarded.
        string[] fast = ["--unsafe-no-fsync"];
        await using (var server = await KubernetesServer.StartAsync(settings, building, fast, clock, cancellationToken))
        {
            await fill(server);
        }

        Directory.Move(building, kept);
        Console.Error.WriteLine($"created in {clock.GetElapsedTime(started).TotalSeconds:0.0} s");
    }

    private async Task FillAsync(KubernetesServer server, int count, CancellationToken cancellationToken)
    {
        await ObjectLoader.CreateAsync(server, ManyObjects.First(), cancellationToken);
        await ObjectLoader.AwaitTypeAsync(server, ManyObjects.CustomPath, clock, cancellationToken);
        await ObjectLoader.CreateAsync(server, ManyObjects.Rest(count), cancellationToken);
    }
}
