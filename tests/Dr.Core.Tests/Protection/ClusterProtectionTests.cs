using Dr.Findings;

namespace Dr.Core.Tests.Protection;

public sealed class ClusterProtectionTests : ProtectedStore
{
    [Fact]
    public async Task A_cluster_without_a_point_is_not_protected() =>
        Assert.Equal(["protection.none"], (await SeeAsync()).Findings.Select(finding => finding.Code));

    [Fact]
    public async Task A_new_installation_is_not_late_before_its_first_night_is_over()
    {
        await PointAsync(1000);

        Assert.Empty((await SeeAsync()).Findings);

        Fixture.Clock.Advance(TimeSpan.FromHours(31));
        var late = Assert.Single((await SeeAsync()).Findings);
        Assert.Equal(("protection.rpo-missed", Severity.Critical), (late.Code, late.Severity));
    }

    [Fact]
    public async Task An_application_without_a_proof_is_not_older_than_the_first_point()
    {
        await ProveAsync(await PointAsync(1000), passed: true);
        var due = Fixture.Clock.GetUtcNow().AddHours(-16);
        Fixture.Clock.Advance(TimeSpan.FromHours(1));

        var seen = (await SeeAsync()).WithApplications(
            "volumes",
            [new("shop", [], [], []) { CompleteAsOf = due, ProvenAsOf = due }]
        );

        Assert.Equal(1, (int)seen.ProvenAge!.Value.TotalHours);
    }

    [Fact]
    public async Task Data_loss_is_measured_from_the_newest_proven_point_and_not_from_the_newest()
    {
        await ProveAsync(await PointAsync(1000), passed: true);
        Fixture.Clock.Advance(TimeSpan.FromHours(24));
        await PointAsync(1000);
        Fixture.Clock.Advance(TimeSpan.FromHours(5));

        var seen = await SeeAsync();

        Assert.Equal(29, (int)seen.ProvenAge!.Value.TotalHours);
        Assert.Empty(seen.Findings);
        Fixture.Clock.Advance(TimeSpan.FromHours(2));
        Assert.Equal("protection.rpo-missed", Assert.Single((await SeeAsync()).Findings).Code);
    }

    [Fact]
    public async Task A_point_that_failed_its_proof_is_reported_with_the_reason()
    {
        await ProveAsync(await PointAsync(1000), passed: false);

        var seen = await SeeAsync();

        Assert.Contains("the hashes differ", Assert.Single(seen.Findings).Message, StringComparison.Ordinal);
        Assert.Equal(Severity.Critical, seen.Worst);
    }

    [Fact]
    public async Task An_older_failed_point_is_reported_while_it_exists_and_does_not_put_the_cluster_at_risk()
    {
        var old = await PointAsync(1000);
        await ProveAsync(old, passed: false);
        Fixture.Clock.Advance(TimeSpan.FromHours(24));
        await ProveAsync(await PointAsync(1000), passed: true);

        var reported = Assert.Single((await SeeAsync()).Findings);

        Assert.Equal(
            ("point.damaged", Severity.Warning, $"{old.Id}"),
            (reported.Code, reported.Severity, reported.Subject)
        );
        Assert.Contains("the hashes differ", reported.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_warning_of_a_passed_proof_is_reported_until_a_later_proof_lacks_it()
    {
        var locked = new Finding(Severity.Warning, "proof.secrets-locked", "etcd", "nobody could read the Secrets");
        await ProveAsync(await PointAsync(1000), passed: true, warnings: [locked]);
        Fixture.Clock.Advance(TimeSpan.FromHours(24));
        var next = await PointAsync(1000);
        Assert.Equal(locked, Assert.Single((await SeeAsync()).Findings));

        await ProveAsync(next, passed: true);

        Assert.Empty((await SeeAsync()).Findings);
    }

    [Fact]
    public async Task A_proven_point_dated_in_the_future_hides_no_later_unproven_point()
    {
        var now = Fixture.Clock.GetUtcNow();
        Fixture.Clock.AdjustTime(now.AddYears(1));
        await ProveAsync(await PointAsync(1), passed: true);
        Fixture.Clock.AdjustTime(now);
        await PointAsync(1);
        Fixture.Clock.Advance(TimeSpan.FromHours(31));

        var seen = await SeeAsync();

        Assert.Null(seen.ProvenAge);
        var late = Assert.Single(seen.Findings);
        Assert.Equal("protection.rpo-missed", late.Code);
        Assert.Contains("dr-service backup", late.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unchecked_points_are_reported_until_a_machine_checks_them()
    {
        var point = await PointAsync(1);
        Assert.Empty((await SeeAsync()).Findings);
        Assert.Equal("protection.unchecked", Assert.Single((await SeeAsync(isCheckedHere: false)).Findings).Code);

        await ProveAsync(point, passed: true);
        await PointAsync(1);
        Assert.Empty((await SeeAsync(isCheckedHere: false)).Findings);
    }
}
