using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Setup.Continuation;
using Dr.Setup.Keys;

namespace Dr.Setup.Chart;

/// <summary>
/// <c>dr-service init --kit</c> for a Helm release: lets it continue the protection of the kit. The kit's identities stay on this machine.
/// It can be repeated.
/// </summary>
/// <param name="request">Its file is the new kit.</param>
public sealed class ReleaseContinuation(
    RescueKit kit,
    InstalledRelease release,
    KitRequest request,
    ProgramEnvironment environment
)
{
    public async Task<KitReport> RunAsync(CancellationToken cancellationToken)
    {
        var configuration = await release.AwaitConfigurationAsync(cancellationToken);
        var here = request.Store is null
            ? configuration
            : RescueOptions.WithMovedStore(configuration, request.Store, environment);
        var cluster = configuration.Cluster(request.Cluster, "--name NAME");
        await ContinuedStore.RequirePointsAsync(kit, here, environment, cancellationToken);
        await RefuseOtherClusterAsync(here with { Kit = kit }, cluster, cancellationToken);
        RefuseOtherRecipient(cluster);

        var earlier = kit.ReadTrusted()
            .ExceptBy(
                new ConfiguredKeys(configuration, environment.Variable).ReadTrusted().Select(key => key.Id),
                key => key.Id
            )
            .ToList();
        var replaced = File.Exists(request.File) ? RescueKit.Read(request.File) : kit;
        new RescueKitWriter(configuration, environment) { ContinuedAt = environment.Clock.GetUtcNow() }.Write(
            request.File,
            [.. kit.ReadIdentities(), .. replaced.ReadIdentities()],
            earlier
        );
        var written = RescueKit.Read(request.File);
        here = here with { Kit = written };
        var (problems, notes) = await ContinuedStore.OpenSharedDataAsync(here, environment, cancellationToken);
        // The service must not start before its key opens the data of the volumes.
        if (problems.Count == 0)
        {
            await release.RecordKitAsync(configuration, earlier, cancellationToken);
            var failure = await release.RepeatSetupAsync(cancellationToken);
            problems.AddRange(failure is null ? [] : [$"{failure.Message}; {failure.Hint}."]);
            notes.AddRange(release.State.Notes);
        }

        var trial = await KitTrial.RunAsync(written, here, environment, cancellationToken);
        return new($"{release.Name.Secret}", request.File, trial, problems, notes)
        {
            IsServiceStarted = problems.Count == 0,
            NotRestored = await ListNotRestoredAsync(here, cluster, cancellationToken),
        };
    }

    // Its points would take the place of the real cluster's.
    private async Task RefuseOtherClusterAsync(
        DrConfiguration configuration,
        ClusterOptions cluster,
        CancellationToken cancellationToken
    )
    {
        using var points = new ConfiguredPoints(configuration, cluster, environment);
        if (
            request.Cluster is null
            && await points.Catalog.ReadRecentAsync(DateTimeOffset.MaxValue, cancellationToken)
                is [{ ClusterUid: { } uid } newest, ..]
            && uid != await KubeSystem.ReadUidAsync(release.Api, cancellationToken)
        )
        {
            throw Rediscovery.OtherCluster(release.Api, $"point {newest.Id}", $"add `--name {cluster.Name}`");
        }
    }

    private void RefuseOtherRecipient(ClusterOptions cluster)
    {
        var held = kit.ReadIdentities().Select(identity => $"{identity.Recipient}").ToList();
        if (WrittenKit.FindClosed(cluster, held).Any())
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot continue with {kit.File}: it would not open the backups of {release.Name}, which has another recipient",
                $"set the value `recipient` to {held[0]}, upgrade the release, and run this command again"
            );
        }
    }

    private async Task<List<DataToRestore>> ListNotRestoredAsync(
        DrConfiguration configuration,
        ClusterOptions cluster,
        CancellationToken cancellationToken
    )
    {
        using var points = new ConfiguredPoints(configuration, cluster, environment);
        string[] options =
        [
            $"--kit {SshCommandLine.QuoteIfNeeded(request.File)}",
            $"--kubeconfig {SshCommandLine.QuoteIfNeeded(request.Kubeconfig!)}",
        ];
        return await DataToRestore.ListAsync(
            points,
            request.Kubeconfig!,
            options,
            environment.Clock,
            cancellationToken
        );
    }
}
