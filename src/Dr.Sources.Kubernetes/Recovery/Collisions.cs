using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Finds the addresses and routes of restored objects that other objects of a running cluster have.</summary>
internal sealed class Collisions(ApiClient client, TypeMatch types, ObjectsInventory inventory, bool isSameCluster)
{
    // Of Kubernetes, the Gateway API, OpenShift, Traefik, Istio and Contour.
    private static readonly HashSet<string> s_routes =
    [
        "Ingress",
        "HTTPRoute",
        "GRPCRoute",
        "TLSRoute",
        "TCPRoute",
        "UDPRoute",
        "Route",
        "IngressRoute",
        "IngressRouteTCP",
        "VirtualService",
        "HTTPProxy",
    ];

    // Pods of another namespace get other data through these.
    private static readonly string[] s_ownVolumes =
    [
        "name",
        "configMap",
        "secret",
        "emptyDir",
        "projected",
        "downwardAPI",
        "persistentVolumeClaim",
        "ephemeral",
        "csi",
        "image",
    ];

    public List<Finding> Findings { get; } = [];

    /// <summary>The objects that the run deletes before it writes any.</summary>
    public IReadOnlyList<ObjectName> Leaving { get; init; } = [];

    public async Task<SelectionPlan> AddAsync(
        SelectionPlan plan,
        IReadOnlyList<SelectedObject> objects,
        CancellationToken cancellationToken
    )
    {
        var services = objects
            .Where(item => item.Name.Type == ApiTypes.Services && (item.IsCopy || inventory.Kind.ExaminesTarget))
            .ToList();
        var live =
            services.Count == 0 ? [] : await client.ListAsync(ApiTypes.Services, Allocation.Of, cancellationToken);
        live = [.. live.ExceptBy(Leaving, service => service.Name)];
        plan = services.Aggregate(plan, (planned, service) => AddService(planned, service, live));
        foreach (var copy in objects.Where(item => item.IsCopy && isSameCluster))
        {
            if (
                IsRoute(copy.Name.Type)
                && types.For(copy.Captured) is { } original
                && await client.FindAsync(original, cancellationToken) is not null
            )
            {
                plan = plan with { Colliding = [.. plan.Colliding, $"{copy.Name}"] };
                Add(
                    Severity.Warning,
                    copy,
                    $"is not written: it would take the traffic of {HostsOf(copy.Content!)} from the original",
                    "create it with other host names if the clone needs it"
                );
            }
            else if (copy.Name.Type != ApiTypes.Secrets && SharedVolumeOf(copy.Content!) is { } volume)
            {
                plan = plan with { Colliding = [.. plan.Colliding, $"{copy.Name}"] };
                Add(
                    Severity.Warning,
                    copy,
                    $"is not written: its pods could change the original's files through the volume {volume}",
                    "create it with another path, or with a read-only mount, if the clone needs it"
                );
            }
        }

        return plan;
    }

    /// <summary>A volume without a claim, such as a host path or an NFS export, that a container mounts writable.</summary>
    /// <param name="ofOtherCluster">Leaves out host paths, which the nodes of two clusters do not share.</param>
    public static string? SharedVolumeOf(JsonObject content, bool ofOtherCluster = false) =>
        (
            from pod in PodSpecs.In(content)
            from volume in pod.Spec.ListAt("volumes")
            from source in volume!.AsObject()
            where
                !s_ownVolumes.Contains(source.Key)
                && !source.Value.IsTrueAt("readOnly")
                && !(ofOtherCluster && source.Key == "hostPath")
            from container in pod.Spec.ListAt("containers").Concat(pod.Spec.ListAt("initContainers"))
            from mount in container.ListAt("volumeMounts")
            where mount.TextAt("name") == volume.TextAt("name") && !mount.IsTrueAt("readOnly")
            select $"{volume.TextAt("name")} ({source.Key})"
        ).FirstOrDefault();

    public static bool IsRoute(ResourceType type) => s_routes.Contains(type.Kind);

    public static string HostsOf(JsonObject route) =>
        string.Join(
            ", ",
            route
                .ListAt("spec", "rules")
                .Select(rule => rule.At("host"))
                .Concat(route.ListAt("spec", "hostnames"))
                .Concat(route.ListAt("spec", "hosts"))
                .Append(route.At("spec", "host"))
                .Select(host => host.AsText())
                .OfType<string>()
                .Distinct()
                .DefaultIfEmpty("its hosts")
        );

    private SelectionPlan AddService(SelectionPlan plan, SelectedObject service, IReadOnlyList<Allocation> live)
    {
        var wanted = Allocation.Of(service.Content!);
        var name = $"{service.Name}";
        var isBeside = service.IsCopy && isSameCluster;
        var others = live.Where(other => other.Name != service.Name).ToList();
        if (
            wanted.ClusterIP is { } address
            && inventory.ClusterIPs.For(address) == address
            && (
                live.FirstOrDefault(own => own.Name == service.Name) is { } own
                    ? own.ClusterIP != address
                    : isBeside || !isSameCluster || others.Exists(other => other.ClusterIP == address)
            )
        )
        {
            plan = plan with { NewClusterIPs = [.. plan.NewClusterIPs, name] };
            if (!service.IsCopy)
            {
                Add(Severity.Notice, service, $"does not get its cluster IP {address} back", "");
            }
        }

        var taken = wanted
            .NodePorts.Where(port =>
                inventory.NodePorts.For(port) == port
                && (isBeside || others.Exists(other => other.NodePorts.Contains(port)))
            )
            .ToList();
        if (taken.Count > 0)
        {
            plan = plan with { NewNodePorts = [.. plan.NewNodePorts, name] };
            Add(
                isBeside ? Severity.Notice : Severity.Warning,
                service,
                $"gets new node ports, because {string.Join(", ", taken)} belongs to {(isBeside ? "the original" : "another Service")}",
                $"`kubectl -n {service.Name.Namespace} get service {service.Name.Name}` shows them"
            );
        }

        if (isBeside && ExternalAddress(service.Content!) is not null)
        {
            plan = plan with { NoExternalAddress = [.. plan.NoExternalAddress, name] };
            Add(
                Severity.Notice,
                service,
                "is written without its external addresses, which belong to the original",
                ""
            );
        }

        return plan;
    }

    private void Add(Severity severity, SelectedObject item, string message, string hint) =>
        Findings.Add(new Finding(severity, Codes.Objects.Collision, $"{item.Name}", message, hint));

    private sealed record Allocation(ObjectName Name, string? ClusterIP, IReadOnlyList<string> NodePorts)
    {
        public static Allocation Of(JsonObject service) =>
            new(
                ObjectName.Of(ApiTypes.Services, service),
                service.TextAt("spec", "clusterIP") is { Length: > 0 } address and not "None" ? address : null,
                [
                    .. service
                        .ListAt("spec", "ports")
                        .Select(port => port.At("nodePort"))
                        .Append(service.At("spec", "healthCheckNodePort"))
                        .OfType<JsonNode>()
                        .Select(port => $"{port}"),
                ]
            );
    }

    public static JsonNode? ExternalAddress(JsonObject service) =>
        service.At("spec", "loadBalancerIP")
        ?? service.At("spec", "externalIPs")
        ?? service.At("metadata", "annotations", PlannedChanges.ExternalName);
}
