using Dr.Application.Configuration;
using Dr.Modules.Topology;
using Dr.Proofs;

namespace Dr.Application.Recovery;

/// <summary>Finds the newest revisions of etcd that a store holds. Needs no identity.</summary>
public static class StoredEtcd
{
    /// <exception cref="Dr.Errors.DrException">The store cannot be read.</exception>
    public static async Task<StoredRevisions> ReadAsync(ConfiguredPoints points, CancellationToken cancellationToken)
    {
        var revisions = new List<StoredRevision>();
        var usable = (await points.ListAsync(cancellationToken))
            .Points.Where(entry => entry.OwnState != PointState.Suspect && entry.Point.HasUsable(RestoreParts.Etcd))
            .Select(entry => entry.Point);
        // A point without a quorum may come from the survivors themselves. Points before the last one with a quorum are superseded.
        foreach (var point in usable)
        {
            revisions.Add(
                new(EtcdSourceFacts.Of(point.Manifest).Revision, point.StartedAt, point.Id, IsChanges: false)
            );
            if ((bool?)point.Manifest.Sources[RestoreParts.Etcd]?["quorum"] != false)
            {
                break;
            }
        }

        if (revisions.Count == 0)
        {
            return new StoredRevisions([], $"{points.Reader.Description} has no usable point with etcd");
        }

        var oldest = revisions[^1];
        var chains = await points.Segments.OutlineAsync(RestoreParts.Etcd, cancellationToken);
        foreach (var chain in chains.OrderByDescending(chain => chain.Id))
        {
            if (
                await points.Segments.FirstIntactAsync(chain, chain.Numbers.Reverse(), cancellationToken) is { } last
                && last.Until > oldest.Time
            )
            {
                var start = chain.Id > oldest.Point ? chain.Id : oldest.Point;
                revisions.Add(new(last.To.Offset, last.LastChange ?? last.Until, start, IsChanges: true));
            }

            if (chain.Id <= oldest.Point)
            {
                break;
            }
        }

        return new StoredRevisions(revisions);
    }
}
