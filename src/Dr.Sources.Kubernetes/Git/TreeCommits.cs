using System.Formats.Tar;
using Dr.Errors;
using Dr.Findings;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Git;

/// <summary>
/// Keeps a temporary copy of the object archive as it is written, then updates the git work trees from it and commits.
/// The point does not depend on this.
/// </summary>
/// <param name="cluster">The deployment's name.</param>
/// <param name="tar">Stores the copy.</param>
internal sealed class TreeCommits(GitFolders folders, ClusterName cluster, Stream tar, TimeProvider clock) : IDisposable
{
    // NAMESPACE/KIND in the generic tree. The deployment tree has resources, patches or apart above that.
    private const int GenericDepth = 2;
    private const int DeploymentDepth = 3;

    public Stream Tar => tar;

    /// <returns>Failures as findings. They are not thrown, because they do not affect the backup.</returns>
    public async Task<IReadOnlyList<Finding>> CommitAsync(string message, CancellationToken cancellationToken)
    {
        try
        {
            List<CommittedTree> trees = [.. Trees()];
            foreach (var tree in trees)
            {
                await tree.Git.RefuseOthersAsync(cancellationToken);
            }

            await UnpackAsync(trees, cancellationToken);
            foreach (var tree in trees)
            {
                await tree.Git.CommitAsync(tree.Paths, message, cancellationToken);
            }

            return [];
        }
        catch (Exception e) when (e is DrException or IOException or UnauthorizedAccessException)
        {
            return [Failed(e)];
        }
    }

    public void Dispose() => tar.Dispose();

    private IEnumerable<CommittedTree> Trees()
    {
        if (folders.Generic is { } generic)
        {
            yield return new CommittedTree(
                new GitWorkTree(generic, clock),
                [TreePaths.KustomizationFile, ":(glob)*/*/*.yaml"],
                $"{TreePaths.Generic}/",
                new TreeFolder(generic, GenericDepth)
            );
        }

        if (folders.Deployment is { } deployment)
        {
            yield return new CommittedTree(
                new GitWorkTree(deployment, clock),
                [$"{cluster}"],
                $"{new TreePaths(cluster).Deployment}/",
                new TreeFolder(Path.Combine(deployment, $"{cluster}"), DeploymentDepth)
            );
        }
    }

    private async Task UnpackAsync(List<CommittedTree> trees, CancellationToken cancellationToken)
    {
        tar.Position = 0;
        await using var reader = new TarReader(tar, leaveOpen: true);
        while (await reader.GetNextEntryAsync(copyData: false, cancellationToken) is { } entry)
        {
            foreach (var tree in trees.Where(tree => entry.Name.StartsWith(tree.Prefix, StringComparison.Ordinal)))
            {
                tree.Folder.Put(entry.Name[tree.Prefix.Length..], Bytes(entry));
            }
        }

        trees.ForEach(tree => tree.Folder.RemoveOthers());
    }

    private static byte[] Bytes(TarEntry entry)
    {
        var bytes = new byte[entry.Length];
        entry.DataStream?.ReadExactly(bytes);
        return bytes;
    }

    private static Finding Failed(Exception e) =>
        new(
            Severity.Warning,
            Codes.Objects.GitFailed,
            "git",
            $"the trees could not be committed: {e.Message}",
            e is DrException known ? known.Hint : "check space and permissions of the folders under objects.git"
        );

    /// <param name="Paths">The paths to commit.</param>
    /// <param name="Prefix">The prefix of the tree's files in the archive.</param>
    private sealed record CommittedTree(GitWorkTree Git, IReadOnlyList<string> Paths, string Prefix, TreeFolder Folder);
}
