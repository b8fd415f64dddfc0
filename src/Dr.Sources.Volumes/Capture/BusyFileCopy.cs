using Dr.Errors;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Replaces the databases that changed during the copy of a volume, if their engine has an <see cref="IFileCopy"/>.</summary>
internal static class BusyFileCopy
{
    public static async Task<CopyResult> RunAsync(
        NodeCopies nodes,
        CopyResult result,
        CancellationToken cancellationToken
    )
    {
        var byEngine = result.Scan.Databases.Where(result.NeedsFileCopy).GroupBy(found => found.Engine).ToList();
        foreach (var busy in byEngine)
        {
            try
            {
                result = await CopyAsync(nodes, result, busy.Key.FileCopy!, [.. busy], cancellationToken);
            }
            catch (DrException exception) when (GroupCopy.IsExpected(exception))
            {
                result = WithFailures(result, busy.ToDictionary(found => found.Path, _ => exception));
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
        var snapshot = result.Fresh!;
        var node = await nodes.OnAsync(snapshot.Node);
        var editor = await nodes.EditAsync(snapshot);
        var copied = await method.RunAsync(node.Node, result.SameVolume!, busy, editor, cancellationToken);
        result = WithFailures(result, copied.Failures) with { Fresh = await editor.SaveAsync(cancellationToken) };

        // A database that the snapshot lacks is new, and is left to the next backup. If another one has vanished, it may be that one.
        if (result.Scan.Vanished.Any(found => found.Engine.FileCopy == method))
        {
            return WithFailures(result, copied.Absent.ToDictionary(path => path, _ => Moved()));
        }

        var present = result.Scan.Databases.Where(found => !copied.Absent.Contains(found.Path));
        return result with { Scan = result.Scan with { Databases = [.. present] } };
    }

    private static DrException Moved() =>
        new SourceUnavailableException(
            "it seems to have been moved during the backup, and is not in the snapshot",
            "run the backup again"
        );

    private static CopyResult WithFailures(CopyResult result, IReadOnlyDictionary<string, DrException> failures) =>
        result with
        {
            FileCopyFailures = result.FileCopyFailures.UnionBy(failures, failure => failure.Key).ToDictionary(),
        };
}
