using System.Globalization;
using Dr.Testing.Runbooks;

namespace Dr.EndToEnd.Tests.Kit.Runbooks;

/// <summary>
/// Runs the commands of a page in order in one bash, as a reader would, so variables and the working directory carry over. Fails at the
/// first command whose exit code or output differs from the page.
/// </summary>
internal static class PageRun
{
    /// <param name="page">The page's name without <c>.md</c>.</param>
    /// <param name="workstation">The environment to run it in.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <param name="without">Third-level headings to skip, because another test or scenario runs their commands.</param>
    public static async Task FollowAsync(
        string page,
        Workstation workstation,
        CancellationToken cancellationToken,
        params string[] without
    )
    {
        var read = RunbookPage.Read(Path.Combine(Workstation.Pages, $"{page}.md"));
        Assert.All(without, part => Assert.Contains(read.Steps, step => step.Part == part));
        var steps = read.Steps.Where(step => !without.Contains(step.Part)).ToList();
        Assert.NotEmpty(steps);
        await FollowAsync(page, steps, workstation, cancellationToken);
    }

    /// <summary>Runs only the commands under one third-level heading.</summary>
    public static Task FollowPartAsync(
        string page,
        string part,
        Workstation workstation,
        CancellationToken cancellationToken
    )
    {
        var read = RunbookPage.Read(Path.Combine(Workstation.Pages, $"{page}.md"));
        var steps = read.Steps.Where(step => step.Part == part).ToList();
        Assert.NotEmpty(steps);
        return FollowAsync(page, steps, workstation, cancellationToken);
    }

    internal static async Task FollowAsync(
        string page,
        IReadOnlyList<RunbookStep> steps,
        Workstation workstation,
        CancellationToken cancellationToken
    )
    {
        if (steps.Any(step => step.Script.Contains("latest-proven", StringComparison.Ordinal)))
        {
            await workstation.ProveAsync(cancellationToken);
        }

        using var shell = new PageShell(workstation.Folder, workstation.Environment);
        await FollowAsync(page, steps, shell, cancellationToken);
    }

    internal static async Task FollowAsync(
        string page,
        IReadOnlyList<RunbookStep> steps,
        PageShell shell,
        CancellationToken cancellationToken
    )
    {
        foreach (var step in steps)
        {
            var (code, output) = await shell.TypeAsync(step, cancellationToken);
            AssertResult(page, step, code, output);
        }
    }

    internal static void AssertResult(string page, RunbookStep step, int code, string output)
    {
        var place = string.Create(CultureInfo.InvariantCulture, $"{page}.md:{step.Line}");
        Assert.True(
            code == step.ExitCode,
            $"{place}: ended with {code}, not with {step.ExitCode}\n$ {step.Script}\n{output}"
        );
        var missing = ExpectedOutput.FirstMissing(step.Expected, output);
        Assert.True(missing is null, $"{place}: nowhere in the output: {missing}\n$ {step.Script}\n{output}");
    }
}
