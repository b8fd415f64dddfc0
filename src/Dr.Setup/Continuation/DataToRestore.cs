using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Segments;

namespace Dr.Setup.Continuation;

/// <summary>An application whose data a new cluster has not got yet.</summary>
/// <param name="Command">It restores that data.</param>
public sealed record DataToRestore(string Name, long Bytes, string Command)
{
    /// <param name="options">For each command, quoted for a shell.</param>
    /// <returns>Smallest first. Empty for a cluster that was rebuilt from its etcd.</returns>
    internal static async Task<List<DataToRestore>> ListAsync(
        ConfiguredPoints points,
        string kubeconfig,
        IReadOnlyList<string> options,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var target = await TargetApplications.ReadAsync(new() { Kubeconfig = kubeconfig }, clock, cancellationToken);
        var listing = await points.ListAsync(cancellationToken);
        var replaced = listing
            .Replaced.Where(life => life.IsAwaited)
            .Select(life => life.Uid)
            .Append(listing.Points.FirstOrDefault()?.Point.ClusterUid);
        var last = replaced
            .Except([null, target.Uid])
            .Select(uid =>
                listing
                    .Points.FirstOrDefault(entry => entry.Point.ClusterUid == uid && entry.Point.HasSharedData)
                    ?.Point
            )
            .OfType<RecoveryPoint>()
            .ToList();
        return
        [
            .. from point in last
            from space in StoredNamespace.WithData(point.Manifest)
            where target.RestoredOf(space, point.ClusterUid).Count < space.Claims.Count
            let scope = target.IsInstalled(space) ? "--data-only" : ""
            let state = last.Count > 1 ? $"--from {point.Id} --at {RestoreMoment.Now}" : ""
            select new DataToRestore(
                space.Name,
                space.Bytes,
                Rollback.Command(space.Name, $"{scope} {state}".Trim(), options)
            ),
        ];
    }
}
