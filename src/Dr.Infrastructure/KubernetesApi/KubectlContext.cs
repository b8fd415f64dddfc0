using Dr.Infrastructure.CommandLine;
using k8s.KubeConfigModels;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>The cluster and the namespace that kubectl would use.</summary>
public sealed record KubectlContext(string Kubeconfig, string Context, string Namespace)
{
    public const string DefaultNamespace = "default";

    /// <param name="kubeconfig">Null for the files in <c>$KUBECONFIG</c>, or <c>~/.kube/config</c>.</param>
    /// <param name="context">Null for the current one.</param>
    /// <exception cref="ClusterException">There is no such file or context.</exception>
    public static async Task<KubectlContext> FindAsync(
        string? kubeconfig,
        string? context,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        var listed =
            environment.Variable("KUBECONFIG")?.Split(':', StringSplitOptions.RemoveEmptyEntries)
            ?? [$"{environment.Variable("HOME")}/.kube/config"];
        var files = new List<(string Path, K8SConfiguration Content)>();
        foreach (var path in kubeconfig is null ? listed.Select(environment.PathOf).Where(File.Exists) : [kubeconfig])
        {
            files.Add((path, (await KubeconfigLogin.LoadAsync(path, cancellationToken)).Item1));
        }

        // As in kubectl, the first file that sets a value wins.
        context ??= files
            .Select(file => file.Content.CurrentContext)
            .FirstOrDefault(name => !string.IsNullOrEmpty(name));
        var known = (
            from file in files
            from entry in file.Content.Contexts ?? []
            select new KubectlContext(
                file.Path,
                entry.Name,
                entry.ContextDetails?.Namespace is [_, ..] space ? space : DefaultNamespace
            )
        ).ToList();
        return known.Find(candidate => candidate.Context == context)
            ?? throw new ClusterException(
                ClusterErrorKind.Configuration,
                $"cannot determine the target cluster: {kubeconfig ?? string.Join(':', listed)} "
                    + (
                        files.Count == 0 ? "does not exist"
                        : context is null ? "has no current context"
                        : $"has no context '{context}'"
                    ),
                known.Count == 0
                    ? "name an administrator's kubeconfig with --kubeconfig FILE"
                    : $"name a context with --context: {string.Join(", ", known.Select(candidate => candidate.Context))}"
            );
    }
}
