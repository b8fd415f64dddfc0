using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>
/// Chooses the etcd of a sandbox: the folder in dr.yaml, the cluster's copy, or the installed one. Dr's package has the last choice.
/// </summary>
public static class SandboxPrograms
{
    /// <summary>Null if Dr was not installed from a package or an archive.</summary>
    public static string? Packaged =>
        Path.Combine(AppContext.BaseDirectory, Tool.EtcdFolder) is var folder
        && File.Exists(Path.Combine(folder, Tool.Etcd))
            ? folder
            : null;

    /// <summary>For a sandbox that starts empty, and needs only the server.</summary>
    public static string? FindServer(ProofOptions options, ServerPrograms programs) =>
        programs.Find(options.FolderOf(Tool.EtcdFolder), Tool.Etcd)
        ?? (FallbackOf(options, Packaged) is { } folder ? programs.Find(folder, Tool.Etcd) : null);

    /// <summary>For a sandbox that restores a snapshot. The image of RKE2 has etcd 3.6 without <c>etcdutl</c>, which cannot.</summary>
    /// <param name="packaged">See <see cref="Packaged"/>.</param>
    /// <returns>Null for the PATH.</returns>
    public static async Task<string?> FindFolderAsync(
        ProofOptions options,
        string? packaged,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var preferred = options.FolderOf(Tool.EtcdFolder);
        if (FallbackOf(options, packaged) is not { } fallback)
        {
            return preferred;
        }

        try
        {
            await EtcdTools.ProbeAsync(new LocalHost("this machine", clock), preferred, cancellationToken);
            return preferred;
        }
        catch (HostException)
        {
            return fallback;
        }
    }

    private static string? FallbackOf(ProofOptions options, string? packaged) =>
        options.Binaries.ContainsKey(Tool.EtcdFolder) ? null : packaged;
}
