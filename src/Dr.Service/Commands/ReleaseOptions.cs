using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Setup.Chart;

namespace Dr.Service.Commands;

/// <summary>The options that name a release of the Helm chart, or its DaemonSet.</summary>
internal static class ReleaseOptions
{
    public const string HelpName = "NAMESPACE/NAME";

    public static Option<string> Release(string description) =>
        new("--release") { Description = description, HelpName = HelpName };

    /// <returns>Null if the option is not given.</returns>
    public static T? Read<T>(Invocation invocation, Option<string> option, Func<string, T> parse)
        where T : class
    {
        try
        {
            return invocation.Value(option) is { } text ? parse(text) : null;
        }
        catch (FormatException exception)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{option.Name}: {exception.Message}",
                "`helm list -A` shows the releases",
                exception
            );
        }
    }

    /// <param name="kubeconfig">Null as for kubectl.</param>
    public static async Task<InstalledRelease> OpenAsync(
        Invocation invocation,
        HelmRelease name,
        string? kubeconfig,
        CancellationToken cancellationToken
    )
    {
        var target = await KubectlContext.FindAsync(kubeconfig, null, invocation.ProgramEnvironment, cancellationToken);
        invocation.Note($"cluster: the context {target.Context} of {target.Kubeconfig}");
        return await InstalledRelease.OpenAsync(name, target, invocation, cancellationToken);
    }
}
