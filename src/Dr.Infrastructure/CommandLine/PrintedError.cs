using Dr.Errors;
using Dr.Infrastructure.CommandLine.Screens;
using Dr.Json;

namespace Dr.Infrastructure.CommandLine;

/// <summary>What the user sees of an exception: one message, one next step, one exit code.</summary>
internal sealed record PrintedError(ErrorCode Code, string Message, string Hint, Exception Cause)
{
    private const int BadDescriptor = 9; // EBADF

    public static PrintedError Of(Exception exception, bool cancelled) =>
        exception switch
        {
            // An operation that was cancelled between its steps has its own hint on how to resume.
            DrException { Code: ErrorCode.Cancelled } stopped => Reported(stopped),
            _ when cancelled && IsCancellation(exception) => new PrintedError(
                ErrorCode.Cancelled,
                "cancelled",
                "uncommitted work is discarded; run the command again",
                exception
            ),
            DrException known => Reported(known),
            // Data that is too large for memory is spooled to a local disk.
            _ when FullDisk.Caused(exception) => new PrintedError(
                ErrorCode.Failed,
                $"a disk of this machine is full: {exception.Message}",
                "free some disk space, then run the command again",
                exception
            ),
            // .NET reports a closed file descriptor as denied access. Dr opens all others itself, and ignores errors of stderr.
            UnauthorizedAccessException { InnerException: IOException { HResult: BadDescriptor } } => new PrintedError(
                ErrorCode.Failed,
                "cannot print the result: standard output is closed",
                "to discard the result, redirect it to /dev/null; the command itself may have completed",
                exception
            ),
            _ => new PrintedError(
                ErrorCode.Failed,
                $"unexpected {exception.GetType().Name}: {exception.Message}",
                "this is a defect of Dr: run the same command with DR_DEBUG=1 and report the output",
                exception
            ),
        };

    public void Print(ProgramEnvironment environment, bool json)
    {
        if (json)
        {
            var document = new
            {
                error = new
                {
                    code = (int)Code,
                    message = Message,
                    hint = Hint,
                },
            };
            // The failure may be stdout itself.
            using var output = new BrokenPipeTolerantWriter(environment.Out);
            output.WriteLine(System.Text.Json.JsonSerializer.Serialize(document, DrJson.Options));
        }

        var isUnchanged =
            Cause is DrException { HasChangedNothing: true }
            && !Message.Contains("nothing was changed", StringComparison.OrdinalIgnoreCase);
        environment.WriteMessage("error: ", isUnchanged ? $"{Message}\nThis command has changed nothing." : Message);
        if (Hint.Length > 0)
        {
            var width = environment.TextWidth(environment.IsErrorTerminal);
            environment.Error.WriteLine(string.Join('\n', TextWrap.Hint("", Hint, "hint: ".Length, width)));
        }

        if (environment.Variable("DR_DEBUG") == "1")
        {
            environment.Error.WriteLine(TerminalText.Escape(Cause.ToString()));
        }
    }

    private static PrintedError Reported(DrException known) => new(known.Code, known.Message, known.Hint, known);

    private static bool IsCancellation(Exception exception) =>
        exception.Causes().Any(cause => cause is OperationCanceledException);
}
