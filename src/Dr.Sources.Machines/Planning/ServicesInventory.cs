using System.Text.Json.Serialization;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Machines.Planning;

/// <summary>
/// The services other than etcd: API servers, Rancher, kubelets, the load balancer. They are stopped in reverse order before anything
/// changes, and started group by group once their dependencies are restored.
/// </summary>
/// <param name="Groups">In any order.</param>
public sealed record ServicesInventory(IReadOnlyList<ServiceGroup> Groups)
{
    /// <summary>
    /// In start order: as listed, with Rancher last. Kubernetes runs without Rancher, whose database may take hours to load or run out of
    /// disk space.
    /// </summary>
    public IReadOnlyList<ServiceGroup> Groups { get; } = [.. Groups.OrderBy(group => group.Role == RoleNames.Rancher)];

    /// <summary>The same services, with the readiness settings of another inventory.</summary>
    public ServicesInventory AskedAs(ServicesInventory other) => new([.. Groups.Select(group => Asked(group, other))]);

    private static ServiceGroup Asked(ServiceGroup group, ServicesInventory other) =>
        other.Groups.FirstOrDefault(same => same.Role == group.Role) is { } asked
            ? group with
            {
                Ready = asked.Ready,
                Within = asked.Within,
            }
            : group;
}

/// <summary>Units and containers that run on every host of a role.</summary>
/// <param name="Role">See <see cref="Dr.Modules.Topology.RoleNames"/>; unique.</param>
/// <param name="Units">Of systemd, in the order in which a host starts them.</param>
public sealed record ServiceGroup(string Role, IReadOnlyList<string> Units)
{
    /// <summary>Of Docker, in the order in which a host starts them, after the units. They exist there already.</summary>
    public IReadOnlyList<string> Containers { get; init; } = [];

    [JsonIgnore]
    public ServiceNames Names => new(Units, Containers);

    /// <summary>The readiness URL, in which <c>{address}</c> is replaced by the host's address. If null, running is enough.</summary>
    public string? Ready { get; init; }

    /// <summary>How long a host may take to become ready.</summary>
    /// <value>2 minutes.</value>
    public TimeSpan Within { get; init; } = TimeSpan.FromMinutes(2);

    public Uri? ReadyOn(HostEntry host) =>
        Ready is null ? null : new Uri(Ready.Replace("{address}", InUrl(host.Address), StringComparison.Ordinal));

    // An inventory also accepts IPv6 addresses in brackets.
    private static string InUrl(string address) =>
        address.Contains(':') && !address.StartsWith('[') ? $"[{address}]" : address;
}

/// <summary>The service groups that a run started.</summary>
public sealed record ServicesObservation(IReadOnlyList<StartedGroup> Groups);

/// <param name="Hosts">The hosts of the role that are ready.</param>
public sealed record StartedGroup(string Role, IReadOnlyList<string> Hosts);
