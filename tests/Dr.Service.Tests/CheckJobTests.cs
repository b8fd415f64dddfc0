using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Work;
using Dr.Testing.CommandLine;

namespace Dr.Service.Tests;

public sealed class CheckJobTests : IDisposable
{
    private const string Source = "    etcd:\n      endpoints: [http://127.0.0.1:1]\n";
    private readonly ProgramFixture _fixture = new("check-work");

    [Fact]
    public async Task The_daily_check_fails_for_backup_prerequisites_only_on_a_machine_that_takes_backups()
    {
        var making = await CheckAsync();
        _fixture.Reconfigure(Source, "");
        var proving = await CheckAsync();

        Assert.Equal(ErrorCode.Failed, making.Code);
        Assert.Null(proving.Code);
    }

    public void Dispose() => _fixture.Dispose();

    private Task<JobResult> CheckAsync()
    {
        var configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        return new CheckJob(configuration, ProgramEnvironment.OfProcess()).DoAsync(
            configuration.Clusters[0],
            default,
            _fixture.Points.Silent,
            CancellationToken.None
        );
    }
}
