using Dr.Application.Configuration;
using Dr.Service.Hosting;
using Dr.Testing.CommandLine;

namespace Dr.Service.Tests.Running;

/// <summary>A dr.yaml that was changed without reloading the service.</summary>
public sealed class PendingConfigurationCheckTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("next-start");

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData("state: state", "staet: state", "would not start again")]
    [InlineData("clusters:\n", "clusters:\n  - name: staging\n", "no jobs run for staging")]
    [InlineData("state: state", "state: elsewhere", null)]
    public void A_pending_configuration_error_or_an_unscheduled_new_cluster_is_reported_before_a_restart(
        string from,
        string to,
        string? reported
    )
    {
        var running = Read();
        _fixture.Reconfigure(from, to);

        var alert = PendingConfigurationCheck.Evaluate(Read, running);

        Assert.Equal(reported is null, alert is null);
        Assert.Contains(reported ?? "", alert?.Message ?? "", StringComparison.Ordinal);
    }

    private DrConfiguration Read() => DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
}
