using System.CommandLine;
using Dr.Infrastructure.CommandLine;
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
}
