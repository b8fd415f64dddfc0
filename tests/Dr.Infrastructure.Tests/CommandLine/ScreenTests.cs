using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Testing.CommandLine;

namespace Dr.Infrastructure.Tests.CommandLine;

public sealed class ScreenTests
{
    private static readonly string s_command = $"dr-restore resume run-1 --config /{new string('d', 90)}/dr.yaml";
    private static readonly string s_words = string.Join(' ', Enumerable.Repeat("word", 60));

    [Fact]
    public void Text_is_wrapped_and_commands_and_the_outcome_are_not()
    {
        var lines = Render(
            new()
            {
                Facts = [(Screen.Outcome, s_words), ("checked", s_words)],
                Problems =
                [
                    new(Severity.Warning, "warning", s_words, $"fix it, and run `{s_command}`; or run {s_command}"),
                ],
                Next = [new("To undo this", s_command)],
            }
        );

        Assert.Equal(
            [$"outcome   {s_words}", $"  `{s_command}`;", $"  {s_command}", $"  {s_command}"],
            lines.Where(line => line.Length > 100)
        );
        Assert.Equal(180, lines.Sum(line => line.Split(' ').Count(word => word == "word")));
    }

    [Fact]
    public void Control_characters_stay_text()
    {
        const string Evil = "\e[2J";
        var screen = new Screen
        {
            Title = Evil,
            Facts = [(Evil, Evil)],
            Problems = [new(Severity.Notice, "notice", Evil, Evil)],
            Next = [new(Evil, Evil)],
        };

        Assert.DoesNotContain(Render(screen), line => line.Contains('\e'));
    }

    [Fact]
    public void Findings_that_differ_only_in_their_subject_are_one_entry()
    {
        var findings = Enumerable.Range(1, 60).Select(number => Unreachable($"app{number}", "node2"));

        var problem = Assert.Single(new ProblemList(isComplete: false).Of(findings));

        Assert.StartsWith(
            "volumes.not-captured app1/data, app10/data, app11/data and 57 more: ",
            problem.Text,
            StringComparison.Ordinal
        );
        Assert.Equal(60, new ProblemList(isComplete: true).Of(findings).Count());
    }

    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 10)]
    public void Many_causes_of_one_kind_are_shortened_unless_the_user_confirms_them(bool isPlan, int entries)
    {
        var findings = Enumerable.Range(1, 10).Select(number => Unreachable($"app{number}", $"node{number}"));

        Assert.Equal(
            entries,
            new ProblemList(isComplete: false) { HasAllCauses = isPlan }
                .Of(findings)
                .Count()
        );
    }

    private static Finding Unreachable(string application, string node) =>
        new(
            Severity.Warning,
            "volumes.not-captured",
            $"{application}/data",
            $"cannot reach {node} for {application}",
            $"start {node}"
        );

    private static string[] Render(Screen screen)
    {
        using var text = new StringWriter();
        Consoles.WriteResult(
            Unattended.At("/", TimeProvider.System) with
            {
                Out = text,
            },
            console => console.Show(screen)
        );
        return $"{text}".Split('\n');
    }
}
