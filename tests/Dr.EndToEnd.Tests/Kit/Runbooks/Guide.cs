using Dr.Testing.Runbooks;

namespace Dr.EndToEnd.Tests.Kit.Runbooks;

/// <summary>
/// The command blocks of one guide, which are run in order. A test stops between them for the steps that the guide describes in words.
/// </summary>
internal sealed class Guide(GuideReader reader, string file)
{
    private readonly Queue<RunbookStep> _left = new(RunbookPage.Read(file).Steps);

    /// <summary>Runs the blocks before the next one that has this text.</summary>
    public async Task RunUntilAsync(string text)
    {
        while (!IsAt(text))
        {
            await RunNextAsync();
        }
    }

    public async Task RunRestAsync()
    {
        Assert.NotEmpty(_left);
        while (_left.Count > 0)
        {
            await RunNextAsync();
        }
    }

    /// <param name="exitCode">If the guide gives it elsewhere than directly above the block.</param>
    /// <returns>The output.</returns>
    public async Task<string> RunNextAsync(int? exitCode = null)
    {
        var step = _left.Dequeue();
        step = step with { ExitCode = exitCode ?? step.ExitCode };
        var (code, output) = await reader.TypeAsync(step);
        PageRun.AssertResult(Path.GetFileNameWithoutExtension(file), step, code, output);
        return output;
    }

    /// <summary>Runs the next block, which must have this text.</summary>
    /// <inheritdoc cref="RunNextAsync(int?)"/>
    public Task<string> RunNextAsync(string text, int? exitCode = null)
    {
        Assert.True(IsAt(text), $"{file}:{_left.Peek().Line}: the next command does not have '{text}'");
        return RunNextAsync(exitCode);
    }

    /// <summary>Passes over the blocks before the next one that has this text, because another test runs them.</summary>
    public Guide SkipUntil(string text)
    {
        while (!IsAt(text))
        {
            _left.Dequeue();
        }

        return this;
    }

    /// <summary>The first block of any language that has this text, without its indentation, and with the examples replaced.</summary>
    public string Block(string text)
    {
        var block = File.ReadAllText(file)
            .Split("```")
            .Where((_, index) => index % 2 == 1)
            .First(block => block.Contains(text, StringComparison.Ordinal));
        var lines = block.Split('\n')[1..];
        return reader.Fill(
            string.Join('\n', lines[..^1].Select(line => line.Length == 0 ? "" : line[lines[^1].Length..]))
        );
    }

    private bool IsAt(string text)
    {
        Assert.True(_left.Count > 0, $"{file} has no further command with '{text}'");
        return _left.Peek().Script.Contains(text, StringComparison.Ordinal);
    }
}
