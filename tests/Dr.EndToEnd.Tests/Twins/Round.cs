using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit;
using Dr.Findings;
using Dr.Segments;

namespace Dr.EndToEnd.Tests.Twins;

/// <summary>Makes one mistake, undoes it, upgrades the application in both clusters, and compares them.</summary>
internal sealed class Round(TwinClusters clusters, TwinApplication application, PlannedMistake planned)
{
    // why: Dr takes an apply and a deletion within a second for one command, and dates a change when the service reads it
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    // why: each upgrade changes the Baskets, and Dr takes a deletion within 10 seconds of that for their operator's response
    private static readonly TimeSpan s_operatorPause = TimeSpan.FromSeconds(11);

    private readonly Random _random = new(planned.Seed);
    private readonly List<string> _steps = [];
    private readonly List<string> _problems = [];
    private ProgramResult? _undo;
    private TimeSpan _undoDuration;
    private bool _isEqual;

    public async Task<RoundReport> RunAsync()
    {
        var started = TimeProvider.System.GetTimestamp();
        try
        {
            await (ChangeCatalog.Kinds.Contains(planned.Kind) ? ChangeAndRollBackAsync() : DeleteAndRestoreAsync());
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
            IsEqual = _isEqual,
        };
    }

    private static Task PauseAsync(TimeSpan time) =>
        Task.Delay(time, TimeProvider.System, TestContext.Current.CancellationToken);

    private async Task DeleteAndRestoreAsync()
    {
        var mistake = new MistakeCatalog(application.Protected, _random).Create(planned.Kind);
        await PauseAsync(mistake.Arguments.Any(BasketOperator.SelectsOwned) ? s_operatorPause : s_pause);
        var (editsBefore, editsAfter) = (_random.Next(3) == 0, _random.Next(3) == 0);
        if (editsBefore)
        {
            _steps.Add($"edit {await application.EditAsync(_random)}");
        }

        await MakeAsync(mistake);
        if (editsAfter)
        {
            _steps.Add($"edit {await application.EditAsync(_random)}");
        }

        await UndoAsync(["restore", .. mistake.What, "--before-deletion"]);
    }

    private async Task ChangeAndRollBackAsync()
    {
        var mistakes = new ChangeCatalog(application.Protected, _random).Create(planned.Kind);
        if (_random.Next(3) == 0)
        {
            _steps.Add($"edit {await application.EditAsync(_random)}");
        }

        await PauseAsync(s_pause);
        var before = RestoreMoment.Text(TimeProvider.System.GetUtcNow());
        foreach (var mistake in mistakes)
        {
            await MakeAsync(mistake);
        }

        await clusters.AwaitStoredAsync();
        var what = mistakes[^1].What;
        if (what[0].StartsWith("release/", StringComparison.Ordinal))
        {
            _steps.Add("work beside the release");
            await application.WorkBesideReleaseAsync();
        }
        else if (planned.Number % 5 == 0)
        {
            // This user tries `restore` first, which must name all that it leaves.
            await UndoAsync(["restore", .. what, "--at", before, "--overwrite"]);
            AddUnreported("after the restore", await application.CompareAsync());
            _steps.Add(_problems.Count > 0 ? _undo!.Error + _undo.Output : "all differences are named");
        }

        await UndoAsync(["rollback", .. what, "--at", before, "--no-files"]);
    }

    private async Task MakeAsync(Mistake mistake)
    {
        _steps.Add($"in {application.Protected.Name}: {mistake}");
        await mistake.MakeAsync(application.Protected);
        await application.Protected.AwaitDeletionAsync();
    }

    private async Task UndoAsync(IEnumerable<string> command)
    {
        var started = TimeProvider.System.GetTimestamp();
        _undo = await clusters.UndoAsync(command);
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
            _steps.AddRange(differences.Select(difference => $"{difference}"));
            return;
        }

        _steps.Add("upgrade");
        await application.UpgradeAsync();
        var later = await application.CompareAsync();
        AddUnreported("after the upgrade", later.Except(differences));
        _isEqual = differences.Count == 0 && later.Count == 0;
    }

    private void AddUnreported(string moment, IEnumerable<Difference> differences) =>
        _problems.AddRange(
            differences.Where(difference => !IsReported(difference)).Select(difference => $"{moment}, {difference}")
        );

    // One finding stands for the newer records of a release.
    private string NameOf(Difference difference) =>
        difference.Name.StartsWith("sh.helm.release.", StringComparison.Ordinal)
        && _undo!.Output.Contains(Codes.Objects.NewerRelease, StringComparison.Ordinal)
            ? difference.Name.Split('.')[^2]
            : difference.Name;

    // The name is enough, because no two objects of an application share one. A progress line is not a report.
    private bool IsReported(Difference difference) =>
        _undo!.ExitCode != 0
        && _undo
            .Error.Split('\n')
            .Where(line => ProgressLine.TryParse(line) is null)
            .Append(_undo.Output)
            .Any(text => Regex.IsMatch(text, $@"(?<![\w.-]){Regex.Escape(NameOf(difference))}(?![\w-])"));
}
