using Dr.Recovery;
using Dr.Sources.Kubernetes.Capture;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

/// <summary>
/// A 1.34 cluster into which the 1.20 dataset was restored. It also has objects that use newer Kubernetes features, and an account with the
/// role that Dr prints for it.
/// </summary>
public sealed class MovedCluster : IAsyncLifetime
{
    /// <summary>A value stored in a Secret.</summary>
    public const string Secret = "cAnary!passage43";

    // why: they create claims for the pods of the newer dataset, and those claims are not to be restored
    private static readonly string[] s_controllers = ["ephemeral-volume-controller", "resourceclaim-controller"];

    public ApiServer Server { get; private set; } = null!;

    /// <summary>The report of the dataset's restore.</summary>
    public RestoreReport Report { get; private set; } = null!;

    /// <summary>The kubeconfig of the account.</summary>
    public string Exporter { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        var stop = TestContext.Current.CancellationToken;
        var options = new ApiServerOptions { Version = KubernetesVersion.V134 };
        options = options with { Controllers = [.. options.Controllers, .. s_controllers] };
        using var fixture = new ObjectsFixture();
        using var dataset = new CapturedDataset(KubernetesVersion.V120);
        File.Copy((await dataset.GetAsync()).Archive, fixture.Archive);
        Server = await ApiServer.StartAsync(options, stop);
        Report = await fixture.RunAsync(ObjectsFixture.Inventory(Server, ObjectsFixture.Everything));

        await Server.ApplyAsync(ObjectDataset.OfToday, stop);
        await Server.CreateAsync(
            [ObjectDataset.Deep("shop"), NewObject.Secret("shop", "canary", "password", Secret)],
            stop
        );
        await Waiting.UntilAsync("the pod of today has its claims", Waiting.WaitTimeout, HasClaimsAsync, stop);
        var admin = Clusters.Options(Server.Kubeconfig);
        await Server.ApplyAsync(await ExportRole.PrintAsync(admin, [], TimeProvider.System, stop), stop);
        Exporter = await Server.KubeconfigOfAccountAsync(ExportRole.Namespace, ExportRole.Name, stop);
    }

    public ValueTask DisposeAsync() => Server.DisposeAsync();

    private async Task<bool> HasClaimsAsync(CancellationToken cancellationToken)
    {
        const string Owners = "jsonpath={.items[*].metadata.ownerReferences[*].name}";
        string[] question = ["-n", "shop", "get", "persistentvolumeclaims,resourceclaims", "-o", Owners];
        return (await Server.KubectlAsync(question, cancellationToken)).Succeeded().Output == "of-today of-today";
    }
}
