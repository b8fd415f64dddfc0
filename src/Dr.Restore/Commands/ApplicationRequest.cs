using System.Text.Json.Serialization;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.History.Undo;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;

namespace Dr.Restore.Commands;

/// <summary>What <c>restore</c> is to do for each application, with <c>--data-only</c> or <c>--all-namespaces</c>. Pure.</summary>
internal sealed record ApplicationRequest(
    ClusterName Cluster,
    KubectlContext Target,
    string? TargetUid,
    StateRequest State
)
{
    /// <summary>Of the cluster whose state is restored; null if no point has recorded that.</summary>
    public string? SourceUid { get; init; }

    /// <summary>Null unless only data is restored.</summary>
    public DataRequest? Data { get; init; }

    public bool WithFiles { get; init; }

    public bool AreControllersSuspended { get; init; }

    public TimeSpan Wait { get; init; }

    public IReadOnlyDictionary<string, string> StorageClasses { get; init; } = new Dictionary<string, string>();

    /// <inheritdoc cref="Rollback.Options"/>
    public IReadOnlyList<string> Repeated { get; init; } = [];

    /// <summary>The newest state needs no search for a deletion.</summary>
    [JsonIgnore]
    public StateRequest StateOrNewest => State.IsNamed ? State : new(Moment: new());

    /// <param name="space">Null for all applications.</param>
    /// <exception cref="DrException">It would set the target back to its own last backup, unasked (<see cref="ErrorCode.Usage"/>).</exception>
    public void RequireState(string? space)
    {
        if (Data is not null && !State.IsNamed && (SourceUid is null || TargetUid is null || SourceUid == TargetUid))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--data-only needs --from or --at: the newest backups are those of this cluster, and {(space is null ? "no application awaits" : $"{space} does not await")} the data of a replaced one",
                $"choose a state with `dr-restore {(space is null ? "list" : $"status -n {space}")}`"
            );
        }
    }

    public TargetedRequest For(string space, ClusterOptions cluster)
    {
        string[] selection = [$"namespace/{space}"];
        var options = new ItemRequest(selection.ToLookup(_ => RestoreParts.Objects), cluster.Sources)
        {
            Target = Target,
            Overwrite = Data is not null,
            Wait = Wait,
            StorageClasses = StorageClasses,
        };
        return new(options, StateOrNewest)
        {
            WithFiles = WithFiles,
            TargetUid = TargetUid,
            Repeated = Repeated,
            Rollback = Data is null
                ? null
                : new(space)
                {
                    Data = Data,
                    ClusterUid = TargetUid,
                    WithFiles = WithFiles,
                    AreControllersSuspended = AreControllersSuspended,
                    Options = Repeated,
                },
        };
    }

    /// <summary>The command that does it for one application, with or without its objects.</summary>
    public string CommandFor(string space, bool isDataOnly)
    {
        string?[] words =
        [
            isDataOnly ? "--data-only" : null,
            State.From is null ? null : $"--from {State.From}",
            State.Moment is null ? null
            : State.Moment.Offset is { } revision ? $"--at-revision {revision}"
            : $"--at {State.Moment}",
        ];
        return Rollback.Command(
            space,
            string.Join(' ', words.OfType<string>()),
            Repeated.Where(option => isDataOnly || option != "--suspended")
        );
    }
}
