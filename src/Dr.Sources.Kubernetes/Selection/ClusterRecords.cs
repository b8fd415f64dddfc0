using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Selection;

/// <summary>Recognizes, by its metadata alone, an object that the cluster creates for itself. Pure.</summary>
public static partial class ClusterRecords
{
    private static readonly ObjectRules s_rules = new(new ServicesWithSelector());

    /// <summary>Whether no restore writes the object.</summary>
    public static bool Have(ObjectName name, JsonObject metadata) =>
        TypeRules.IsOfRecords(name.Type)
        // Those two rules need more than metadata.
        || (
            s_rules.Why(name, metadata) is { } rule
            && rule != ObjectRules.Bootstrap
            && rule != ObjectRules.LeaderElection
        );

    /// <summary>Whether a Secret has the name of a token that a cluster before 1.24 generates for each service account.</summary>
    public static bool IsGeneratedToken(string name) => GeneratedToken().IsMatch(name);

    // A generated suffix has no vowels, so that it spells no word.
    [GeneratedRegex("-token-[bcdfghjklmnpqrstvwxz2456789]{5}$")]
    private static partial Regex GeneratedToken();
}
