using Dr.Capture;
using Dr.Catalogs;
using Dr.Findings;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.MySql.Capture;
using Dr.Testing.Points;

namespace Dr.Application.Tests.Proving;

/// <summary>Two clusters under one name in one store, whichever sources they have.</summary>
public sealed class SourceIdentityTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData("etcd")]
    [InlineData("objects")]
    [InlineData("mysql")]
    public async Task A_first_backup_under_the_name_of_another_cluster_is_a_notice_and_the_next_of_the_other_warns(
        string source
    )
    {
        var identity = Of(source);

        Assert.Empty(await BackUpAsync(identity, "theirs"));
        Assert.Equal([(identity.Code, Severity.Notice)], await BackUpAsync(identity, "ours"));
        Assert.Equal([(identity.Code, Severity.Warning)], await BackUpAsync(identity, "theirs"));
    }

    [Fact]
    public async Task A_restored_cluster_is_not_reported_as_different_after_its_first_backup()
    {
        await BackUpAsync(ObjectOptions.Identity, "before");
        await BackUpAsync(ObjectOptions.Identity, "restored");

        Assert.Empty(await BackUpAsync(ObjectOptions.Identity, "restored"));
    }

    [Fact]
    public async Task A_source_without_an_id_is_not_mistaken_for_another_cluster()
    {
        await BackUpAsync(MySqlOptions.Identity, null);

        Assert.Empty(await BackUpAsync(MySqlOptions.Identity, "ours"));
        Assert.Empty(await BackUpAsync(MySqlOptions.Identity, null));
        Assert.Empty(await BackUpAsync(MySqlOptions.Identity, "ours"));
    }

    [Theory]
    [InlineData("ours", "theirs", true)]
    [InlineData("ours", "ours", false)]
    [InlineData("ours", null, false)]
    [InlineData(null, "theirs", false)]
    public async Task Probing_the_servers_detects_whether_the_newest_point_is_from_other_servers(
        string? here,
        string? there,
        bool isReported
    )
    {
        await BackUpAsync(ObjectOptions.Identity, there);
        var newest = (await _fixture.Catalog.ReadRecentAsync(_fixture.Clock.GetUtcNow(), CancellationToken.None))[0];

        var reported = ObjectOptions.Identity.Compare(_fixture.Layout.Cluster, here, newest).ToList();

        Assert.Equal(isReported, reported.Exists(SourceIdentity.IsReportedBy));
        Assert.All(reported, finding => Assert.Equal(Severity.Warning, finding.Severity));
    }

    private static SourceIdentity Of(string name) =>
        new[] { EtcdOptions.Identity, ObjectOptions.Identity, MySqlOptions.Identity }.Single(identity =>
            identity.Source == name
        );

    private async Task<IEnumerable<(string Code, Severity Severity)>> BackUpAsync(SourceIdentity identity, string? id)
    {
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        var since = _fixture.Clock.GetUtcNow() - Shrinkage.Memory;
        _fixture.Recent = await _fixture.Catalog.ReadRecentAsync(since, CancellationToken.None);
        var source = new BytesSource(identity.Source, ($"{identity.Source}/all", [1, 2, 3]))
        {
            Facts = new() { [identity.Field] = id },
        };
        var point = await _fixture.PointAsync(identity.Watch(source, _fixture.Layout.Cluster, _fixture.Recent));
        return point.Manifest.Findings.Select(finding => (finding.Code, finding.Severity));
    }
}
