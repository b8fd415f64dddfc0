using Dr.Capture;
using Dr.Infrastructure.KubernetesApi;
using Dr.Manifests;
using Dr.Modules.Checks;
using Dr.Pipelines.Age;
using Dr.Recovery;

namespace Dr.Modules.Sources;

/// <summary>A source as dr.yaml configures it for one cluster.</summary>
public interface IConfiguredSource
{
    /// <inheritdoc cref="ISourceModule.Name"/>
    string Name { get; }

    /// <summary>False if it only declares that its data is kept elsewhere.</summary>
    bool HasData => true;

    /// <summary>The file with the client certificate that Dr logs in with, or a kubeconfig; its expiry is checked.</summary>
    string? LoginFile => null;

    /// <summary>How it reaches the cluster's API server; null if it does not.</summary>
    ClusterConnectionOptions? Api => null;

    /// <summary>What it lists through the <see cref="Api"/> of another source, for <c>dr-service rbac</c>.</summary>
    IReadOnlyList<ResourceType> ListedTypes => [];

    /// <summary>How it logs in to the cluster's nodes, apart from the address; null if it does not.</summary>
    SshAccess? NodeLogin => null;

    /// <summary>The machines that it logs in to, by name.</summary>
    IEnumerable<(string Name, SshAccess Ssh)> HostLogins => [];

    /// <summary>Who may open its key material; empty if it has none.</summary>
    IReadOnlyList<Recipient> KeyRecipients => [];

    /// <summary>The names of the data that is configured and that a point with this source does not hold.</summary>
    /// <param name="inventory">If given, only the data that a restore with it asks for.</param>
    IEnumerable<string> FindUncaptured(Manifest manifest, Inventory? inventory = null) => [];

    /// <summary>Called when the capture of this source begins, so that a wrong setting fails this source only.</summary>
    ISource CreateSource(SourceContext context);

    /// <summary>Does the part of a backup that may take hours, before the point begins and without the cluster's lease.</summary>
    /// <returns>What takes the place of <see cref="CreateSource"/>; null if there is no such part.</returns>
    Task<Func<SourceContext, ISource>?> PrepareAsync(SourceContext context, CancellationToken cancellationToken) =>
        Task.FromResult<Func<SourceContext, ISource>?>(null);

    /// <summary>The names that <c>backup --accept SOURCE:NAME</c> takes. Changes nothing.</summary>
    Task<IReadOnlyList<string>> ListAcceptableAsync(SourceContext context, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Checks everything that a capture needs, and captures nothing.</summary>
    Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken);
}
