using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.MySql.Format;

namespace Dr.Application.Drills;

/// <summary>Which servers a point was captured from, and which it was restored onto.</summary>
internal static class DrillVersions
{
    public static IReadOnlyDictionary<string, string> Of(Manifest manifest, TrialReport seen)
    {
        var versions = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (manifest.Sources.ContainsKey(RestoreParts.Etcd))
        {
            Add("etcd, captured", EtcdSourceFacts.Of(manifest).ServerVersion);
        }

        Add("database, captured", MySqlFacts.Of(manifest)?.ServerVersion);
        Add("Kubernetes, captured", ObjectsFacts.Of(manifest)?.ServerVersion);
        Add("etcd, restored", seen.Servers.GetValueOrDefault(RestoreParts.Etcd));
        Add("database, restored", seen.Servers.GetValueOrDefault(RestoreParts.MySql));
        return versions;

        void Add(string name, string? version)
        {
            if (version is not null)
            {
                versions[name] = version;
            }
        }
    }
}
