using System.IO.Pipes;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.CommandLine;

/// <summary>Cancellation with Ctrl+C at a prompt and during a step.</summary>
public sealed class StoppingTests
{
    [Fact]
    public async Task A_confirmation_prompt_can_be_cancelled()
    {
        using var keyboard = new AnonymousPipeServerStream(PipeDirection.In);
        using var stop = new CancellationTokenSource();
        var environment = Unattended.At("/", TimeProvider.System) with
        {
            In = new StreamReader(keyboard),
            IsInTerminal = true,
            IsErrorTerminal = true,
        };

        var asked = new Confirmation(environment).AskAsync(_ => { }, "production", stop.Token);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asked.WaitAsync(Waiting.WaitTimeout));
    }

    [Fact]
    public void A_run_that_was_stopped_in_a_step_keeps_its_own_next_step()
    {
        var stopped = new DrException(
            ErrorCode.Cancelled,
            "cancelled in step etcd/stage",
            "`dr-restore resume RUN` goes on from here",
            new IOException("the connection is closed", new OperationCanceledException())
        );

        Assert.Equal(stopped.Hint, PrintedError.Of(stopped, cancelled: true).Hint);
    }
}
