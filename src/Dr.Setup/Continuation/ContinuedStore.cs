using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Setup.Keys;

namespace Dr.Setup.Continuation;

/// <summary>What <c>init --kit</c> does with the store, wherever the service runs.</summary>
internal static class ContinuedStore
{
    /// <exception cref="DrException">The kit opens no point in any store.</exception>
    public static async Task RequirePointsAsync(
        RescueKit kit,
        DrConfiguration found,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        var trial = await KitTrial.RunAsync(kit, found, environment, cancellationToken);
        if (trial.Points == 0)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot continue with {kit.File}: it {(trial.Findings is [var first, ..] ? first.Message : $"finds no point in {found.Store.Settings.Describe(found.Store.Prefix)}")}",
                trial.HasFailed
                    ? "use the kit that belongs to these points"
                    : "mount the store, or name its new place with --store-directory or --store-s3; a bucket needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
            );
        }
    }

    // The service has no identity of the old points, so it could not do this itself.
    public static async Task<(List<string> Problems, List<string> Notes)> OpenSharedDataAsync(
        DrConfiguration configuration,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        var problems = new List<string>();
        var notes = new List<string>();
        var store = ConfiguredStore.Open(configuration.Store, environment);
        using var connections = store as IDisposable;
        foreach (var cluster in configuration.Clusters)
        {
            var storage = ConfiguredStorage.Of(
                store,
                new(configuration.Store.Prefix, cluster.Name),
                configuration,
                environment
            );
            foreach (var module in SourceModules.Of(environment).OfType<IApplicationData>())
            {
                foreach (var failure in await module.AdmitSigningKeyAsync(storage, cancellationToken))
                {
                    // Data of a key that the kit lacks is not continued, and must not prevent new backups.
                    (failure is KeyException ? notes : problems).Add(
                        $"{module.Name} of {cluster.Name}: {failure.Message}; {failure.Hint}."
                    );
                }
            }
        }

        return (problems, notes);
    }
}
