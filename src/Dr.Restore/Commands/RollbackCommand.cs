using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Undo;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Naming;

namespace Dr.Restore.Commands;

internal sealed class RollbackCommand : DrCommand
{
    private readonly Argument<string> _what = new("APPLICATION")
    {
        Description =
            "namespace/NAME, release/[NAMESPACE/]NAME for a Helm release, or pvc/[NAMESPACE/]NAME for a claim and its workload",
        HelpName = "APPLICATION",
    };
    private readonly Option<string> _namespace = new("--namespace", "-n")
    {
        Description = "the namespace of the release or the claim; default: as for kubectl",
        HelpName = "NAME",
    };
    private readonly Option<string> _from = new("--from")
    {
        Description = $"the state of a point: {PointSelector.Help}; or the run of a rollback, for the state before it",
        HelpName = "POINT",
    };
    private readonly Option<bool> _beforeDeletion = new("--before-deletion")
    {
        Description = "the state before a drop, a truncation, or a large delete or update in one of its databases",
    };
    private readonly Option<bool> _noFiles = new("--no-files")
    {
        Description = "leave the files of all volumes as they are",
    };
    private readonly Option<bool> _suspended = RestoreArguments.Suspended();
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "print the plan, and change nothing" };
    private readonly Option<TimeSpan?> _wait = RestoreArguments.Wait();
    private readonly TargetOptions _target = new();
    private readonly MomentOptions _moment;
    private readonly Consent _consent;
    private readonly Option<string> _cluster;

    public RollbackCommand(ProgramEnvironment environment)
        : base(environment, "rollback", "Set a running application back, with its objects, files and Helm records.")
    {
        Arguments.Add(_what);
        Options.Add(_namespace);
        Options.Add(_from);
        _moment = new MomentOptions(this);
        Array.ForEach<Option>(
            [_beforeDeletion, _noFiles, _suspended, _wait, _target.Kubeconfig, _target.Context, _dryRun],
            Options.Add
        );
        _consent = new Consent(this);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
        _what.CompletionSources.Add("namespace/", "release/", "pvc/");
        _from.CompleteFromConfiguration(environment, ConfiguredWords.Points);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore rollback release/gitea -n git --at 14:30", "take back a Helm upgrade and its migration"),
            new("dr-restore rollback pvc/git/data-db-0 --before-deletion", "take back a DROP TABLE"),
            new("dr-restore rollback namespace/shop --at 10m --no-files", "take back a wrong apply, and keep the data"),
            new("dr-restore rollback namespace/shop --from run-20261122T031000Z-7f3a9c", "undo a rollback"),
        ];

    /// <inheritdoc cref="RestoreCommand.PointOf"/>
    public string PointOf(Invocation invocation) =>
        invocation.Value(_from) is { } from && !RunId.TryParse(from, out _) ? from : PointSelector.Latest;

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var state = ReadState(invocation);
        if (!invocation.Value(_dryRun))
        {
            _consent.EnsurePossible(invocation);
        }

        var cluster = invocation.ReadConfiguration().Cluster(invocation.Value(_cluster));
        var target = await _target.FindAsync(invocation, cancellationToken);
        var rollback = ReadApplication(invocation, target) with
        {
            Undoes = RunId.TryParse(state.From, out var run) ? run : null,
            WithFiles = !invocation.Value(_noFiles),
            AreControllersSuspended = invocation.Value(_suspended),
            Options = [.. _target.Repeat(invocation, _cluster, _noFiles, _suspended)],
        };
        string[] selection = [$"namespace/{rollback.Namespace}"];
        var options = new ItemRequest(selection.ToLookup(_ => RestoreParts.Objects), cluster.Sources)
        {
            Target = target,
            Overwrite = true,
            Wait = invocation.Value(_wait) ?? RestoreArguments.DefaultWait,
        };

        using var composition = new RestoreComposition(invocation) { Kind = RestoreKind.Items };

        var request = new TargetedRequest(options, state) { Rollback = rollback, WithFiles = rollback.WithFiles };
        var (plan, source) = await new ItemPlanner(invocation, cluster).PlanAsync(
            composition,
            request,
            cancellationToken
        );
        return invocation.Value(_dryRun)
            ? composition.Show(plan)
            : await composition.ConfirmAndRunAsync(plan, source, _consent, cancellationToken);
    }

    private StateRequest ReadState(Invocation invocation)
    {
        var state = new StateRequest(
            invocation.Value(_from),
            _moment.Read(invocation),
            invocation.Value(_beforeDeletion)
        );
        if (state.IsNamed == state.BeforeDeletion)
        {
            throw new DrException(
                ErrorCode.Usage,
                "a rollback needs --at or --from, or else --before-deletion",
                "`dr-restore history namespace/NAME` shows the moment before each change"
            );
        }

        return state.Moment is not null && RunId.TryParse(state.From, out _)
            ? throw new DrException(
                ErrorCode.Usage,
                "--from RUN cannot be used with --at or --at-revision",
                "remove one of them"
            )
            : state;
    }

    private Rollback ReadApplication(Invocation invocation, KubectlContext target)
    {
        var text = invocation.Required(_what);
        var given = invocation.Value(_namespace);
        var name = NameParser.Literal.Parse(text);
        var space = name.Owner.Namespace is [_, ..] own ? own : given ?? target.Namespace;
        try
        {
            Rollback application = name switch
            {
                { Kind: NameKind.Application } => new(space),
                { Kind: NameKind.Release } => new(space, name.Owner.Name),
                { IsWholeClaim: true } => new(space) { Claim = name.Owner.Name },
                _ => throw new FormatException("it is not a namespace, a Helm release or a claim"),
            };
            if (NamespaceMapping.CheckName(application.Namespace) != (given ?? application.Namespace))
            {
                throw new FormatException("-n names another namespace");
            }

            return application is { Namespace: ApiCalls.KubeSystem, IsOfNamespace: true }
                ? throw new FormatException("that would stop the cluster itself")
                : application;
        }
        catch (FormatException exception)
        {
            throw new DrException(ErrorCode.Usage, $"cannot roll back '{text}': {exception.Message}", HintFor(name));
        }
    }

    // A rollback discards data, so Dr neither guesses a type nor widens a path to its claim.
    private static string HintFor(TypedName name)
    {
        const string Objects = "`dr-restore restore WHAT --overwrite` sets single objects back";
        return (name.Kind, name.Name.Split('/')) switch
        {
            (NameKind.Database or NameKind.Files, _) => $"write {name.Enclosing}, which sets back all of its data",
            (NameKind.Item, [[_, ..] space]) when name.Part == RestoreParts.Objects =>
                $"write namespace/{space}; {Objects}",
            (NameKind.Item, [var first, _]) when !KubectlNames.IsShortName(first) =>
                $"write pvc/{name.Name} for a claim, or release/{name.Name} for a Helm release; {Objects}",
            _ => $"write namespace/NAME, release/NAMESPACE/NAME or pvc/NAMESPACE/NAME; {Objects}",
        };
    }
}
