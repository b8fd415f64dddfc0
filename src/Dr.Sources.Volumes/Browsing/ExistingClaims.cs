using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Capture;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>Lists the claims of a cluster. The store learns of a deletion only with the next point.</summary>
internal static class ExistingClaims
{
    // The status is often read because the cluster is down.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    /// <inheritdoc cref="IApplicationData.FindClaimsAsync"/>
    public static async Task<IReadOnlySet<string>?> FindAsync(
        SourceContext context,
        string? clusterUid,
        CancellationToken cancellationToken
    )
    {
        if (context.Configured.OfType<VolumeOptions>().FirstOrDefault() is not { } options)
        {
            return null;
        }

        using var deadline = new CancellationTokenSource(s_timeout, context.Clock);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            var connection = options.ConnectionIn(context) with { OutageTimeout = TimeSpan.Zero };
            using var api = await ApiClient.ConnectAsync(connection, context.Clock, linked.Token);
            if (clusterUid is not null && await ClusterStorage.FindUidAsync(api, linked.Token) != clusterUid)
            {
                return null;
            }

            var names = await api.ListAsync(
                ApiTypes.Claims,
                claim => $"{claim.TextAt("metadata", "namespace")}/{claim.TextAt("metadata", "name")}",
                linked.Token
            );
            return names.ToHashSet();
        }
        catch (Exception exception)
            when (exception is DrException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // The backups report a cluster that cannot be reached.
            return null;
        }
    }
}
