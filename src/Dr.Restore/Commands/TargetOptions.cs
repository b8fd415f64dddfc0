using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Restore.Commands;

/// <summary>kubectl's options that choose a running cluster.</summary>
internal sealed class TargetOptions
{
    public Option<string> Kubeconfig { get; } =
        new("--kubeconfig")
        {
            Description = "the target cluster's kubeconfig; default: as for kubectl",
            HelpName = "FILE",
        };

    public Option<string> Context { get; } =
        new("--context") { Description = "the context in it; default: the current one", HelpName = "NAME" };

    /// <summary>Says on stderr which it is.</summary>
    public async Task<KubectlContext> FindAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var target = await KubectlContext.FindAsync(
            invocation.PathOf(Kubeconfig),
            invocation.Value(Context),
            invocation.ProgramEnvironment,
            cancellationToken
        );
        invocation.Note($"target: the context {target.Context} of {target.Kubeconfig}");
        return target;
    }

    /// <returns>Null if the account may not read it.</returns>
    public static async Task<string?> ReadUidAsync(
        KubectlContext target,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        using var api = await ApiClient.ConnectAsync(
            new() { Kubeconfig = target.Kubeconfig, Context = target.Context },
            clock,
            cancellationToken
        );
        try
        {
            return await KubeSystem.ReadUidAsync(api, cancellationToken);
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return null;
        }
    }

    /// <inheritdoc cref="Modules.Restores.Rollback.Options"/>
    /// <param name="flags">Each is repeated if it is given.</param>
    public IEnumerable<string> Repeat(Invocation invocation, Option<string> cluster, params Option<bool>[] flags)
    {
        (string Name, string? Value)[] named =
        [
            (cluster.Name, invocation.Value(cluster)),
            (Kubeconfig.Name, invocation.PathOf(Kubeconfig)),
            (Context.Name, invocation.Value(Context)),
        ];
        return
        [
            .. RescueOptions.Repeat(invocation),
            .. named
                .Where(option => option.Value is not null)
                .Select(option => $"{option.Name} {SshCommandLine.QuoteIfNeeded(option.Value!)}"),
            .. flags.Where(invocation.Value).Select(option => option.Name),
        ];
    }
}
