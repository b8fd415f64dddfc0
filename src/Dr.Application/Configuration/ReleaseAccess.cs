using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Yaml;
using Dr.Signing;

namespace Dr.Application.Configuration;

/// <summary>Lets a machine with a rescue kit and a kubeconfig take the backups of a rollback, as the service of a Helm release would.</summary>
public static class ReleaseAccess
{
    private const string KeyEntry = "signing.key";

    /// <summary>Adds the release's signing key and its present sources. Both stay in memory.</summary>
    /// <returns>The same configuration if it is not the kit of a release, or the cluster does not have that release.</returns>
    /// <exception cref="DrException">The API server cannot be reached.</exception>
    public static async Task<DrConfiguration> AddAsync(
        DrConfiguration configuration,
        ClusterConnectionOptions target,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        if (configuration is not { Kit: { } kit, Release: { } release })
        {
            return configuration;
        }

        using var api = await ApiClient.ConnectAsync(target, environment.Clock, cancellationToken);
        var files = await FindAsync(api, release, cancellationToken);
        var key = files?.TextOf(KeyEntry);
        var text = files?.TextOf(ConfigurationFile.Name);
        // A cluster that has another installation, or none, must not write to the timeline of this one.
        var isOwn = key is not null && text is not null && IsTrusted(key, kit, release);
        var present = DrConfiguration.Parse(
            WithLogin(isOwn ? text! : kit.ConfigurationText, target),
            kit.Origin,
            environment.Variable,
            SourceModules.Of(environment)
        );
        var cluster = present.Clusters[0];
        isOwn &= cluster.Name == configuration.Clusters[0].Name;
        return configuration with
        {
            Clusters = [configuration.Clusters[0] with { Sources = cluster.Sources }],
            Signing = new(isOwn ? SecretReference.OfText($"{release.Secret}", key!) : null, []),
        };
    }

    private static async Task<SecretFiles?> FindAsync(
        ApiClient api,
        HelmRelease release,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await SecretFiles.FindAsync(api, release.Secret, cancellationToken);
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            // A restore of objects needs no key. A step that needs it says so.
            return null;
        }
    }

    private static bool IsTrusted(string pem, RescueKit kit, HelmRelease release)
    {
        using var key = SigningKey.ParsePem(pem, $"{release.Secret}");
        return kit.ReadTrusted().Any(trusted => trusted.Id == key.Public.Id);
    }

    private static string WithLogin(string text, ClusterConnectionOptions target)
    {
        var yaml = new YamlEditor(text);
        var login = $"kubeconfig: {YamlQuoting.Text(target.Kubeconfig!)}";
        yaml.Set(
            "clusters.0.objects",
            target.Context is { } context ? $"{{{login}, context: {YamlQuoting.Text(context)}}}" : $"{{{login}}}"
        );
        if (yaml.Has("clusters.0.volumes"))
        {
            // A rollback mounts the claims that it needs by itself.
            yaml.Set("clusters.0.volumes.readerKubeconfig", "null");
        }

        return yaml.Text;
    }
}
