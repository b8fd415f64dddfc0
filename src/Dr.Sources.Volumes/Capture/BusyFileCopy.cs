using Dr.Errors;
using Dr.Node.Protocol;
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
        var volume = new OpenVolume(result.Mount?.Point ?? snapshot.SnapshotPath, IsMount: result.Mount is not null);
        var copied = await method.RunAsync(node.Node, volume, busy, editor, cancellationToken);
        var present = result.Scan.Databases.Where(found => !copied.Absent.Contains(found.Path));
        return WithFailures(result, copied.Failures) with
        {
            Fresh = await editor.SaveAsync(cancellationToken),
            Scan = result.Scan with { Databases = [.. present] },
        };
    }

    private static CopyResult WithFailures(CopyResult result, IReadOnlyDictionary<string, DrException> failures) =>
        result with
        {
            FileCopyFailures = result.FileCopyFailures.UnionBy(failures, failure => failure.Key).ToDictionary(),
        };
}
