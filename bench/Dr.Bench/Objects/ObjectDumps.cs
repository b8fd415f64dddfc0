using Dr.Bench.Comparisons;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.KubernetesApi.Yaml;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Bench.Objects;

/// <summary>The input of the restores: one sealed export, and the same objects as files for kubectl and as requests.</summary>
internal sealed class ObjectDumps(BenchSettings settings, BenchEnvironment environment)
{
    private readonly List<(ObjectName Name, string Json)> _objects = [];

    public string Folder { get; } = Path.Join(settings.Work, "dumps");

    /// <summary>The plain archive.</summary>
    public string Tar { get; private set; } = "";

    public int Count => _objects.Count;

    /// <summary>Namespaces and custom types.</summary>
    public IEnumerable<ObjectToMake> First => Requests(isFirst: true);

    public IEnumerable<ObjectToMake> Rest => Requests(isFirst: false);

    /// <summary>Exports what the server holds.</summary>
    public async Task MakeAsync(CancellationToken cancellationToken)
    {
        BenchEnvironment.Empty(Folder);
        environment.Clear();
        await environment.Measured.RunAsync(environment.Backup, environment.Environment, [], cancellationToken);
        var point = Path.Join(Folder, "point");
        string[] fetch = ["fetch", "latest", "--to", point, "--config", environment.Configuration, "--quiet"];
        await BenchEnvironment.OutputAsync(settings.Restore, fetch, cancellationToken);
        Tar = Directory.EnumerateFiles(point, "objects.tar", SearchOption.AllDirectories).Single();
        await using var first = File.CreateText(Path.Join(Folder, "first.yaml"));
        await using var rest = File.CreateText(Path.Join(Folder, "rest.yaml"));
        foreach (var (_, name, content) in new ObjectArchive(Tar).ReadObjects())
        {
            var file = IsFirst(name) ? first : rest;
            await file.WriteAsync("---\n");
            ObjectYaml.Write(content, file);
            _objects.Add((name, content.ToJsonString()));
        }
    }

    private static bool IsFirst(ObjectName name) => RestoreStages.Of(name.Type) == RestoreStage.Foundations;

    // This Service already exists, and its address is in use.
    private static bool IsServers(ObjectName name) => name is { Namespace: "default", Name: "kubernetes" };

    private IEnumerable<ObjectToMake> Requests(bool isFirst) =>
        _objects
            .Where(item => IsFirst(item.Name) == isFirst && !IsServers(item.Name))
            .Select(item => new ObjectToMake(ApiPath.Of(item.Name.Type, item.Name.Namespace), item.Json));
}
