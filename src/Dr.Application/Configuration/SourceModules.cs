using Dr.Catalogs;
using Dr.Distributions;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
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
        new DistributionModule(),
        new KeysModule(),
        new VolumesModule(),
    ];

    public static PartCatalog BuiltInParts { get; } = new(BuiltIn);

    public static IReadOnlyList<ISourceModule> Of(ProgramEnvironment environment) =>
        environment.Overrides.OfType<ISourceModule>().ToList() is [_, ..] modules ? modules : BuiltIn;

    public static IReadOnlyList<ISharedObjects> SharedObjects(ProgramEnvironment environment) =>
        [.. Of(environment).OfType<IApplicationData>().Select(data => data.SharedObjects)];

    public static PartCatalog PartsOf(ProgramEnvironment environment) => new(Of(environment));

    /// <summary>The names of the modules whose data is in points.</summary>
    public static IReadOnlyList<string> SourceNames(ProgramEnvironment environment) =>
        [.. Of(environment).Select(module => module.Name).Where(name => PartsOf(environment)[name].IsStored)];
}
