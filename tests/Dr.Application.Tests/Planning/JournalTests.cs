using Dr.Errors;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;

namespace Dr.Application.Tests.Planning;

public sealed class JournalTests : IDisposable
{
    private static readonly RunId s_run = RunId.Parse("run-20261122T031000Z-000001");
    private readonly string _folder = Directory.CreateTempSubdirectory("dr-journal-").FullName;

    private string File => Path.Combine(_folder, "journal.jsonl");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Appended_entries_are_read_back()
    {
        Append("a");
        Append("b");

        using var journal = Journal.Open(File, s_run);

        Assert.Equal(["a", "b"], journal.Earlier.Select(entry => entry.Step));
    }

    [Fact]
    public void A_truncated_line_is_ignored_and_the_next_one_is_intact()
    {
        Append("a");
        System.IO.File.AppendAllText(File, "{\"at\":\"2026-11-22T03:1");

        Append("b");

        using var journal = Journal.Open(File, s_run);
        Assert.Equal(["a", "b"], journal.Earlier.Select(entry => entry.Step));
    }

    [Fact]
    public void An_unreadable_complete_line_is_damage_and_is_not_skipped()
    {
        Append("a");
        System.IO.File.AppendAllText(File, "garbage\n");

        var error = Assert.Throws<IntegrityException>(() => Journal.Open(File, s_run));

        Assert.Contains("line 2", error.Message, StringComparison.Ordinal);
    }

    private void Append(string step)
    {
        using var journal = Journal.Open(File, s_run);
        journal.Append(new JournalEntry(Plans.Now, step, RunEventKind.Ended, "", 1));
    }
}
