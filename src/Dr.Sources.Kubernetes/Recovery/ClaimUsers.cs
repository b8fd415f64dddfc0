using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The workloads and custom resources that may run pods on claims. It keeps only their names and images.</summary>
internal sealed class ClaimUsers
{
    // By the name of a claim, or by the prefix of a StatefulSet's claims. No name ends with a hyphen, as a prefix does.
    private readonly Dictionary<(string? Namespace, string Claim), List<Workload>> _workloads = [];
    private readonly Dictionary<ObjectNeed, Resource> _resources = [];

    /// <param name="name">In the target.</param>
    public void Note(ObjectName name, JsonObject content, IReadOnlyList<OwnerReference> owners)
    {
        if (!name.Type.IsKubernetes)
        {
            var image = content.TextAt("spec", "imageName") ?? content.TextAt("spec", "image");
            _resources[ObjectNeed.For(name)] = new(name, image, CloudNativePg.IsHibernated(content));
        }

        foreach (var claim in ClaimUse.NamesAndPrefixesIn(content))
        {
            _workloads.TryAdd((name.Namespace, claim), []);
            _workloads[(name.Namespace, claim)].Add(new(ImagesIn(content), owners));
        }
    }

    public PlannedClaim AddTo(PlannedClaim planned, SelectedObject claim, Func<ObjectName, bool> isWritten) =>
        planned with
        {
            AwaitsOperator = ResourcesOf(claim.Name, claim.Owners)
                .Any(resource => !resource.IsHibernated && isWritten(resource.Name)),
        };

    public IEnumerable<string> ImagesOf(ObjectName claim, IReadOnlyList<OwnerReference> owners) =>
        WorkloadsOf(claim)
            .SelectMany(workload => workload.Images)
            .Union(ResourcesOf(claim, owners).Select(resource => resource.Image).OfType<string>());

    private IEnumerable<Workload> WorkloadsOf(ObjectName claim) =>
        ClaimUse
            .NameAndPrefixOf(claim.Name)
            .SelectMany(key => _workloads.GetValueOrDefault((claim.Namespace, key)) ?? []);

    private IEnumerable<Resource> ResourcesOf(ObjectName claim, IReadOnlyList<OwnerReference> owners) =>
        owners
            .Concat(WorkloadsOf(claim).SelectMany(workload => workload.Owners))
            .Select(owner => Find(owner, claim.Namespace) ?? Find(owner, null))
            .OfType<Resource>();

    private static List<string> ImagesIn(JsonObject content) =>
        [
            .. PodSpecs
                .In(content)
                .SelectMany(pod => pod.Spec.ListAt("containers"))
                .Select(container => container.TextAt("image"))
                .OfType<string>(),
        ];

    private Resource? Find(OwnerReference owner, string? space) =>
        _resources.GetValueOrDefault(new(owner.Group, owner.Kind, space, owner.Name));

    private sealed record Workload(List<string> Images, IReadOnlyList<OwnerReference> Owners);

    private sealed record Resource(ObjectName Name, string? Image, bool IsHibernated);
}
