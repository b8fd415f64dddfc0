using Dr.Errors;
using Dr.Findings;
using Dr.Runs;

namespace Dr.Modules.Checks;

/// <summary>Runs checks in sequence. A failure is recorded and does not stop the next check.</summary>
public sealed class CheckList(IProgress<RunEvent> progress)
{
    private readonly List<CheckItem> _items = [];
    private readonly List<Finding> _findings = [];

    /// <summary>Collects what several sources know of the server token of RKE2 and k3s.</summary>
    public ServerTokenCheck Tokens { get; } = new();

    /// <summary>By source: the version of its server.</summary>
    public Dictionary<string, string> Versions { get; } = [];

    public CheckReport Report => new(_items, _findings);

    /// <returns>Whether it passed.</returns>
    public async Task<bool> CheckAsync(string name, string subject, Func<Task<string>> check)
    {
        var step = $"check/{name.Replace(' ', '-')}/{subject.TrimStart('/')}";
        progress.Report(new RunEvent(step, RunEventKind.Started, $"{name} {subject}"));
        var item = await OutcomeAsync(name, subject, check);
        _items.Add(item);
        progress.Report(new RunEvent(step, item.Passed ? RunEventKind.Ended : RunEventKind.Failed, item.Text));
        return item.Passed;
    }

    public void Check(string name, string subject, Func<string> check) =>
        CheckAsync(name, subject, () => Task.FromResult(check())).GetAwaiter().GetResult();

    public void Add(CheckItem item) => _items.Add(item);

    public void Find(IEnumerable<Finding> findings) => _findings.AddRange(findings);

    private static async Task<CheckItem> OutcomeAsync(string name, string subject, Func<Task<string>> check)
    {
        try
        {
            return new CheckItem(name, subject, true, await check(), "", null);
        }
        catch (DrException exception)
        {
            return new CheckItem(name, subject, false, exception.Message, exception.Hint, exception.Code);
        }
    }
}
