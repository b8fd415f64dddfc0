using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Drills;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Restore.Views;

namespace Dr.Restore.Commands;

internal sealed class DrillCommand : DrCommand
{
    private readonly Argument<string> _point;
    private readonly Option<string> _cluster;
    private readonly Option<IReadOnlyList<string>> _accept = RestoreArguments.Accept();
    private readonly Consent _consent;

    private readonly Option<string> _inventory = new("--inventory")
    {
        Description = "rehearsal machines to restore onto; default: a sandbox on this machine",
        HelpName = "FILE",
    };

    private readonly Option<string> _to = new("--to")
    {
        Description = "the directory for the evidence page; a copy is kept in the store",
        HelpName = "DIR",
        DefaultValueFactory = _ => ".",
    };

    public DrillCommand(ProgramEnvironment environment)
        : base(environment, "drill", "Rehearse a restore, time every step, and keep signed evidence.")
    {
        Arguments.Add(_point = RestoreArguments.DrilledPoint(environment));
        Options.Add(_inventory);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
        Options.Add(_to);
        Options.Add(_accept);
        _consent = new Consent(this);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore drill", "restore the newest point into a temporary sandbox on this machine"),
            new(
                "dr-restore drill latest --inventory rehearsal/inventory.yaml",
                "use machines that cannot reach production"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var inventory = invocation.PathOf(_inventory) is { } file
            ? InventoryFile.Read(file, invocation.Modules())
            : null;
        Acceptance.RequireKnownHosts(invocation.Value(_accept) ?? [], inventory?.Hosts ?? []);
        var cluster = configuration.Cluster(invocation.Value(_cluster) ?? inventory?.Cluster.ToString());
        using var run = new DrillRun(
            configuration,
            cluster,
            RestoreComposition.ProgramName,
            invocation.ProgramEnvironment
        );
        var source = await run.FindAsync(
            invocation.Required(_point),
            inventory is null ? invocation.Parts().Names : invocation.Parts().NeededBy(inventory, []),
            cancellationToken
        );
        if (source.Request.Choice is { } choice)
        {
            invocation.Warn(choice);
        }

        IDrillTrial trial = inventory is null
            ? new SandboxDrill(configuration, cluster, invocation.ProgramEnvironment)
            : await RehearseAsync(invocation, inventory, source, configuration.State, cancellationToken);
        var held = await invocation.WithProgressAsync(progress =>
            run.HoldAsync(source, trial, progress, cancellationToken)
        );
        if (held.NotInPrimary is { } finding)
        {
            invocation.Warn($"{finding.Message}; {finding.Hint}");
        }

        var page = WritePage(invocation.PathOf(_to)!, held);
        var view = new DrillView(held.Report, $"{held.Key}", page);
        invocation.Write(view, console => DrillText.Write(console, view));
        return held.Report.Code;
    }

    /// <summary>Plans the rehearsal and asks for confirmation.</summary>
    private async Task<RehearsalDrill> RehearseAsync(
        Invocation invocation,
        Inventory inventory,
        RestoreSource.FromPoint source,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        _consent.EnsurePossible(invocation);
        using var composition = new RestoreComposition(invocation)
        {
            Kind = RestoreKind.Rehearsal,
            Accepted = invocation.Value(_accept) ?? [],
        };
        var plan = await composition.PlanAsync(inventory, source, [], cancellationToken);
        if (plan.Steps.Any(step => step.IsManual))
        {
            throw new DrException(
                ErrorCode.Usage,
                "a drill cannot rebuild this cluster, because the restore has commands that you must run",
                "rehearse with `dr-restore run latest --inventory FILE --rehearsal`; a drill without --inventory still uses a sandbox"
            );
        }

        await _consent.AskAsync(invocation, plan, cancellationToken);
        return new RehearsalDrill(plan, scratch, composition.Restoring);
    }

    private static string WritePage(string folder, HeldDrill held)
    {
        var path = Path.Combine(
            folder,
            $"drill-{held.Report.Cluster}-{held.Report.At.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}.html"
        );
        try
        {
            Directory.CreateDirectory(folder);
            File.WriteAllBytes(path, held.Page);
            return path;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"the drill finished, but its page cannot be written to {path}: {exception.Message}",
                $"the page is in the store next to {held.Key}; next time, choose another directory with --to",
                exception
            );
        }
    }
}
