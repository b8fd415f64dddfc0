using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;

namespace Dr.Application.Configuration;

/// <summary>An installation of the Helm chart whose Job writes dr.yaml. The names are those of deploy/helm.</summary>
public sealed record HelmRelease(string Namespace, string Name)
{
    /// <summary>The key of dr.yaml that names it.</summary>
    public const string Key = "helmRelease";

    /// <summary>It has the keys and dr.yaml. Helm does not own it, so that no upgrade or uninstallation changes it.</summary>
    public ObjectName Secret => new(ApiTypes.Secrets, Namespace, $"{Name}-keys");

    public NodeDaemonSet DaemonSet => new(Namespace, $"{Name}-node-access");

    public string Service => $"{Name}-service";

    /// <summary>The CronJob that repeats the setup, and the label of all its pods.</summary>
    public string Setup => $"{Name}-setup";

    /// <summary>The words that run a command in the pod of the service.</summary>
    public string Exec => $"kubectl -n {Namespace} exec deploy/{Service} --";

    /// <exception cref="FormatException">It is not <c>NAMESPACE/NAME</c>.</exception>
    public static HelmRelease Parse(string text)
    {
        var (space, name) = NamespacedName.Parse(text, "dr-system/dr");
        return new(space, name);
    }

    /// <summary>Where the pod of the service finds an entry of <see cref="Secret"/>.</summary>
    public static string PathOf(DrConfiguration configuration, string entry) =>
        Path.Combine(Path.GetDirectoryName(configuration.File)!, "keys", entry);

    public override string ToString() => $"{Namespace}/{Name}";
}
