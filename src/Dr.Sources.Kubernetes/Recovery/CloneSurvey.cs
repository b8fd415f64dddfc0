using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Clones;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Secrets;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Decides which workloads of a clone stay stopped, because they could change data outside it. Changes nothing.</summary>
internal sealed class CloneSurvey(ApiClient client, ObjectsInventory inventory, SelectedObjects selected)
{
    private readonly NamespaceMapping _mapping = new(inventory.NamespaceMapping, inventory.Clones);

    public List<Finding> Findings { get; } = [];

    /// <summary>The value of <see cref="ObjectsInventory.Clones"/>.</summary>
    public static async Task<List<ClonedNamespace>> ListClonesAsync(
        ApiClient client,
        IReadOnlyDictionary<string, string> names,
        SelectedObjects selected,
        bool isBeside,
        CancellationToken cancellationToken
    )
    {
        var live = await ListServicesAsync(client, cancellationToken);
        var services = selected
            .All.Select(item => item.Captured)
            .Where(name => name.Type == ApiTypes.Services)
            .Concat(selected.OperatorServices)
            .Union(live.Select(service => service.Name))
            .ToLookup(name => name.Namespace, name => name.Name);
        return
        [
            .. names
                .Where(pair => pair.Key != pair.Value)
                .Select(pair => new ClonedNamespace(pair.Key, pair.Value, [.. services[pair.Key]])
                {
                    IsBeside = isBeside,
                    Addresses =
                    [
                        .. live.Where(service => service.Name.Namespace == pair.Key)
                            .SelectMany(service => service.Addresses)
                            .Except(["None", ""]),
                    ],
                }),
        ];
    }

    public async Task<SelectionPlan> AddAsync(SelectionPlan plan, CancellationToken cancellationToken)
    {
        var links = new CloneLinks(inventory.Clones!, await FindOtherServicesAsync(cancellationToken));
        var copies = selected.All.FindAll(item => item.IsCopy && !plan.Colliding.Contains($"{item.Name}"));
        var alias = copies
            .Where(item => item.Name.Type is { IsKubernetes: true, Kind: "Service" or "Endpoints" or "EndpointSlice" })
            .Select(item => links.InspectAlias(item.Name, Redirected(item)))
            .FirstOrDefault(danger => danger is not null);

        var stops = new CloneStops(copies, client.Capabilities.Version);

        // An operator acts on a custom resource, so that counts as a workload.
        foreach (
            var item in copies.Where(item =>
                plan.Writes(item.Name, inventory) && (HasPods(item) || !item.Name.Type.IsKubernetes)
            )
        )
        {
            var danger = await FindDangerAsync(links, item, cancellationToken) ?? (HasPods(item) ? alias : null);
            // Another cluster can reach the archive too.
            if (new WalArchiving(FindStored).Inspect(item.Name, item.Content!) is { } archive)
            {
                stops.Stop(item, archive);
            }
            else if (danger is not null && inventory.Clones![0].IsBeside)
            {
                stops.Stop(item, danger);
            }
            else if (await FindUncheckedClaimAsync(item, cancellationToken) is { } claim)
            {
                stops.Stop(item, $"this run does not check whether the files of {claim} lead outside the clone");
            }
        }

        Findings.AddRange(
            links
                .Outside.GroupBy(address => address.Value, address => address.Key)
                .Select(addresses => Outside(addresses.Key, addresses))
        );
        Findings.AddRange([.. stops.Stopped.Values, .. stops.Omitted.Values]);
        return plan with { Stopped = [.. stops.Stopped.Keys], Colliding = [.. plan.Colliding, .. stops.Omitted.Keys] };
    }

    private static bool HasPods(SelectedObject item) => PodSpecs.In(item.Content!).Any();

    private static Finding Outside(ObjectName holder, IEnumerable<string> addresses) =>
        new(
            Severity.Notice,
            Codes.Objects.Collision,
            $"{holder}",
            $"has addresses outside the cluster, which the clone shares with the original: {string.Join(", ", addresses)}",
            "change those through which the clone could write or send mail"
        );

    private static async Task<IReadOnlyList<(ObjectName Name, List<string> Addresses)>> ListServicesAsync(
        ApiClient client,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.ListAsync(
                ApiTypes.Services,
                service => (ObjectName.Of(ApiTypes.Services, service), AddressesOf(service)),
                cancellationToken
            );
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            // Their addresses are then listed like those outside the cluster.
            return [];
        }
    }

    private static List<string> AddressesOf(JsonObject service) =>
        [
            .. service
                .ListAt("status", "loadBalancer", "ingress")
                .Select(entry => entry.At("ip") ?? entry.At("hostname"))
                .Concat(service.ListAt("spec", "externalIPs"))
                .Append(service.At("spec", "clusterIP"))
                .Select(address => address.AsText())
                .OfType<string>(),
        ];

    private static IEnumerable<string> VariablesFrom(ObjectName holder, JsonObject workload) =>
        from pod in PodSpecs.In(workload)
        from container in pod.Spec.ListAt("containers").Concat(pod.Spec.ListAt("initContainers"))
        from variable in container.ListAt("env")
        where
            variable.TextAt("valueFrom", holder.Type == ApiTypes.Secrets ? "secretKeyRef" : "configMapKeyRef", "name")
            == holder.Name
        select variable.TextAt("name")!;

    // An earlier run may have left the workload stopped for what it found in those files.
    private async Task<ObjectName?> FindUncheckedClaimAsync(
        SelectedObject workload,
        CancellationToken cancellationToken
    )
    {
        var claims = ClaimUse
            .NamesIn(workload.Content!)
            .Select(claim => workload.Name with { Type = ApiTypes.Claims, Name = claim })
            .Where(claim => inventory.Volumes != VolumeMode.Fill || !selected.All.Exists(item => item.Name == claim));
        foreach (var claim in claims)
        {
            if (await client.FindAsync(claim, cancellationToken) is { } existing && !HeldClaims.IsHeld(existing))
            {
                var live = await client.FindAsync(workload.Name, cancellationToken);
                return (long?)live.At("status", "replicas") > 0 ? null : claim;
            }
        }

        return null;
    }

    private JsonObject? FindStored(ObjectName name) =>
        selected.All.Concat(selected.OtherSecrets).FirstOrDefault(item => item.Name == name)?.Content;

    private async Task<Dictionary<string, ObjectName>> FindOtherServicesAsync(CancellationToken cancellationToken)
    {
        var entries =
            from service in await ListServicesAsync(client, cancellationToken)
            where inventory.Clones!.All(clone => clone.Name != service.Name.Namespace)
            from address in service.Addresses.Append($"{service.Name.Name}.{service.Name.Namespace}")
            select (address, service.Name);
        return entries.DistinctBy(entry => entry.address).ToDictionary();
    }

    private JsonObject Redirected(SelectedObject item)
    {
        var content = item.Content!.DeepClone().AsObject();
        _mapping.Apply(item.Captured, content);
        return content;
    }

    private async Task<string?> FindDangerAsync(
        CloneLinks links,
        SelectedObject workload,
        CancellationToken cancellationToken
    )
    {
        var content = Redirected(workload);
        var maps = ObjectNeeds
            .Of(workload.Name, content)
            .Where(need => need.Kind == ApiTypes.ConfigMaps.Kind)
            .Select(need => workload.Name with { Type = ApiTypes.ConfigMaps, Name = need.Name });
        var secrets = SecretReferences
            .In(workload.Name, content)
            .Where(reference => !reference.Path.Contains("imagePullSecrets", StringComparison.Ordinal))
            .Select(reference => workload.Name with { Type = ApiTypes.Secrets, Name = reference.Name });
        var danger = links.Inspect(workload.Name, content);
        foreach (var name in maps.Union(secrets))
        {
            var found = await InspectAsync(links, name, VariablesFrom(name, content), cancellationToken);
            danger ??= found;
        }

        return danger;
    }

    /// <param name="name">Of a ConfigMap or a Secret of the clone.</param>
    private async Task<string?> InspectAsync(
        CloneLinks links,
        ObjectName name,
        IEnumerable<string> variables,
        CancellationToken cancellationToken
    )
    {
        var stored = selected.All.Find(item => item.Name == name);
        try
        {
            if (
                (stored is null || inventory.Existing == ExistingMode.Keep)
                && await client.FindAsync(name, cancellationToken) is { } existing
            )
            {
                return links.Inspect(name, existing, variables);
            }
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.Forbidden)
        {
            return $"this account may not read {name}";
        }

        if ((stored ?? selected.OtherSecrets.Find(item => item.Name == name)) is not { } item)
        {
            return null;
        }

        // An ExternalSecret and the like copy their values from somewhere else.
        var content = Redirected(item);
        var source = item.Owners.FirstOrDefault(owner => owner.Kind.Contains("Secret", StringComparison.Ordinal));
        return source is not null && !JsonNode.DeepEquals(content["data"], item.Content!["data"])
            ? $"the {source.Kind} {source.Name} would write the address of the original into {name} again"
            : links.Inspect(name, content, variables);
    }
}
