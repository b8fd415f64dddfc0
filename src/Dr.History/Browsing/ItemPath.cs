using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.History.Browsing;

/// <summary>An item, or all items below a prefix: <c>PART[:NAME]</c>.</summary>
public sealed record ItemPath(string Part, string Name)
{
    /// <summary>This prefix within a namespace. The name of a volume already has its own.</summary>
    /// <exception cref="DrException">The part has no namespaces (<see cref="ErrorCode.Usage"/>).</exception>
    public ItemPath In(string space) =>
        (Part, Name.Split('/')) switch
        {
            (RestoreParts.Objects, [var kind]) => this with
            {
                Name = $"{(kind.Length == 0 ? ObjectNames.AnyKind : kind)}/{space}",
            },
            (RestoreParts.Objects, [var kind, var name]) when !KubectlNames.Is(ApiTypes.Namespaces, kind) => this with
            {
                Name = $"{kind}/{space}/{name}",
            },
            (RestoreParts.Objects or RestoreParts.Volumes, _) => this,
            _ => throw new DrException(
                ErrorCode.Usage,
                $"-n applies to objects and volumes, not to {Part}",
                "remove -n"
            ),
        };

    /// <summary>The error for a name that matches nothing, with the nearest names as its hint.</summary>
    /// <param name="where">For the message: <c>point ID</c>.</param>
    /// <param name="names">The names in the part.</param>
    public DrException Unknown(string where, IEnumerable<string> names)
    {
        if (
            Part == RestoreParts.Objects
            && Name.Split('/') is [var kind, .. var rest]
            && KubectlNames.Is(ApiTypes.Secrets, kind)
        )
        {
            return new DrException(
                ErrorCode.Usage,
                $"there is no {this} in {where}: Secrets are only in the etcd snapshot",
                $"`dr-restore restore {Name}` restores it; `dr-restore get POINT etcd:/registry/secrets/{string.Join('/', rest)} --show-secrets` prints its stored value"
            );
        }

        var nearest = Spelling.NearestNames(Name, names).Select(name => $"{Part}:{name}").ToList();
        return new DrException(
            ErrorCode.Usage,
            $"there is no {this} in {where}",
            (nearest.Count > 0 ? $"the nearest names are {string.Join(", ", nearest)}; " : "")
                + $"`dr-restore ls POINT {Part}` lists all"
        );
    }

    public override string ToString() => Name.Length == 0 ? Part : $"{Part}:{Name}";
}
