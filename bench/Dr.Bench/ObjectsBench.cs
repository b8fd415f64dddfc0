using Dr.Bench.Comparisons;
using Dr.Bench.Objects;
using Dr.Bench.Results;

namespace Dr.Bench;

/// <summary>Runs the parts of the cluster objects benchmark.</summary>
internal static class ObjectsBench
{
    /// <returns>The path of the page.</returns>
    public static async Task<string> RunAsync(
        BenchSettings settings,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        Directory.CreateDirectory(settings.Work);
        var machine = Machine.Describe(settings.Work, clock);
        var kubeconfig = KubernetesServer.Kubeconfig(settings);
        var tools = new Dictionary<string, string> { ["KUBECTL"] = settings.Kubectl, ["KUBECONFIG_FILE"] = kubeconfig };
        var source = $"    objects:\n      kubeconfig: {kubeconfig}";
        var environment = new BenchEnvironment(settings, source, tools, clock);
        await environment.PrepareAsync(cancellationToken);
        var prepared = new PreparedObjects(settings, clock);
        var export = new ExportComparison(settings, environment);
        var dumps = new ObjectDumps(settings, environment);
        var stages = new ObjectStages(settings, dumps, clock);
        await using (var server = await prepared.FullAsync(settings.Objects, cancellationToken))
        {
            if (settings.Parts.Contains("export"))
            {
                await export.RunAsync(server, cancellationToken);
            }

            await dumps.MakeAsync(cancellationToken);
            if (settings.Parts.Contains("stages"))
            {
                await stages.RunAsync(cancellationToken);
            }
        }

        var load = new ApplyComparison(settings, environment, prepared, dumps, clock);
        if (settings.Parts.Contains("load"))
        {
            await load.RunAsync(cancellationToken);
        }

        var figures = new ObjectsFigures
        {
            Date = clock.GetUtcNow(),
            Machine = machine,
            Versions = await Versions.ReadAsync(settings, [settings.KubeApiServer, settings.Etcd], cancellationToken),
            Rounds = settings.Rounds,
            Objects = settings.Objects,
            Restored = dumps.Count,
            Exports = export.Measured,
            Loads = load.Measured,
            Steps = load.Steps,
            Stages = stages.Costs,
            ServedObjects = stages.Objects,
            LoadAtEnd = Machine.Load(),
        };
        environment.Clear();
        return ObjectsPage.Write(figures, [.. export.Contenders, .. load.Contenders], settings.Results);
    }
}
