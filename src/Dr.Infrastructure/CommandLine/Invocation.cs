using System.CommandLine;
using System.Text.Json;
using Dr.Errors;
using Dr.Infrastructure.CommandLine.Progress;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Json;
using Dr.Runs;
using Dr.Segments;
using Spectre.Console;

namespace Dr.Infrastructure.CommandLine;

/// <summary>One run of one command: its arguments, its progress and the one result that it prints.</summary>
public sealed class Invocation(ParseResult parsed, ProgramEnvironment environment)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    private readonly Stack<IAsyncDisposable> _owned = [];

    public ProgramEnvironment ProgramEnvironment => Quiet ? environment : environment with { OnStoreRetry = NoteRetry };

    public TimeProvider Clock => environment.Clock;

    /// <summary>The value of <c>--config</c>.</summary>
    public string? ConfigurationFile => parsed.GetValue<string>(CommonOptions.Config);

    /// <summary>The options of the command and of its program.</summary>
    public IEnumerable<Option> Options =>
        parsed.CommandResult.Command.Options.Concat(parsed.RootCommandResult.Command.Options);

    public Command Command => parsed.CommandResult.Command;

    /// <summary>The words after <c>--</c>.</summary>
    public IReadOnlyList<string> AfterDoubleDash =>
        [.. parsed.Tokens.Select(token => token.Value).SkipWhile(word => word != "--").Skip(1)];

    public bool Json => parsed.GetValue<bool>(CommonOptions.Json);

    public bool IsVerbose => parsed.GetValue<bool>(CommonOptions.Verbose) || environment.Variable("DR_VERBOSE") == "1";

    /// <summary>Lists the problems of a result as briefly as the user wants them.</summary>
    public ProblemList Problems => new(IsVerbose);

    private bool Quiet => parsed.GetValue<bool>(CommonOptions.Quiet);

    public T? Value<T>(Option<T> option) => parsed.GetValue(option);

    public T? Value<T>(Argument<T> argument) => parsed.GetValue(argument);

    public bool IsGiven(Option option) => parsed.GetResult(option) is { Implicit: false };

    public T Required<T>(Argument<T> argument) => parsed.GetRequiredValue(argument);

    /// <summary>The option's path, resolved against the working directory; null if it is not given.</summary>
    public string? PathOf(Option<string> option) =>
        parsed.GetValue(option) is { } path ? environment.PathOf(path) : null;

    /// <summary>Reads a time that the user typed, and says on stderr what it understood.</summary>
    /// <inheritdoc cref="TypedTime.Parse" path="/exception"/>
    public DateTimeOffset ReadTime(string text, string option)
    {
        var time = TypedTime.Parse(text, option, Clock);
        if (TypedTime.Explain(text, time, Clock) is { } explained)
        {
            Note($"{option} {explained}");
        }

        return time;
    }

    /// <summary>Disposes of a resource when the command ends.</summary>
    public T Own<T>(T resource)
        where T : IAsyncDisposable
    {
        _owned.Push(resource);
        return resource;
    }

    /// <summary>The command's only resource of a type. The first call creates it.</summary>
    public T OwnSingle<T>(Func<T> create)
        where T : IAsyncDisposable => _owned.OfType<T>().FirstOrDefault() ?? Own(create());

    internal async Task DisposeOwnedAsync()
    {
        while (_owned.TryPop(out var resource))
        {
            await resource.DisposeAsync();
        }
    }

    /// <summary>Prints a line on stderr, also with <c>--quiet</c>.</summary>
    public void Note(string text) => environment.WriteMessage("", text);

    /// <summary>Progress as plain lines, for a command that also asks a question.</summary>
    public IProgress<RunEvent> LineProgress =>
        Own(ProgressView.Create(environment with { IsErrorTerminal = false }, Quiet, IsVerbose));

    /// <summary>Runs the work and shows its progress on stderr.</summary>
    public async Task<T> WithProgressAsync<T>(Func<IProgress<RunEvent>, Task<T>> work)
    {
        await using var progress = ProgressView.Create(environment, Quiet, IsVerbose);
        return await work(progress);
    }

    /// <summary>Awaits a response that is usually immediate. If it is late, says on stderr what Dr is waiting for.</summary>
    public async Task<T> WaitForAsync<T>(string whom, Task<T> answer)
    {
        var late = Task.Delay(s_timeout, environment.Clock, CancellationToken.None);
        if (await Task.WhenAny(answer, late) == late && !Quiet)
        {
            Note($"still waiting for {whom}: it is slow or not responding");
        }

        return await answer;
    }

    /// <summary>Prints a warning on stderr, also with <c>--quiet</c>.</summary>
    public void Warn(string text) => environment.WriteMessage("warning: ", text);

    /// <summary>Prints the result as JSON or as text.</summary>
    public void Write<T>(T document, Action<IAnsiConsole> text)
    {
        if (Json)
        {
            environment.Out.WriteLine(JsonSerializer.Serialize(document, DrJson.Options));
            return;
        }

        Consoles.WriteResult(environment, text);
    }

    /// <summary>Prints a result that may have millions of lines. Each line is escaped for the terminal.</summary>
    public async Task WriteLinesAsync<T>(T document, IEnumerable<string> lines, CancellationToken cancellationToken)
    {
        await using var writer = new StreamWriter(environment.RawOut, bufferSize: 1 << 16, leaveOpen: true);
        if (Json)
        {
            await JsonSerializer.SerializeAsync(environment.RawOut, document, DrJson.Options, cancellationToken);
        }

        foreach (var line in Json ? [""] : lines)
        {
            await writer.WriteLineAsync(TerminalText.Escape(line).AsMemory(), cancellationToken);
        }
    }

    /// <summary>Prints exact bytes. A terminal gets them as text with its control characters escaped.</summary>
    /// <param name="document">Creates the JSON result from the bytes.</param>
    public async Task WriteBytesAsync<T>(Stream content, Func<byte[], T> document, CancellationToken cancellationToken)
    {
        if (Json)
        {
            var bytes = new byte[content.Length];
            await content.ReadExactlyAsync(bytes, cancellationToken);
            await WriteLinesAsync(document(bytes), [], cancellationToken);
        }
        else if (environment.IsOutTerminal)
        {
            using var reader = new StreamReader(content, leaveOpen: true);
            while (await reader.ReadLineAsync(cancellationToken) is { } line)
            {
                environment.Out.WriteLine(TerminalText.Escape(line));
            }
        }
        else
        {
            await content.CopyToAsync(environment.RawOut, cancellationToken);
        }
    }

    /// <summary>Fails early if <see cref="ConfirmAsync"/> could not prompt.</summary>
    /// <exception cref="DrException">This is not a terminal (<see cref="ErrorCode.Usage"/>).</exception>
    public void EnsureCanConfirm() => new Confirmation(environment).EnsureInteractive();

    /// <summary>Shows what is about to happen and asks the user to type the word.</summary>
    /// <exception cref="DrException">There is no terminal (<see cref="ErrorCode.Usage"/>), or the answer is wrong.</exception>
    public Task ConfirmAsync(Action<IAnsiConsole> consequences, string word, CancellationToken cancellationToken) =>
        new Confirmation(environment).AskAsync(consequences, word, cancellationToken);

    private void NoteRetry(string text) =>
        new StepLines(environment.Error, environment.Clock).Report(
            new RunEvent("store", RunEventKind.Progressed, text)
        );
}
