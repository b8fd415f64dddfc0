using Dr.Providers.Configuration;
using Dr.Service.Hosting;
using Dr.Testing.CommandLine;

namespace Dr.Service.Tests.Running;

/// <summary>A dr.yaml that somebody changed without a word to the service.</summary>
public sealed class NextStartTests : IAsyncDisposable
{
    private readonly InstanceLab _lab = new();
    private readonly CancellationTokenSource _stop = new();
    private Task<ProgramRun>? _run;

    [Fact]
    public async Task A_slip_is_told_before_the_next_start_fails_by_it_and_a_new_cluster_as_long_as_it_gets_no_nights()
    {
        var programs = _lab.Programs;
        programs.Clock = TimeProvider.System;
        programs.Reconfigure(
            "state: state",
            $"state: state\nservice: {{listen: '{_lab.AddressOf(1)}'}}\nschedule: {{backup: never, check: never, drill: never}}"
        );
        _run = programs.RunAsync(
            async (_, surroundings) =>
            {
                using var life = new ServiceLife(
                    () => DrConfiguration.Read(programs.PathOf("dr.yaml"), surroundings.Variable),
                    surroundings
                )
                {
                    LookEvery = TimeSpan.FromMilliseconds(100),
                };
                await life.RunAsync(_stop.Token);
                return 0;
            }
        );
        await InstanceLab.UntilAsync("it is up", () => _lab.AnswersAsync(1));

        programs.Reconfigure("state: state", "staet: state");
        await UntilAsync(page => page.Contains("would not start again", StringComparison.Ordinal));

        programs.Reconfigure("staet: state", "state: state");
        programs.Reconfigure("clusters:\n", "clusters:\n  - name: staging\n");
        await UntilAsync(page => page.Contains("nothing is done for staging", StringComparison.Ordinal));

        programs.Reconfigure("  - name: staging\n", "");
        await UntilAsync(page => !page.Contains(NextStart.Code, StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await (_run ?? Task.CompletedTask);
        _stop.Dispose();
        _lab.Dispose();
    }

    private Task UntilAsync(Func<string, bool> says) =>
        InstanceLab.UntilAsync(
            "the page says so",
            async () => await _lab.ReadAsync(1) is { Length: > 0 } page && says(page)
        );
}
