using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Recovery;

namespace Dr.Restore.Commands;

internal sealed class ResumeCommand : DrCommand
{
    private readonly Argument<string> _run = new("RUN")
    {
        Description = "the id that the failed run printed",
        HelpName = "RUN",
    };
    private readonly Option<string> _cluster;

    private readonly Option<string> _inventory = new("--inventory")
    {
        Description =
            "take over a run started on another machine, using the hosts' copy of its plan and journal; or supply a corrected `ready` for services",
        HelpName = "FILE",
    };

    public ResumeCommand(ProgramEnvironment environment)
        : base(environment, "resume", "Resume an interrupted restore.")
    {
        Arguments.Add(_run);
        Options.Add(_inventory);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore resume run-20261122T031000Z-7f3a9c", "resume after fixing the cause of a failure"),
            new(
                "dr-restore resume run-20261122T031000Z-7f3a9c --inventory inventory.yaml",
                "resume a run that was started on a machine that is now lost"
            ),
        ];

    // The plan was confirmed when the run started, so there is no second prompt.
    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        using var composition = new RestoreComposition(invocation);
        var run = RunId.Parse(invocation.Required(_run));
        if (Batch.Find(composition.RunsFolder, run) is { } batch)
        {
            return await new BatchRestore(invocation, composition.RunsFolder).ResumeAsync(batch, cancellationToken);
        }

        return await composition.RestoreAsync(async restoring =>
        {
            if (invocation.Value(_inventory) is not null)
            {
                await restoring.TakeOverAsync(run, composition.ReadInventory(_inventory), cancellationToken);
            }

            var plan = restoring.Find(run);
            var source = await composition.SourceOfAsync(plan, invocation.Value(_cluster), cancellationToken);
            return await restoring.ResumeAsync(run, source, cancellationToken);
        });
    }
}
