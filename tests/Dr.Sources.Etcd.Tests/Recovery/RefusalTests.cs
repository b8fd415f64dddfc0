using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Machines.Planning;
using Dr.Sources.MySql.Planning;
using Dr.Testing;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>Cases in which a restore refuses to start and changes nothing.</summary>
[Collection(RestoreCollection.Name)]
public sealed class RefusalTests(EtcdSourceFixture source)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private RestoreSource File35 => new RestoreSource.FromFile(source.File35);

    [Fact]
    public async Task Hosts_without_faults_are_measured_and_accepted()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);

        var report = await fixture.Restore.PreflightAsync(fixture.Inventory, File35, [], Cancellation);

        Assert.False(report.Refused);
        Assert.All(report.Hosts, host => Assert.Equal(("3.5.16", true), (host.EtcdVersion, host.CanBump)));
        Assert.All(report.Hosts, host => Assert.True(host is { Cores: > 0, MemoryBytes: > 0, FreeBytes: > 0 }));
        Assert.Contains(report.Hosts, host => host.SyncP99 is > 0 and < 10_000);
    }

    [Fact]
    public async Task An_old_data_directory_is_refused_by_name_and_left_alone()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var old = Path.Combine(Directory.CreateDirectory(fixture.DataDirectory(3)).FullName, "member");
        await File.WriteAllTextAsync(old, "precious", Cancellation);

        var error = await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, Cancellation));

        Assert.Equal(ErrorCode.Failed, error.Code);
        Assert.Contains(fixture.DataDirectory(3), error.Message, StringComparison.Ordinal);
        Assert.Equal("precious", await File.ReadAllTextAsync(old, Cancellation));
        Assert.False(Directory.Exists(fixture.DataDirectory(0)));
        Assert.False(File.Exists(HostSteps.ClaimFile(fixture.Inventory.Hosts[0])));
    }

    [Fact]
    public async Task A_quota_smaller_than_the_file_is_refused_in_preflight_and_in_the_plan()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35, "quotaBytes: 512KiB");

        var report = await fixture.Restore.PreflightAsync(fixture.Inventory, File35, [], Cancellation);
        var error = await Assert.ThrowsAsync<DrException>(() => fixture.PlanAsync(File35, Cancellation));

        Assert.Contains(
            report.Findings,
            finding => finding is { Severity: Severity.Critical, Code: "etcd.quota-too-small" }
        );
        Assert.Equal(ErrorCode.Usage, error.Code);
    }

    [Fact]
    public async Task A_second_run_on_the_same_hosts_fails_and_names_the_run_that_holds_them()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        Exception? second = null;
        fixture.OnEvent = happened =>
        {
            if (happened is { Step: EtcdSteps.Stage, Kind: Dr.Runs.RunEventKind.Started })
            {
                fixture.OnEvent = _ => { };
                second = Record.Exception(() => fixture.RunAsync(File35, Cancellation).GetAwaiter().GetResult());
            }
        };

        var report = await fixture.RunAsync(File35, Cancellation);

        var held = Assert.IsType<LeaseHeldException>(second);
        Assert.Equal(ErrorCode.LeaseHeld, held.Code);
        Assert.Contains($"dr-restore resume {report.Run}", held.Hint, StringComparison.Ordinal);
        EtcdRestoreTests.AssertWhole(report);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_resumable_run_is_reported_before_other_obstacles_to_a_second_run(bool withEtcd)
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35, size: 1);
        using var points = new PointFixture();
        var etcd = new BytesSource("etcd", ("etcd/snapshot.db", [1]))
        {
            Facts = new()
            {
                ["revision"] = 1,
                ["dbSize"] = 1,
                ["snapshotSize"] = 1,
            },
        };
        // why: unreadable facts fail the plan at the same stage as a schema that has tables
        var point = await points.PointAsync(etcd, new BytesSource("mysql", ("mysql/a", [1])));
        var reader = new PointReader(points.Store, points.Layout, [points.Identity]);
        var inventory = fixture.Inventory with
        {
            Etcd = withEtcd ? fixture.Inventory.Etcd : null,
            MySql = new MySqlInventory { User = "root" },
            Services = withEtcd ? null : new ServicesInventory([]),
        };
        var (run, path) = (RunId.Parse("run-20261122T031000Z-7f3a9c"), HostSteps.ClaimFile(inventory.Hosts[0]));

        await Assert.ThrowsAsync<IntegrityException>(PlanAsync);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, new HostClaim(run, DateTimeOffset.UnixEpoch, "here").ToText(), Cancellation);
        var held = await Assert.ThrowsAsync<LeaseHeldException>(PlanAsync);

        Assert.Contains($"dr-restore resume {run}", held.Hint, StringComparison.Ordinal);

        Task PlanAsync() =>
            fixture.Restore.PlanAsync(inventory, new RestoreSource.FromPoint(point, reader), [], Cancellation);
    }

    [Fact]
    public async Task An_old_member_that_still_answers_is_refused()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 }, Cancellation);
        await using var fixture = new RestoreFixture(EtcdVersion.V35, $"oldEndpoints: [{cluster.Endpoints[0]}]");

        var error = await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, Cancellation));

        Assert.Contains(cluster.Endpoints[0], error.Message, StringComparison.Ordinal);
        Assert.Contains("stop that member", error.Hint, StringComparison.Ordinal);
        Assert.True(await cluster.AnswersAsync(0, Cancellation));
    }

    /// <summary>If Dr cannot prove that the old cluster is down, it must not assume so.</summary>
    [Theory, Slow]
    [InlineData("https", false)]
    [InlineData("http", false)]
    [InlineData("https", true)]
    public async Task An_old_member_that_requires_certificates_or_hangs_is_refused_too(string scheme, bool hangs)
    {
        await using var cluster = await EtcdCluster.StartAsync(
            new EtcdClusterOptions { Members = 1, Tls = true },
            Cancellation
        );
        var endpoint = $"{scheme}://{new Uri(cluster.Endpoints[0]).Authority}";
        await using var fixture = new RestoreFixture(EtcdVersion.V35, $"oldEndpoints: [{endpoint}]");
        if (hangs)
        {
            await cluster.PauseMemberAsync(0, Cancellation);
        }

        var error = await Assert.ThrowsAsync<DrException>(() => fixture.RunAsync(File35, Cancellation));

        Assert.Contains($"an old member still answers at {endpoint}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Certificates_that_the_same_run_restores_need_not_exist_yet()
    {
        await using var fixture = new RestoreFixture(
            EtcdVersion.V35,
            "tls: {ca: /none/ca.crt, certificate: /none/x.crt, key: /none/x.key}"
        );
        var inventory = fixture.Inventory with
        {
            Keys = new KeysInventory
            {
                Bundles = new Dictionary<string, IReadOnlyList<string>> { ["etcd"] = ["etcd-1"] },
            },
        };

        var whole = await fixture.Restore.PreflightAsync(inventory, null, [], Cancellation);
        var alone = await fixture.Restore.PreflightAsync(inventory, null, [RestoreParts.Etcd], Cancellation);

        Assert.Equal((3, 12), Missing(whole));
        Assert.Equal((0, 15), Missing(alone));

        static (int Coming, int Lacking) Missing(PreflightReport report)
        {
            var missing = report.Findings.Where(finding => finding.Code == "certificate.unusable").ToList();
            return (
                missing.Count(finding => finding is { Severity: Severity.Notice, Subject: "etcd-1" }),
                missing.Count(finding => finding.Severity == Severity.Critical)
            );
        }
    }

    [Fact]
    public async Task A_certificate_that_the_other_members_reject_is_refused_regardless_of_accepted_findings()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var folder = Directory.CreateDirectory(fixture.File("tls")).FullName;
        var files = TestCertificates.Create(folder, Enumerable.Range(1, 4).Select(fixture.Address));
        fixture.Configure(
            $"tls: {{ca: {files.AuthorityFile}, certificate: {files.ServerCertificateFile}, key: {files.ServerKeyFile}}}"
        );
        fixture.Configure(setup => setup with { Accepted = ["certificate.other-name"] });

        var report = await fixture.Restore.PreflightAsync(fixture.Inventory, null, [], Cancellation);

        var finding = Assert.Single(report.Findings, finding => finding.Severity == Severity.Critical);
        Assert.Equal(("certificate.peer-name", "etcd-5"), (finding.Code, finding.Subject));
    }

    [Fact]
    public async Task A_port_that_is_taken_is_refused()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        using var listener = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Parse(fixture.Address(2)), 2380);
        listener.Start();

        var report = await fixture.Restore.PreflightAsync(fixture.Inventory, null, [], Cancellation);

        var finding = Assert.Single(report.Findings, finding => finding.Severity == Severity.Critical);
        Assert.Equal(
            ("host.port-taken", "etcd-2", Severity.Critical),
            (finding.Code, finding.Subject, finding.Severity)
        );
    }

    [Fact]
    public async Task Planning_fails_if_no_identity_can_decrypt_the_point()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        using var points = new PointFixture();
        var point = await points.PointAsync(
            new BytesSource("etcd", ("etcd/snapshot.db", [1]))
            {
                Facts = new()
                {
                    ["revision"] = 42,
                    ["dbSize"] = 1,
                    ["snapshotSize"] = 1,
                },
            }
        );
        var stranger = new PointReader(points.Store, points.Layout, []);

        await Assert.ThrowsAsync<KeyException>(() =>
            fixture.PlanAsync(new RestoreSource.FromPoint(point, stranger), Cancellation)
        );
    }

    [Fact]
    public async Task A_data_directory_that_cannot_be_renamed_is_refused()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        Directory.CreateDirectory(Path.GetDirectoryName(fixture.DataDirectory(1))!);
        Directory.CreateSymbolicLink(
            fixture.DataDirectory(1),
            Directory.CreateDirectory(fixture.File("disk")).FullName
        );

        var report = await fixture.Restore.PreflightAsync(fixture.Inventory, null, [], Cancellation);

        var finding = Assert.Single(report.Findings, finding => finding.Severity == Severity.Critical);
        Assert.Equal(("etcd.data-mounted", "etcd-2"), (finding.Code, finding.Subject));
    }

    [Fact]
    public async Task Missing_tools_are_a_finding_for_every_host_and_planning_fails()
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        fixture.Script("etcd", "exit 1");

        var report = await fixture.Restore.PreflightAsync(fixture.Inventory, null, [], Cancellation);
        await Assert.ThrowsAnyAsync<DrException>(() => fixture.PlanAsync(File35, Cancellation));

        Assert.Equal(5, report.Findings.Count(finding => finding.Code == "etcd.tools-missing"));
    }
}
