using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Running;

/// <summary><c>dr-service run</c> as a real process, and how operators control it.</summary>
public sealed class InstanceTests : IDisposable
{
    private const string Refused = "work.configuration-refused";
    private readonly InstanceFixture _fixture = new();

    [Fact, Slow]
    public async Task SIGHUP_reloads_a_valid_configuration_and_the_page_reports_an_invalid_one_until_it_is_fixed()
    {
        Configure("dr.yaml", 1, "");
        await using var service = _fixture.Start();
        await InstanceFixture.UntilAsync("it is up", () => IsUpAsync(1));

        Configure("dr.yaml", 2, ", lissen: here");
        service.Signal(Signals.HangUp);
        await InstanceFixture.UntilAsync(
            "it refuses",
            () => Task.FromResult(service.HasLogged("keeping the current configuration"))
        );
        // why not at once: the page cached for this second may be stale
        await InstanceFixture.UntilAsync(
            "whoever looks is told",
            async () => (await _fixture.ReadAsync(1)).Contains(Refused, StringComparison.Ordinal)
        );
        Configure("dr.yaml", 2, "");
        service.Signal(Signals.HangUp);
        await InstanceFixture.UntilAsync("it answers at its new address", () => IsUpAsync(2));
        Assert.DoesNotContain(Refused, await _fixture.ReadAsync(2), StringComparison.Ordinal);

        // a user who corrects the file immediately
        Configure("dr.yaml", 3, "");
        service.Signal(Signals.HangUp);
        await InstanceFixture.UntilAsync("it has left", async () => !await _fixture.AnswersAsync(2));
        Configure("dr.yaml", 4, "");
        service.Signal(Signals.HangUp);
        await InstanceFixture.UntilAsync("it answers at its last address", () => IsUpAsync(4));

        var (code, text) = await service.EndAsync(Signals.Terminate);
        Assert.Equal(0, code);
        Assert.Contains("did you mean 'listen'?", text, StringComparison.Ordinal);

        Task<bool> IsUpAsync(int number)
        {
            service.MustRun();
            return _fixture.AnswersAsync(number);
        }
    }

    public void Dispose() => _fixture.Dispose();

    private void Configure(string file, int number, string more)
    {
        // without an identity, no job follows a backup here
        var text = File.ReadAllText(_fixture.Programs.PathOf("dr.yaml"))
            .Split("schedule:")[0]
            .Replace("identities: [identity.age]", "");
        var service = $"service: {{listen: '{_fixture.AddressOf(number)}'{more}}}";
        _fixture.Programs.Write(file, $"{text}schedule: {{check: never, drill: never}}\n{service}\n");
    }
}
