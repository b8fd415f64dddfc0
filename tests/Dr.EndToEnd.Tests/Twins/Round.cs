using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>Makes one mistake, undoes it, upgrades the application in both clusters, and compares them.</summary>
internal sealed class Round(TwinClusters clusters, TwinApplication application, PlannedMistake planned)
{
    private readonly Random _random = new(planned.Seed);
    private readonly List<string> _steps = [];
    private readonly List<string> _problems = [];
    private ProgramResult? _undo;
    private TimeSpan _undoDuration;

    public async Task<RoundReport> RunAsync()
    {
        var started = TimeProvider.System.GetTimestamp();
        try
        {
            await UndoAsync(await MakeMistakeAsync());
            await CheckAsync();
        }
        catch (Exception failure) when (failure is InvalidOperationException or TimeoutException)
        {
            _problems.Add(failure.Message);
        }

        return new RoundReport(planned, _steps, _undo, _problems)
        {
            Duration = TimeProvider.System.GetElapsedTime(started),
            UndoDuration = _undoDuration,
        };
    }

    private async Task<Mistake> MakeMistakeAsync()
    {
        var mistake = new MistakeCatalog(application.Protected, _random).Create(planned.Kind);
        var (editsBefore, editsAfter) = (_random.Next(3) == 0, _random.Next(3) == 0);
        if (editsBefore)
        {
            _steps.Add($"edit {await application.EditAsync(_random)}");
        }

        _steps.Add($"in {application.Protected.Name}: {mistake}");
        await mistake.MakeAsync(application.Protected);
        await application.Protected.AwaitDeletionAsync();
        if (editsAfter)
        {
            _steps.Add($"edit {await application.EditAsync(_random)}");
        }

        return mistake;
    }

    private async Task UndoAsync(Mistake mistake)
    {
        var started = TimeProvider.System.GetTimestamp();
        _undo = await clusters.UndoAsync(mistake);
        _undoDuration = TimeProvider.System.GetElapsedTime(started);
        _steps.Add($"{_undo.Command}: exit code {_undo.ExitCode}");
    }

    private async Task CheckAsync()
    {
        // An upgrade creates missing objects again, so it would hide their loss from a single comparison after it.
        var differences = await application.CompareAsync();
        AddUnreported("after the undo", differences);
        if (differences.Count > 0 && _undo!.ExitCode != 0)
        {
            // Dr has said that the application is incomplete, so its upgrade may fail.
            return;
        }

        _steps.Add("upgrade");
        await application.UpgradeAsync();
        AddUnreported("after the upgrade", (await application.CompareAsync()).Except(differences));
    }

    private void AddUnreported(string moment, IEnumerable<Difference> differences) =>
        _problems.AddRange(
            differences.Where(difference => !IsReported(difference)).Select(difference => $"{moment}, {difference}")
        );

    // The name is enough, because no two objects of an application share one. A progress line is not a report.
    private bool IsReported(Difference difference) =>
        _undo!.ExitCode != 0
        && _undo
            .Error.Split('\n')
            .Where(line => ProgressLine.TryParse(line) is null)
            .Append(_undo.Output)
            .Any(text => Regex.IsMatch(text, $@"(?<![\w.-]){Regex.Escape(difference.Name)}(?![\w-])"));
}
