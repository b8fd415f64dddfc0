using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Objects;

namespace Dr.Catalogs;

/// <summary>
/// By what the servers of a source are known, whatever a dr.yaml calls their cluster. Services in two places know nothing of each other:
/// where both call a cluster by the same name, each takes the other's points for its own.
/// </summary>
/// <remarks>Who says no id is taken for nobody else: points of earlier releases, and a database that is not Rancher's.</remarks>
/// <param name="Source">Its name.</param>
/// <param name="Field">Has the id, under <c>sources.NAME</c> of a manifest.</param>
/// <param name="Kind">What has the id, for messages.</param>
/// <param name="Code">Of the findings that tell of another one.</param>
public sealed record SourceIdentity(string Source, string Field, string Kind, string Code)
{
    public static SourceIdentity Etcd { get; } = new("etcd", "clusterId", "etcd cluster", "etcd.other-cluster");

    public static SourceIdentity Objects { get; } =
        new("objects", "clusterUid", "Kubernetes cluster", "objects.other-cluster");

    public static SourceIdentity MySql { get; } =
        new("mysql", "installUuid", "Rancher installation", "mysql.other-installation");

    public static IReadOnlyList<SourceIdentity> All { get; } = [Etcd, Objects, MySql];

    /// <summary>Whether a finding tells that the points of a name are not all of one cluster.</summary>
    public static bool IsToldBy(Finding finding) => All.Any(identity => identity.Code == finding.Code);

    /// <summary>The id in what a source has recorded; null where there is none.</summary>
    public string? Of(JsonObject facts) => facts.TextAt(Field);

    /// <summary>The id in a point; null where there is none.</summary>
    public string? Of(RecoveryPoint point) => point.Manifest.Sources.TextAt(Source, Field);

    /// <summary>Tells, before a backup does, that the newest point of a name is of others than those that answer here.</summary>
    /// <param name="here">Their id; null where they have none.</param>
    /// <param name="newest">Null where there is none.</param>
    public IEnumerable<Finding> Compare(ClusterName cluster, string? here, RecoveryPoint? newest)
    {
        if (here is not null && newest is not null && Of(newest) is { } there && there != here)
        {
            yield return new Finding(
                Severity.Warning,
                Code,
                cluster.ToString(),
                $"the newest point, {newest.Id}, is of another {Kind} ({there}, backed up from {newest.Manifest.CreatedBy.Host}) than the one that answers here ({here})",
                $"was the cluster restored since? Then `dr-service backup {cluster}` settles it. If not, two clusters share a name: give one another"
            );
        }
    }
}
