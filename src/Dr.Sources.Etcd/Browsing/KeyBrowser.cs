using Dr.Infrastructure.FileSystem;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Sources.Etcd.Changes;

namespace Dr.Sources.Etcd.Browsing;

/// <summary>The live keys of a point's snapshot. A prefix selects as <c>etcdctl get --prefix</c> does.</summary>
internal sealed class KeyBrowser(RestoreSource.FromPoint source, string scratch) : IPartBrowser
{
    private AnonymousFile? _snapshot;

    public async Task<List<PointItem>> ListAsync(string prefix, bool withSizes, CancellationToken cancellationToken)
    {
        var items = new List<PointItem>();
        await VisitAsync(
            prefix,
            (name, value) => items.Add(new PointItem(name, value.Length, PointItem.FingerprintOf(value))),
            cancellationToken
        );
        return items;
    }

    public async Task<WrittenItem?> WriteAsync(string name, Stream output, CancellationToken cancellationToken)
    {
        WrittenItem? written = null;
        await VisitAsync(
            name,
            (found, value) =>
            {
                if (found == name)
                {
                    output.Write(value);
                    written = new WrittenItem(KeyText.IsSecret(found, value));
                }
            },
            cancellationToken
        );
        return written;
    }

    public void Dispose() => _snapshot?.Dispose();

    private async Task VisitAsync(string prefix, KeyHistory.KeyVisitor visitor, CancellationToken cancellationToken)
    {
        if (_snapshot is null)
        {
            _snapshot = AnonymousFile.Create(scratch, $"snapshot-{Environment.ProcessId}");
            await SnapshotReplay.WriteAsync(source, _snapshot.Content, scratch, cancellationToken);
        }

        KeyHistory.Visit(
            _snapshot.Path,
            long.MaxValue,
            (name, value) =>
            {
                if (name.StartsWith(prefix, StringComparison.Ordinal))
                {
                    visitor(name, value);
                }
            },
            cancellationToken
        );
    }
}
