using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Pipelines.Age;
using Dr.Recovery;
using Dr.Signing;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>
/// A store in the folder of a run, for the files that it replaces in a cluster which this machine does not back up. Those must not
/// enter the timeline of the captured cluster, and the store may be read-only here.
/// </summary>
internal sealed class RunStore(VolumeTools tools, EngineCatalog engines, RestoreSetup setup, RestorePlan plan)
{
    // It exists in this process only. The journal has the password of each snapshot, encrypted like the point.
    private readonly Lazy<SigningKey> _key = new(() => SigningKey.New(setup.Random));

    public string Root =>
        Path.GetFullPath(Path.Combine(setup.RunsFolder, $"{plan.Run}", "replaced", VolumesFacts.Source));

    /// <summary>Selects all volumes of the target.</summary>
    public VolumeOptions Options
    {
        get
        {
            var inventory = plan.Inventory.RequiredVolumes;
            return new(tools, engines)
            {
                Connection = new() { Kubeconfig = inventory.Kubeconfig, Context = inventory.Context },
                Ssh = inventory.Login!.Ssh,
                Addresses = inventory.Login.Addresses,
                Directory = inventory.Login.Directory,
                HelperImage = inventory.HelperImage,
                CopiesAllTypes = true,
            };
        }
    }

    /// <summary>For reading the target. It has no store.</summary>
    public SourceContext Context =>
        new(plan.Inventory.Cluster, [], setup.RunsFolder, setup.Clock, setup.Random, _ => null, setup.Progress)
        {
            Sources = [VolumesFacts.Source],
            Configured = [Options],
        };

    /// <summary>For a capture into this store.</summary>
    public SourceContext Open(RestoreSource.FromPoint source)
    {
        var store = new FileSystemObjectStore(
            new() { Root = Directory.CreateDirectory(Root).FullName },
            setup.Clock,
            setup.Random
        );
        var (layout, key) = (source.Reader.Layout, _key.Value);
        return Context with
        {
            Storage = new(
                store,
                layout,
                () => new(store, layout, [key.Public]),
                () => new(store, layout, []),
                key.DeriveSecret
            )
            {
                Leases = new(store, layout, new LinuxLeaseHolders(), setup.Clock),
                Clock = setup.Clock,
                Trusted = () => [key.Public],
                Sign = content => key.Sign(content),
                Recipients = [.. source.Point.Manifest.Contents.Recipients.Select(Recipient.Parse)],
            },
        };
    }
}
