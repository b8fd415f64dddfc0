using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Workloads;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Mounts a claim that no other pod mounts, read-only, for one copy. It uses an account of its own, because that of a backup only reads.</summary>
internal sealed class ReaderPod : IAsyncDisposable
{
    private static readonly TimeSpan s_start = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_cleanup = TimeSpan.FromSeconds(10);
    private readonly ApiClient _api;
    private readonly HelperPod _pod;
    private readonly TemporaryPod _description;
    private bool _isStarted;

    private ReaderPod(ApiClient api, HelperPod pod, TemporaryPod description) =>
        (_api, _pod, _description) = (api, pod, description);

    /// <summary>Tries the pod with a dry run, and starts nothing.</summary>
    /// <returns>Null if no reader is configured, or if it is not allowed in the claim's namespace.</returns>
    /// <exception cref="DrException">The API server cannot be reached, or rejects the pod.</exception>
    public static async Task<ReaderPod?> PrepareAsync(
        VolumeOptions options,
        VolumeSurvey survey,
        WantedVolume wanted,
        CancellationToken cancellationToken
    )
    {
        if (options.Reader is null)
        {
            return null;
        }

        var volume = wanted.Volume;
        var cluster = survey.Cluster;
        var claim = cluster.Claims[volume.Name];
        var name = ObjectName.Of(ApiTypes.Claims, claim);
        var image =
            options.HelperImage
            ?? await PauseImage.FindAsync(
                cluster,
                null,
                node => survey.ConnectAsync(node, cancellationToken),
                cancellationToken
            );
        var api = await ApiClient.ConnectAsync(options.Reader, options.Tools.Clock, cancellationToken);
        var pod = new HelperPod(
            api,
            new(ApiTypes.Pods, name.Namespace, HelperPod.NameOf(ClusterStorage.ReaderPrefix, volume.Name))
        );
        var node = cluster.Nodes.GetValueOrDefault(cluster.NodeOf(volume, wanted.Earlier?.Node) ?? "");
        var description = pod.Describe(name.Name, image, node) with
        {
            IsReadOnly = true,
            Deadline = s_start + (options.CopyTimeout ?? SessionHost.DefaultTimeout),
            // A pod with a controller is not exported, so no restore creates it.
            Owner = new
            {
                ApiVersion = "v1",
                name.Type.Kind,
                name.Name,
                Uid = claim.TextAt("metadata", "uid"),
                Controller = true,
            },
        };
        try
        {
            await description.CreateAsync(api, new ApiWrite { DryRun = true }, cancellationToken);
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.AlreadyExists)
        {
            // A killed backup has left it, and it is replaced.
        }
        catch (ClusterException exception)
        {
            api.Dispose();
            return exception.Status?.Mentions("cannot create resource") == true
                ? null
                : throw new SourceUnavailableException(
                    $"its reader pod cannot be created\n{exception.Message}",
                    "check volumes.readerKubeconfig in dr.yaml, and the quotas and policies of that namespace"
                );
        }

        return new(api, pod, description);
    }

    /// <exception cref="DrException">It does not start.</exception>
    public async Task<ClusterPod> StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            _isStarted = true;
            return await _pod.StartAsync(_description, s_start, null, cancellationToken);
        }
        catch (TimeoutException exception)
        {
            throw new SourceUnavailableException(
                $"its reader pod did not start within {HumanText.Duration(s_start)}\n{exception.Message}",
                "check that the driver runs, and that the storage of the volume still exists"
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(s_cleanup, _api.Clock);
        try
        {
            await (_isStarted ? _pod.RequestRemovalAsync(limit.Token) : Task.CompletedTask);
        }
        catch (Exception exception) when (exception is ClusterException or OperationCanceledException)
        {
            // Its deadline ends it, and the next backup removes it.
        }
        finally
        {
            _api.Dispose();
        }
    }
}
