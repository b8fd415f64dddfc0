using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.History.Undo;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Restore.Commands;

internal sealed class RestoreCommand : DrCommand
{
    private readonly ItemArguments _what;
    private readonly MomentOptions _moment;
    private readonly Consent _consent;
    private readonly ApplicationOptions _applications;
    private readonly Option<string> _cluster;

    private readonly Option<string> _from = new("--from")
    {
        Description = $"the state of a point: {PointSelector.Help}; default: the newest stored state of WHAT",
        HelpName = "POINT",
    };

    private readonly Option<bool> _beforeDeletion = new("--before-deletion")
    {
        Description = "the last state before WHAT, or its contents, began to be deleted",
    };

    private readonly Option<bool> _overwrite = new("--overwrite")
    {
        Description = "also replace objects, tables and files that exist",
    };

    private readonly Option<string> _as = new("--as")
    {
        Description = "restore into this namespace or schema, and leave the original alone",
        HelpName = "NAME",
    };

    private readonly Option<bool> _noFiles = new("--no-files")
    {
        Description = "restore claims without the files of their volumes",
    };

    private readonly Option<bool> _refill = new("--refill")
    {
        Description =
            "give the claims new volumes with the stored files, because their storage is lost; storageclass/NAME selects all claims of a class",
    };
    private readonly Option<string[]> _storageClasses = new("--storage-class")
    {
        Description = "give the claims of a storage class new volumes of another; can be repeated",
        HelpName = "OLD=NEW",
    };

    private readonly TargetOptions _target = new();

    private readonly DatabaseAccountOptions _account = new();
    private readonly Option<TimeSpan?> _wait = RestoreArguments.Wait();

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "print the plan, and change nothing" };

    public RestoreCommand(ProgramEnvironment environment)
        : base(environment, "restore", "Restore a namespace, objects or tables into the running cluster or database.")
    {
        _what = new ItemArguments(
            this,
            environment,
            "namespace/NAME, pvc/NAMESPACE/NAME, KIND/NAME, KIND/NAMESPACE/NAME, kind=KIND, label=KEY=VALUE, mysql:SCHEMA or mysql:SCHEMA.TABLE",
            ArgumentArity.ZeroOrMore
        );
        Options.Add(_from);
        _moment = new MomentOptions(this);
        _applications = new ApplicationOptions(this);
        Array.ForEach<Option>(
            [
                _beforeDeletion,
                _overwrite,
                _as,
                _noFiles,
                _refill,
                _storageClasses,
                _wait,
                _target.Kubeconfig,
                _target.Context,
                _account.User,
                _account.Password,
                _dryRun,
            ],
            Options.Add
        );
        _consent = new Consent(this);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
        _from.CompleteFromConfiguration(environment, ConfiguredWords.Points);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new(
                "dr-restore restore namespace/shop --before-deletion",
                "restore a deleted namespace with its Secrets and files"
            ),
            new(
                "dr-restore restore deploy/web -n shop --at 10m --overwrite",
                "put a Deployment back as it was ten minutes ago"
            ),
            new("dr-restore restore namespace/shop --as shop-clone", "restore a clone beside the original"),
            new("dr-restore restore --all-namespaces --data-only", "give the applications of a new cluster their data"),
            new("dr-restore restore storageclass/longhorn --refill", "replace the lost volumes of a storage class"),
            new("dr-restore restore mysql:cattle.host --at 14:32", "restore a dropped table"),
        ];

    /// <summary>The point that the command line names, or that its state is based on.</summary>
    public string PointOf(Invocation invocation) => invocation.Value(_from) ?? PointSelector.Latest;

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var items = await _what.ReadAsync(invocation, ItemArguments.ToRestore, cancellationToken);
        var state = new StateRequest(
            invocation.Value(_from),
            _moment.Read(invocation),
            invocation.Value(_beforeDeletion)
        );
        RefuseConflicts(invocation, state);
        if (!invocation.Value(_dryRun))
        {
            _consent.EnsurePossible(invocation);
        }

        var cluster = invocation.ReadConfiguration().Cluster(invocation.Value(_cluster));
        var planner = new ItemPlanner(invocation, cluster);
        if (_applications.AreUsed(invocation))
        {
            return await RestoreApplicationsAsync(
                invocation,
                cluster,
                state,
                _applications.ReadNamespace(invocation, items),
                cancellationToken
            );
        }

        var options = await ReadRequestAsync(invocation, cluster, items, cancellationToken);
        var request = new TargetedRequest(options, state)
        {
            WithFiles = !invocation.Value(_noFiles),
            TargetUid = options.Target is null
                ? null
                : await TargetOptions.ReadUidAsync(options.Target, invocation.Clock, cancellationToken),
            Repeated = [.. _target.Repeat(invocation, _cluster)],
        };

        // An application that the new cluster has had is restored as it was there.
        var spaces = request.Items.Select(ApplicationOptions.NamespaceOf).ToList();
        var origin = spaces.Contains(null)
            ? null
            : await planner.ChooseClusterAsync(
                state,
                request.TargetUid,
                awaited => !awaited.HasLaterBackup && spaces.Contains(awaited.Name),
                cancellationToken
            );
        return await RestoreAsync(invocation, planner, request, origin, cancellationToken);
    }

    private async Task<ErrorCode?> RestoreAsync(
        Invocation invocation,
        ItemPlanner planner,
        TargetedRequest request,
        string? origin,
        CancellationToken cancellationToken
    )
    {
        using var composition = new RestoreComposition(invocation) { Kind = RestoreKind.Items, ClusterUid = origin };
        var (plan, source) = await planner.PlanAsync(composition, request, cancellationToken);
        return invocation.Value(_dryRun)
            ? composition.Show(plan)
            : await composition.ConfirmAndRunAsync(plan, source, _consent, cancellationToken);
    }

    /// <param name="space">Null for all applications.</param>
    private async Task<ErrorCode?> RestoreApplicationsAsync(
        Invocation invocation,
        ClusterOptions cluster,
        StateRequest state,
        string? space,
        CancellationToken cancellationToken
    )
    {
        var planner = new ItemPlanner(invocation, cluster);
        var target = await _target.FindAsync(invocation, cancellationToken);
        var uid = await TargetOptions.ReadUidAsync(target, invocation.Clock, cancellationToken);
        var request = new ApplicationRequest(cluster.Name, target, uid, state)
        {
            Data = _applications.ReadData(invocation, invocation.Value(_overwrite)),
            WithFiles = !invocation.Value(_noFiles),
            AreControllersSuspended = invocation.Value(_applications.Suspended),
            Wait = invocation.Value(_wait) ?? RestoreArguments.DefaultWait,
            StorageClasses = TargetedRequest.ParseStorageClasses(invocation.Value(_storageClasses) ?? []),
            Repeated = [.. _target.Repeat(invocation, _cluster, _noFiles, _applications.Suspended)],
            SourceUid = await planner.ChooseClusterAsync(
                state,
                uid,
                space is null ? null : awaited => awaited.Name == space,
                cancellationToken
            ),
        };
        request.RequireState(space);
        return space is not null
            ? await RestoreAsync(invocation, planner, request.For(space, cluster), request.SourceUid, cancellationToken)
            : await new BatchRestore(invocation, RestoreComposition.RunsFolderOf(invocation)).StartAsync(
                request,
                invocation.Value(_dryRun) ? null : _consent,
                cancellationToken
            );
    }

    private void RefuseConflicts(Invocation invocation, StateRequest state)
    {
        _applications.RefuseConflicts(
            invocation,
            [_beforeDeletion, _as, _refill, _account.User],
            [_storageClasses],
            [_overwrite]
        );
        if (!_what.IsGiven(invocation) && !_applications.AreUsed(invocation))
        {
            throw new DrException(
                ErrorCode.Usage,
                "`restore` needs WHAT, or --all-namespaces",
                "write for example `dr-restore restore namespace/shop`"
            );
        }

        if (state is { BeforeDeletion: true, IsNamed: true })
        {
            throw new DrException(
                ErrorCode.Usage,
                "--before-deletion cannot be used with --from, --at or --at-revision",
                "remove one of them"
            );
        }

        if (invocation.Value(_refill) && invocation.Value(_noFiles))
        {
            throw new DrException(ErrorCode.Usage, "--refill cannot be used with --no-files", "remove one of them");
        }

        _account.RefuseConflicts(invocation);
    }

    private async Task<ItemRequest> ReadRequestAsync(
        Invocation invocation,
        ClusterOptions cluster,
        IReadOnlyList<ItemPath> items,
        CancellationToken cancellationToken
    )
    {
        var target = items.Any(item => item.Part == RestoreParts.Objects)
            ? await _target.FindAsync(invocation, cancellationToken)
            : null;
        if (target is not null)
        {
            var points = Points.Of(invocation, $"{cluster.Name}");
            var history = await Points.HistoryOfAsync(invocation, points, cancellationToken);
            items = [.. items.Select(item => _what.Complete(invocation, item, target.Namespace, history.Types))];
            items = invocation.Value(_refill)
                ? await ClassClaims.ExpandAsync(items, target, invocation.Clock, cancellationToken)
                : items;
        }

        return new ItemRequest(items.ToLookup(item => item.Part, item => item.Name), cluster.Sources)
        {
            Target = target,
            As = invocation.Value(_as),
            Overwrite = invocation.Value(_overwrite),
            Refill = invocation.Value(_refill),
            Wait = invocation.Value(_wait) ?? RestoreArguments.DefaultWait,
            StorageClasses = TargetedRequest.ParseStorageClasses(invocation.Value(_storageClasses) ?? []),
            DatabaseAccount = _account.Read(invocation),
        };
    }
}
