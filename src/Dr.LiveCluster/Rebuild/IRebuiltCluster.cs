using System.Text.Json;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.NodeAccess;
using Dr.Json;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.LiveCluster.Rebuild;

/// <summary>What the steps after the start of the API servers need from a distribution.</summary>
public interface IRebuiltCluster
{
    HostSet Hosts { get; }

    TimeSpan ReadyTimeout { get; }

    /// <summary>Has sh and nc; null to probe with the programs of a node.</summary>
    string? ProbeImage { get; }

    string DnsDomain { get; }

    /// <summary>The group of a node that is joining.</summary>
    string BootstrapGroup { get; }

    NodeAdvice Advice { get; }

    /// <summary>A control plane whose API server was ready.</summary>
    IHost ControlPlane(StepContext context);

    /// <summary>Connects to that API server as the administrator.</summary>
    Task<ApiClient> ConnectAsync(StepContext context, CancellationToken cancellationToken);

    ExpectedCluster Expect(StepContext context);

    /// <summary>The nodes that joined after the point, and that the inventory does not have.</summary>
    IReadOnlyList<string> LaterNodes(StepContext context);

    /// <summary>Whether no machine of the inventory has that name.</summary>
    bool IsAbsent(string node);

    /// <summary>Whether the run concerns that node. A replacement concerns only the nodes that it replaces.</summary>
    bool Concerns(RestorePlan plan, string node);
}

/// <summary>The words of a distribution for the hints of the shared steps.</summary>
/// <param name="Section">Its key in the inventory.</param>
/// <param name="ReadLog">How to read why a node is not ready.</param>
/// <param name="Reconnect">How to make a surviving worker use the new control planes.</param>
/// <param name="Retire">How to stop the containers of a machine for good.</param>
public sealed record NodeAdvice(string Section, string ReadLog, string Reconnect, string Retire);

/// <summary>What must be ready at the end of a run.</summary>
/// <param name="NewNodes">Machines that were empty: a container there counts only if it started after <paramref name="RestartedAfter"/>.</param>
/// <param name="ChecksAllNodes">Whether nodes that the run did not set up must be ready too.</param>
public sealed record ExpectedCluster(
    IReadOnlyList<string> Nodes,
    IReadOnlyList<string> ControlPlanes,
    IReadOnlyList<string> Workloads,
    IReadOnlyList<string> NewNodes,
    DateTimeOffset RestartedAfter,
    bool ChecksAllNodes
)
{
    /// <summary>The static pods of each control plane.</summary>
    public IReadOnlyList<string> Components { get; init; } = [];

    /// <summary>Set only for <see cref="In"/>.</summary>
    public TimeSpan ReadyTimeout { get; init; }

    /// <summary>For the steps of other parts. Null unless the run has replaced the nodes of a cluster.</summary>
    public static ExpectedCluster? In(StepContext context) =>
        context
            .Ended.Values.Select(outcome => outcome.Facts?["expectedCluster"])
            .FirstOrDefault(facts => facts is not null)
            ?.Deserialize<ExpectedCluster>(DrJson.Line);
}
