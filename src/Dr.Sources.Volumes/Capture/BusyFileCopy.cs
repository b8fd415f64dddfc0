using Dr.Errors;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Replaces databases in the snapshot of a volume, by the <see cref="IFileCopy"/> of their engine.</summary>
internal static class BusyFileCopy
{
    public static async Task<CopyResult> RunAsync(
        NodeCopies nodes,
        CopyResult result,
        IEnumerable<FoundDatabase> databases,
        CancellationToken cancellationToken
    )
    {
        foreach (var same in databases.GroupBy(found => found.Engine).ToList())
        {
            try
            {
                result = await CopyAsync(nodes, result, same.Key.FileCopy!, [.. same], cancellationToken);
            }
            catch (DrException exception) when (GroupCopy.IsExpected(exception))
            {
                result = WithFailures(
                    result,
                    same.DistinctBy(found => found.Path).ToDictionary(found => found.Path, _ => exception)
                );
            }
        }

        return result;
    }

    private static async Task<CopyResult> CopyAsync(
        NodeCopies nodes,
        CopyResult result,
        IFileCopy method,
        List<FoundDatabase> busy,
        CancellationToken cancellationToken
    )
    {
        var node = (await nodes.OnAsync(result.Fresh!.Node)).Node;
        var editor = await nodes.EditAsync(result);
        var startedAt = node.Clock.GetUtcNow();
        var failures = await method.RunAsync(node, result.SameVolume!, busy, editor, cancellationToken);
        var copied = busy.Select(found => found.Path).Except(failures.Keys).ToDictionary(path => path, _ => startedAt);
        return WithFailures(result, failures) with
        {
            Fresh = await editor.SaveAsync(cancellationToken),
            FileCopies = result.FileCopies.Concat(copied).ToDictionary(),
        };
    }

    private static CopyResult WithFailures(CopyResult result, IReadOnlyDictionary<string, DrException> failures) =>
        result with
        {
            FileCopyFailures = result.FileCopyFailures.Concat(failures).ToDictionary(),
        };
}
