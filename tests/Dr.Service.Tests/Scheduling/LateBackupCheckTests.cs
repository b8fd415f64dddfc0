using Dr.Application.Configuration;
using Dr.Findings;
using Dr.Protection;
using Dr.Service.Execution;
using Dr.Service.Work;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Scheduling;

public sealed class LateBackupCheckTests : IDisposable
{
    private readonly PointFixture _points = new();

    [Theory]
    // a second backup after a damaged one
    [InlineData(30, 1.5, null)]
    [InlineData(30, 24.5, null)]
    // each night is some seconds later than such an objective allows
    [InlineData(24, 24.5, null)]
    [InlineData(30, 27.5, Severity.Notice)]
    [InlineData(30, 31.5, Severity.Warning)]
    // started on time, after two missed nights
    [InlineData(30, 72.5, Severity.Warning)]
    public async Task A_backup_later_than_its_objective_is_a_warning(int objective, double hours, Severity? severity)
    {
        var cluster = new ClusterOptions
        {
            Name = ClusterName.Parse("production"),
            Objective = Objective.Default with { RecoveryPoint = TimeSpan.FromHours(objective) },
        };
        await _points.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3])));
        var dueAt = _points.Clock.GetUtcNow().AddDays((int)(hours / 24));
        _points.Clock.Advance(TimeSpan.FromHours(hours));
        var now = _points.Clock.GetUtcNow();
        var listing = await _points.Catalog.ListAsync(CancellationToken.None);
        var seen = ClusterProtection.Of(cluster.Name, listing, [], cluster.Objective, now);

        var late = LateBackupCheck.Of(new JobItem(cluster.Name, JobKind.Backup, dueAt), cluster, seen, now);

        Assert.Equal(severity, late.SingleOrDefault()?.Severity);
    }

    public void Dispose() => _points.Dispose();
}
