using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Keys.Planning;

namespace Dr.Sources.Keys.Recovery;

/// <summary>Opens every bundle and checks its digest before anything is stopped or written.</summary>
internal sealed class OpenAction(OpenedBundles bundles) : IStepAction
{
    public string Name => KeysSteps.Open;

    public string Phase => Phases.Prepare;

    public bool IsPreparation => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var fitted = await bundles.FitAsync(context.Plan, cancellationToken);
        var files = fitted.Sum(host => host.Files.Count(file => file.IsFile));
        var renewed = fitted.SelectMany(host => host.Renewed).Distinct().ToList();
        return StepOutcome.Of(
            renewed.Count == 0
                ? $"{files} files, as captured"
                : $"{files} files; reissued for their new addresses: {string.Join(", ", renewed)}",
            OpenedBundles.Findings(fitted)
        );
    }
}
