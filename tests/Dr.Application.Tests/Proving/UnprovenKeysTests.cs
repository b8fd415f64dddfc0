using Dr.Core.Tests.Catalogs;
using Dr.Core.Tests.Retention;
using Dr.Infrastructure.KeyMaterial;
using Dr.Manifests;
using Dr.Pipelines.Age;
using Dr.Proofs;
using Dr.Protection;
using Dr.Randomness;
using Dr.Testing.Points;
using Dr.Verification;

namespace Dr.Application.Tests.Proving;

/// <summary>Keys that no machine opens, because the identity is kept in a safe.</summary>
public sealed class UnprovenKeysTests : IDisposable
{
    private readonly PointFixture _fixture = new();
    private readonly Identity _safe = Identity.New(new SystemRandomSource());

    [Fact]
    public async Task Keys_unopened_for_a_quarter_are_reported_until_opened_regardless_of_automatic_verification()
    {
        var point = await PointAsync(_safe);
        _fixture.Clock.Advance(TimeSpan.FromDays(99));
        await VerifyAsync(point, _fixture.Identity);
        Assert.False(await IsReportedAsync());
        _fixture.Clock.Advance(TimeSpan.FromDays(2));
        Assert.True(await IsReportedAsync());

        await VerifyAsync(point, _fixture.Identity, _safe);

        Assert.False(await IsReportedAsync());
        _fixture.Clock.Advance(TimeSpan.FromDays(101));
        Assert.True(await IsReportedAsync());
    }

    [Fact]
    public async Task A_night_without_captured_keys_does_not_count_as_opening_them()
    {
        await PointAsync(_safe);
        _fixture.Clock.Advance(TimeSpan.FromDays(101));
        await VerifyAsync(await _fixture.NextAsync(), _fixture.Identity);
        await PointAsync(_safe);

        Assert.True(await IsReportedAsync());
    }

    [Fact]
    public async Task Nothing_is_reported_if_the_identity_of_the_point_opens_its_keys_or_keys_are_no_longer_captured()
    {
        await PointAsync(_safe);
        _fixture.Clock.Advance(TimeSpan.FromDays(101));

        await PointAsync(_fixture.Identity, _safe);
        Assert.False(await IsReportedAsync());

        await _fixture.NextAsync();
        Assert.False(await IsReportedAsync());
    }

    [Fact]
    public async Task The_newest_point_whose_keys_were_opened_is_never_pruned()
    {
        await VerifyAsync(await PointAsync(_safe), _fixture.Identity, _safe);
        var opened = await PointAsync(_safe);
        await VerifyAsync(opened, _fixture.Identity, _safe);
        await VerifyAsync(await PointAsync(_safe), _fixture.Identity);
        var newest = await PointAsync(_safe);

        await _fixture.PruneAsync();

        Assert.Equal([opened.Id, newest.Id], await _fixture.IdsAsync());
    }

    [Fact]
    public async Task Use_of_a_single_identity_for_a_quarter_is_reported_until_another_one_opens_a_point()
    {
        _fixture.Others = [_safe.Recipient];
        var point = await _fixture.NextAsync();
        // earlier releases did not record which identity was used
        await _fixture.ProveAsync(point, ProofLevel.Opened, passed: true);
        _fixture.Clock.Advance(TimeSpan.FromDays(200));
        Assert.False(await IsReportedAsync());

        await VerifyAsync(point, _fixture.Identity);
        _fixture.Clock.Advance(TimeSpan.FromDays(99));
        await VerifyAsync(point, _fixture.Identity);
        Assert.False(await IsReportedAsync());
        _fixture.Clock.Advance(TimeSpan.FromDays(2));
        Assert.True(await IsReportedAsync());

        await VerifyAsync(point, _safe);

        Assert.False(await IsReportedAsync());
        _fixture.Clock.Advance(TimeSpan.FromDays(101));
        await VerifyAsync(point, _fixture.Identity);
        Assert.True(await IsReportedAsync());
    }

    [Fact]
    public async Task Where_points_have_a_single_recipient_there_is_no_other_identity_to_try()
    {
        await VerifyAsync(await _fixture.NextAsync(), _fixture.Identity);
        _fixture.Clock.Advance(TimeSpan.FromDays(101));

        Assert.False(await IsReportedAsync());
    }

    [Fact]
    public async Task The_newest_point_that_a_second_identity_opened_is_never_pruned()
    {
        _fixture.Others = [_safe.Recipient];
        var opened = await _fixture.NextAsync();
        await VerifyAsync(opened, _fixture.Identity);
        await VerifyAsync(opened, _safe);
        await VerifyAsync(await _fixture.NextAsync(), _fixture.Identity);
        var newest = await _fixture.NextAsync();

        await _fixture.PruneAsync();

        Assert.Equal([opened.Id, newest.Id], await _fixture.IdsAsync());
    }

    public void Dispose()
    {
        _fixture.Dispose();
        _safe.Dispose();
    }

    private Task<RecoveryPoint> PointAsync(params IReadOnlyList<Identity> keyHolders)
    {
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        return _fixture.PointAsync(
            new BytesSource(KeyFacts.SourceName, ("keys/pki.tar", [1]))
            {
                Facts = new KeyFacts { Bundles = [] }.ToJson(),
                Recipients = [.. keyHolders.Select(identity => identity.Recipient)],
            }
        );
    }

    private async Task VerifyAsync(RecoveryPoint point, params IReadOnlyList<Identity> identities)
    {
        var verifier = new Verifier(_fixture.Store, _fixture.Layout, identities, _fixture.Silent);
        var report = await verifier.VerifyAsync(point, VerificationDepth.Opened, CancellationToken.None);
        await _fixture.ProveAsync(
            point,
            ProofLevel.Opened,
            report.Passed,
            findings: report.Findings,
            openedBy: report.OpenedBy
        );
    }

    private async Task<bool> IsReportedAsync()
    {
        var (listing, now) = (await _fixture.ListAsync(), _fixture.Clock.GetUtcNow());
        var seen = ClusterProtection.Of(_fixture.Layout.Cluster, listing, [], Objective.Default, now);
        return seen.Findings.Any(finding => finding.Code == "keys.unproven");
    }
}
