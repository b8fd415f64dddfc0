using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Decides which objects belong to the application of a rollback. Pure.</summary>
internal sealed class ApplicationScope(Rollback request)
{
    private readonly string _release = $"{request.Namespace}/{request.Release}";

    /// <param name="objects">Of one state: those of the namespace, and those that its releases have elsewhere.</param>
    public List<ServedObject> Members(IReadOnlyList<ServedObject> objects)
    {
        if (request.IsOfNamespace)
        {
            return [.. objects];
        }

        var members = objects.Where(IsNamed).ToList();
        var others = objects.Except(members).ToList();
        if (request.Claim is { } claim)
        {
            // An operator owns the claims of its database, and has no template for them.
            var owners = members.SelectMany(member => member.Owners).Select(owner => owner.Uid).ToList();
            members.AddRange(others.Where(item => owners.Contains(item.Uid) || Uses(item, claim)));
            others = [.. others.Except(members)];
        }
        else
        {
            others.RemoveAll(item => HelmRecord.ReleaseOf(item.Content) is not null);
        }

        while (DependentsOf(members, others) is [_, ..] dependents)
        {
            members.AddRange(dependents);
            others = [.. others.Except(dependents)];
        }

        return members;
    }

    /// <summary>Whether it is the claim of the request, or an object of its release.</summary>
    public bool IsNamed(ServedObject item) =>
        request.Claim is null
            ? IsOfRelease(item)
            : item.Name.Type == ApiTypes.Claims
                && (item.Name.Namespace, item.Name.Name) == (request.Namespace, request.Claim);

    private bool Uses(ServedObject item, string claim) =>
        item.Name.Namespace == request.Namespace && ClaimUse.Mounts(item.Content, claim);

    /// <summary>Whether Helm has written it for the release. A hook does not have Helm's annotations.</summary>
    private bool IsOfRelease(ServedObject item) =>
        (HelmRecord.Of(item.Content)?.Release ?? HelmRecord.ReleaseOf(item.Content)) == _release
        || (
            item.Content.Annotation("helm.sh/hook") is not null
            && item.Name.Namespace == request.Namespace
            && (item.Content.Label("app.kubernetes.io/instance") ?? item.Content.Label("release")) == request.Release
        );

    private static List<ServedObject> DependentsOf(List<ServedObject> members, List<ServedObject> others)
    {
        var uids = members.Select(member => member.Uid).ToHashSet();
        var claims = members
            .SelectMany(member =>
                ClaimUse.NamesAndPrefixesIn(member.Content).Select(claim => (member.Name.Namespace, claim))
            )
            .ToHashSet();
        return others.FindAll(other => other.Owners.Any(owner => uids.Contains(owner.Uid)) || IsUsed(other.Name));

        bool IsUsed(ObjectName name) =>
            name.Type == ApiTypes.Claims
            && ClaimUse.NameAndPrefixOf(name.Name).Any(claim => claims.Contains((name.Namespace, claim)));
    }
}
