using System.Text.Json.Nodes;
using Dr.Application.Proving;
using Dr.Application.Tests.Planning;
using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.MySql.Planning;
using Dr.Testing.Points;

namespace Dr.Application.Tests.Proving;

/// <summary>When a point counts as proven. This rule must be strict.</summary>
public sealed class TrialVerdictTests : IDisposable
{
    private static readonly EtcdObservation s_etcd = new(5, 5, 100, 200, "etcd-1", 7, 42);
    private static readonly MySqlObservation s_mysql = new("MariaDB", ["cattle"], 3, 9, 0, 0, 0, 0, 0, 0, 3, 3);
    private static readonly string[] s_both = ["etcd", "mysql"];
    private readonly PointFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task All_data_restored_and_equal_is_proven() =>
        Assert.True(await EvaluateAsync(Report(s_etcd, s_mysql)));

    [Fact]
    public async Task One_data_part_alone_proves_nothing()
    {
        Assert.Null(await EvaluateAsync(Report(s_etcd, null)));
        Assert.Null(await EvaluateAsync(Report(null, s_mysql)));
    }

    [Fact]
    public async Task Data_that_could_not_be_compared_is_neither_proven_nor_damaged()
    {
        Assert.Null(await EvaluateAsync(Report(s_etcd with { Hash = null }, s_mysql)));
        Assert.Null(await EvaluateAsync(Report(s_etcd with { Healthy = 4 }, s_mysql)));
        Assert.Null(await EvaluateAsync(Report(s_etcd, s_mysql with { Equal = 2 })));
        Assert.Null(await EvaluateAsync(Report(s_etcd, s_mysql with { Tables = 0, Equal = 0 })));
    }

    [Fact]
    public async Task Damage_fails_the_trial_even_if_everything_else_passes()
    {
        var damage = new Finding(Severity.Critical, "proof.keyspace-differs", "etcd", "another hash")
        {
            IsDamage = true,
        };

        Assert.False(await EvaluateAsync(Report(s_etcd, s_mysql) with { Damaged = true }));
        Assert.False(await EvaluateAsync(Report(s_etcd, s_mysql), damage));
    }

    [Fact]
    public async Task Any_doubt_prevents_a_proven_verdict() =>
        Assert.Null(
            await EvaluateAsync(
                Report(s_etcd, s_mysql),
                new Finding(Severity.Critical, "proof.objects-missing", "pods", "none are served")
            )
        );

    [Fact]
    public async Task A_restored_cluster_that_takes_no_write_is_not_proven()
    {
        var canary = new Finding(Severity.Critical, "etcd.canary-failed", "etcd", "no write was taken");

        Assert.Null(await EvaluateAsync(Report(s_etcd, s_mysql) with { OutcomeFindings = [canary] }));
    }

    [Fact]
    public async Task A_problem_with_the_machines_of_a_drill_does_not_count_against_the_point()
    {
        var slow = new Finding(Severity.Warning, "host.disk-slow", "node-1", "a slow disk");
        var orphans = new Finding(Severity.Warning, "mysql.orphans", "cattle.host", "2 rows have no parent");
        var report = Report(s_etcd, s_mysql) with { Findings = [slow, orphans], OutcomeFindings = [orphans] };

        var trial = await TryAsync(Plans.Of(), report, s_both);

        Assert.Equal([slow, orphans], trial.Findings);
        Assert.Equal([orphans], trial.OutcomeFindings());
    }

    [Theory]
    [InlineData(Severity.Notice, null)]
    [InlineData(Severity.Warning, ErrorCode.Degraded)]
    public async Task A_warning_about_the_point_sets_the_exit_code_and_leaves_it_proven(
        Severity severity,
        ErrorCode? code
    )
    {
        var slow = new Finding(Severity.Warning, "host.disk-slow", "node-1", "a slow disk");
        var alarm = new Finding(severity, "etcd.alarm-survived", "etcd", "NOSPACE");
        var report = Report(s_etcd, s_mysql) with { Findings = [slow, alarm], OutcomeFindings = [alarm] };

        var trial = await TryAsync(Plans.Of(), report, s_both);

        Assert.Equal((true, code), (trial.Passed, trial.Outcome));
    }

    [Theory]
    [InlineData("etcd")]
    [InlineData("mysql")]
    public async Task An_empty_capture_proves_nothing_and_is_reported_as_such(string part)
    {
        var (keys, tables) = part == "etcd" ? (0, 3) : (7, 0);
        var report = Report(s_etcd with { Keys = keys }, s_mysql with { Tables = tables, Equal = tables });

        var trial = await TryAsync(Plans.Of(), report, s_both);

        Assert.Null(trial.Passed);
        var finding = Assert.Single(trial.Findings);
        Assert.Equal(("proof.empty", part), (finding.Code, finding.Subject));
    }

    [Fact]
    public async Task Tables_without_a_row_prove_nothing() =>
        Assert.Null(await EvaluateAsync(Report(s_etcd, s_mysql with { Rows = 0 })));

    [Fact]
    public async Task An_export_without_objects_proves_nothing_though_it_was_read()
    {
        var none = new BytesSource("objects", ("objects/data", [1])) { Facts = new JsonObject { ["objects"] = 0 } };
        var point = await _fixture.PointAsync(Source("mysql"), none);
        var read = new CoveredPart("objects", "0 objects read");

        var trial = TrialVerdict.Evaluate(point.Manifest, Plans.Of(), Report(null, s_mysql), read, []);

        Assert.Null(trial.Passed);
        Assert.Equal("proof.empty", Assert.Single(trial.Findings).Code);
    }

    [Theory]
    [InlineData(7, true)]
    [InlineData(7, false)]
    [InlineData(0, true)]
    public async Task Keys_of_the_v2_store_are_data_too(long keys, bool cameBack)
    {
        var plan = Plans.Of(Plans.Source with { HasV2Keys = true });
        plan = plan with { Etcd = plan.RequiredEtcd with { ServesV2 = cameBack } };

        var trial = await TryAsync(plan, Report(s_etcd with { Keys = keys }, null), ["etcd"]);

        bool? expected = cameBack ? true : null;
        Assert.Equal(expected, trial.Passed);
    }

    [Fact]
    public async Task Objects_that_no_etcd_snapshot_covers_must_be_checked_too()
    {
        string[] sources = ["mysql", "objects"];
        var report = Report(null, s_mysql);

        Assert.Null((await TryAsync(Plans.Of(), report, sources)).Passed);
        Assert.True((await TryAsync(Plans.Of(), report, sources, new CoveredPart("objects", "read"))).Passed);
        Assert.True((await TryAsync(Plans.Of(), report, ["mysql"])).Passed);
        Assert.True((await TryAsync(Plans.Of(), Report(s_etcd, s_mysql), [.. sources, "etcd"])).Passed);
    }

    [Theory]
    [InlineData("finished", true)]
    [InlineData("not-selected", null)]
    public async Task Objects_are_proven_by_restoring_all_of_them_and_not_by_a_selection(string leftOut, bool? expected)
    {
        var seen = new ObjectsObservation("", 9, 9, 0, 0, 0, 0, 0, new Dictionary<string, int> { [leftOut] = 1 }, 0);

        var trial = await TryAsync(Plans.Of(), Report(null, null) with { Objects = seen }, ["objects"]);

        Assert.Equal(expected, trial.Passed);
    }

    [Theory]
    [InlineData(2, ExistingMode.Keep, true)]
    [InlineData(8, ExistingMode.Keep, null)]
    [InlineData(0, ExistingMode.Update, null)]
    public async Task Objects_that_a_cluster_held_before_a_drill_are_not_proven_by_it(
        int kept,
        ExistingMode existing,
        bool? expected
    )
    {
        var inventory = Plans.Inventory() with { Objects = new ObjectsInventory { Existing = existing } };
        var seen = new ObjectsObservation("", 10, 10 - kept, 0, 0, kept, 0, 0, new Dictionary<string, int>(), 0);
        var report = Report(null, null) with { Objects = seen };

        var trial = await TryAsync(Plans.Of(inventory: inventory), report, ["objects"]);

        Assert.Equal(expected, trial.Passed);
        Assert.Equal(expected is null, trial.Findings.Any(finding => finding.Code == "drill.cluster-used"));
    }

    private async Task<bool?> EvaluateAsync(RestoreReport report, params IReadOnlyList<Finding> findings) =>
        (await TryAsync(Plans.Of(), report, s_both, findings: findings)).Passed;

    private async Task<TrialReport> TryAsync(
        RestorePlan plan,
        RestoreReport report,
        IReadOnlyList<string> sources,
        CoveredPart? asked = null,
        IReadOnlyList<Finding>? findings = null
    )
    {
        var point = await _fixture.PointAsync([.. sources.Select(Source)]);
        return TrialVerdict.Evaluate(point.Manifest, plan, report, asked, findings ?? []);
    }

    private static BytesSource Source(string name) => new(name, ($"{name}/data", [1])) { Facts = new JsonObject() };

    private RestoreReport Report(EtcdObservation? etcd, MySqlObservation? mysql) =>
        new()
        {
            Run = RunId.New(_fixture.Clock, _fixture.Random),
            Cluster = _fixture.Layout.Cluster,
            Origin = new RestoreOrigin(File: "/a"),
            Degraded = false,
            Damaged = false,
            Steps = [],
            Seconds = 1,
            Findings = [],
            Etcd = etcd,
            MySql = mysql,
        };
}
