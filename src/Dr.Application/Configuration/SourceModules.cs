using Dr.Catalogs;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Sources.Etcd;
using Dr.Sources.Keys;
using Dr.Sources.Kubeadm;
using Dr.Sources.Kubernetes;
using Dr.Sources.Machines;
using Dr.Sources.MySql;
using Dr.Sources.Volumes;

namespace Dr.Application.Configuration;

/// <summary>The sources that both programs have. A new one is registered here.</summary>
public static class SourceModules
{
    /// <summary>In the order of capture. Objects come first: an etcd snapshot that is taken afterwards can prove what was listed.</summary>
    public static IReadOnlyList<ISourceModule> BuiltIn { get; } =
    [
        new KubernetesModule(),
        new EtcdModule(),
        new MySqlModule(),
        new MachinesModule(),
        new KubeadmModule(),
        new KeysModule(),
        new VolumesModule(),
    ];

    public static IReadOnlyList<ISourceModule> Of(Surroundings surroundings) =>
        (surroundings as ModuleEnvironment)?.Modules ?? BuiltIn;

    public static IReadOnlyList<ISharedObjects> SharedObjects(Surroundings surroundings) =>
        [.. Of(surroundings).Select(module => module.SharedObjects).OfType<ISharedObjects>()];

    /// <summary>The names that <c>--only</c> takes.</summary>
    public static IReadOnlyList<string> PartNames(Surroundings surroundings) =>
        [.. RestoreParts.All.Union(Of(surroundings).Select(module => module.Name))];
}
