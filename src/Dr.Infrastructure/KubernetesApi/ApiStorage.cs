namespace Dr.Infrastructure.KubernetesApi;

/// <summary>
/// An API server that has lost its etcd still serves its version and its types, and lets every other request wait for a minute. Listing
/// all types would then delay the other sources of a backup.
/// </summary>
public static class ApiStorage
{
    private const int Attempts = 3;

    // Together with the time that the server takes for each check, this outlasts the election of a leader.
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    /// <exception cref="ClusterException">The server reports that it cannot reach etcd.</exception>
    public static async Task RequireEtcdAsync(this ApiClient client, CancellationToken cancellationToken)
    {
        for (var attempt = 1; await IsEtcdDownAsync(client, cancellationToken); attempt++)
        {
            if (attempt == Attempts)
            {
                throw new ClusterException(
                    ClusterErrorKind.Unavailable,
                    $"cannot read objects on {ClusterErrorMap.Name(client.Server)}: the API server cannot reach its etcd",
                    "start etcd, or restore its quorum; `kubectl get --raw /readyz` shows the server's checks"
                );
            }

            await Task.Delay(s_pause, client.Clock, cancellationToken);
        }
    }

    private static async Task<bool> IsEtcdDownAsync(ApiClient client, CancellationToken cancellationToken)
    {
        var request = ApiRequest.Get("check the readiness", ApiPath.Readiness) with
        {
            IsRepeatable = false,
            MayBeMissing = true,
            OutageTimeout = TimeSpan.Zero,
        };
        try
        {
            await client.AnswerAsync(request, cancellationToken);
            return false;
        }
        catch (ClusterException exception)
        {
            // The requests that follow report any other problem.
            return exception.Status?.Mentions("[-]etcd ") == true;
        }
    }
}
