using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Segments;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Restore.Commands;

/// <summary>The arguments that select what to restore from. Exactly one must be given.</summary>
internal sealed class OriginOptions
{
    private readonly Argument<string> _point;
    private readonly Option<string> _cluster;
    private readonly MomentOptions _moment;
    private readonly Option<string> _fromFile = new("--from-file")
    {
        Description =
            "instead of POINT: a file from `etcdctl snapshot save` or `mariadb-dump`, or a point's objects.tar; may be compressed or a pipe",
        HelpName = "FILE",
    };

    private readonly Option<bool> _fromSurvivors = new("--from-survivors")
    {
        Description =
            "instead of POINT, if etcd has lost quorum: snapshot the surviving member that has the newest data",
    };

    public OriginOptions(Command command, ProgramEnvironment environment)
    {
        command.Arguments.Add(_point = RestoreArguments.OptionalPoint(environment));
        command.Options.Add(_fromFile);
        command.Options.Add(_fromSurvivors);
        command.Options.Add(_cluster = RestoreArguments.Cluster(environment));
        _moment = new MomentOptions(command);
    }

    /// <exception cref="DrException">None or several were given (<see cref="ErrorCode.Usage"/>), or the origin is unavailable.</exception>
    public async Task<RestoreSource> ReadAsync(
        Invocation invocation,
        RestoreComposition composition,
        Inventory inventory,
        IReadOnlyList<string> only,
        CancellationToken cancellationToken
    )
    {
        var source = await OpenAsync(invocation, composition, inventory, only, cancellationToken);
        if (
            source is RestoreSource.FromPoint point
            && invocation.Value(_point) is PointSelector.Latest or PointSelector.LatestProven
        )
        {
            return point with
            {
                Request = point.Request with
                {
                    Lacking = [.. point.Request.Lacking, .. Uncaptured(invocation, point.Point, inventory)],
                },
            };
        }

        // In place, a snapshot file may come from a survivor's disk, so it is compared with the store too.
        return source is RestoreSource.FromFile file && (composition.Kind.StopsOldCluster || file.Old is not null)
            ? file with
            {
                Stored = await StoreRevisions.FindAsync(
                    invocation,
                    invocation.Value(_cluster) ?? $"{inventory.Cluster}",
                    cancellationToken
                ),
            }
            : source;
    }

    private static IEnumerable<RestoreItem> Uncaptured(
        Invocation invocation,
        RecoveryPoint point,
        Inventory inventory
    ) =>
        from source in invocation.ReadConfiguration().Cluster($"{point.Cluster}").Sources
        from name in source.FindUncaptured(point.Manifest, inventory)
        select new RestoreItem(source.Name, name).AtBest(
            ItemState.NotRestored,
            "dr.yaml has it, but the point does not"
        );

    private Task<RestoreSource> OpenAsync(
        Invocation invocation,
        RestoreComposition composition,
        Inventory inventory,
        IReadOnlyList<string> only,
        CancellationToken cancellationToken
    )
    {
        var point = invocation.Value(_point);
        var file = invocation.PathOf(_fromFile);
        var moment = ReadMoment(invocation);
        return invocation.Value(_fromSurvivors)
            ? FromSurvivorsAsync(invocation, composition, inventory, point ?? file, cancellationToken)
            : composition.SourceAsync(
                point,
                file,
                invocation.Value(_cluster),
                inventory.Cluster,
                invocation.Parts().NeededBy(inventory, only),
                moment is null
                    ? null
                    : (choice, _) =>
                        choice.ChooseAsync(
                            point!,
                            moment,
                            invocation.Parts().NeededBy(inventory, only),
                            cancellationToken
                        ),
                cancellationToken
            );
    }

    /// <summary>The healthy members, from which the replaced ones get their data.</summary>
    /// <exception cref="DrException">Another origin was named too (<see cref="ErrorCode.Usage"/>).</exception>
    public RestoreSource Replacing(Invocation invocation, IReadOnlyList<string> members)
    {
        ReadMoment(invocation);
        var other = invocation.Value(_point) ?? invocation.PathOf(_fromFile);
        return other is null && !invocation.Value(_fromSurvivors)
            ? new RestoreSource.FromMembers(members)
            : throw new DrException(
                ErrorCode.Usage,
                $"--replace and {other ?? "--from-survivors"} cannot be used together",
                "remove one of them: a replaced member gets its data from the healthy members"
            );
    }

    private RestoreMoment? ReadMoment(Invocation invocation) =>
        _moment.Read(invocation) is var moment && (moment is null || invocation.Value(_point) is not null)
            ? moment
            : throw new DrException(
                ErrorCode.Usage,
                "--at and --at-revision need a POINT",
                "write `latest`, which chooses the newest point before that moment"
            );

    private static async Task<RestoreSource> FromSurvivorsAsync(
        Invocation invocation,
        RestoreComposition composition,
        Inventory inventory,
        string? other,
        CancellationToken cancellationToken
    )
    {
        if (other is not null)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--from-survivors and {other} cannot be used together",
                "remove one of them; the plan for --from-survivors shows whether a point has newer data"
            );
        }

        if (inventory.Etcd is null)
        {
            throw new DrException(
                ErrorCode.Usage,
                "--from-survivors needs etcd members, but the inventory has none",
                "describe the members under 'etcd:' in the inventory"
            );
        }

        if (inventory.Kubeadm is not null)
        {
            throw new DrException(
                ErrorCode.Usage,
                "--from-survivors does not support kubeadm clusters",
                "restore a point instead: `dr-restore run latest --inventory FILE --in-place`"
            );
        }

        return await invocation.WithProgressAsync(async progress =>
            await new SurvivingMembers(progress, invocation.Clock).SaveAsync(
                inventory,
                composition.SurvivorsFolder,
                cancellationToken
            )
        );
    }
}
