using Dr.Findings;
using Dr.Modules.Measurements;
using Dr.Sources.Machines.Grading;

namespace Dr.Sources.Machines.Tests.Grading;

public sealed class SoftwareGradingTests
{
    private static readonly DateTimeOffset s_now = new(2026, 11, 23, 3, 10, 0, TimeSpan.Zero);

    /// <summary>Output of Docker 17.03.</summary>
    private const string Loop = """
        Containers: 0
        Server Version: 17.03.2-ce
        Storage Driver: devicemapper
         Pool Name: docker-253:0-33554626-pool
         Data file: /dev/loop0
         Metadata file: /dev/loop1
         Data Space Used: 11.8 MB
         Data Space Total: 107.4 GB
         Metadata Space Used: 2097 MB
         Metadata Space Total: 2.147 GB
         Data loop file: /var/lib/docker/devicemapper/devicemapper/data
         Metadata loop file: /var/lib/docker/devicemapper/devicemapper/metadata
        Logging Driver: json-file
        """;

    [Fact]
    public void A_pool_on_loop_devices_is_detected_and_reported()
    {
        var docker = DockerFacts.Parse(Loop);

        Assert.Equal(("17.03.2-ce", "devicemapper", true), (docker.Version, docker.StorageDriver, docker.IsLoop));
        Assert.Equal(2.3, docker.ThinPoolFree);
        Assert.Contains(Evaluate(new("a", ["master"]) { Docker = docker }), finding => finding.Code == "docker.loop");
    }

    [Fact]
    public void A_pool_on_a_dedicated_volume_produces_no_finding()
    {
        var docker = DockerFacts.Parse(
            string.Join('\n', Loop.Split('\n').Where(line => !line.Contains("loop", StringComparison.Ordinal)))
        );

        Assert.False(docker.IsLoop);
        Assert.Empty(Evaluate(new("a", ["master"]) { Docker = docker }));
    }

    [Theory]
    [InlineData("worker", "Server:", "docker.silent")]
    [InlineData("rancher", "", "docker.silent")]
    [InlineData("etcd", "", null)]
    [InlineData("worker", "Server Version: 20.10.24\n Storage Driver: vfs", "docker.driver-unfit")]
    [InlineData("rancher", "Server Version: 17.03.2-ce\nStorage Driver: aufs", "docker.driver-unfit")]
    [InlineData("worker", "Server Version: 20.10.24\n Storage Driver: overlay2", null)]
    public void Docker_that_is_stopped_or_has_a_poor_storage_driver_is_reported_on_hosts_that_need_it(
        string role,
        string info,
        string? code
    )
    {
        var host = new HostMeasurement("a", [role]) { Docker = DockerFacts.Parse(info) };

        Assert.Equal(code, Evaluate(host).SingleOrDefault()?.Code);
    }

    [Fact]
    public void Stopped_Docker_produces_no_finding_if_the_run_will_start_it() =>
        Assert.Empty(Evaluate(new("a", ["worker"]) { Docker = DockerFacts.Parse("") }, startsDocker: true));

    [Theory]
    [InlineData(218, "host.systemd-old")]
    [InlineData(219, null)]
    public void A_systemd_older_than_that_of_RHEL_7_is_reported(int version, string? code) =>
        Assert.Equal(code, Evaluate(new("a", ["etcd"]) { SystemdVersion = version }).SingleOrDefault()?.Code);

    [Theory]
    [InlineData(-400, -1, "certificate.expired", Severity.Critical)]
    [InlineData(1, 400, "certificate.too-early", Severity.Critical)]
    [InlineData(-400, 29, "certificate.expires-soon", Severity.Warning)]
    [InlineData(-400, 31, null, null)]
    public void A_certificate_is_graded_by_its_validity_dates(int from, int until, string? code, Severity? severity)
    {
        var findings = Evaluate(
            new("a", ["etcd"])
            {
                Certificates =
                [
                    new("/etc/x.pem") { ValidFrom = s_now.AddDays(from), ValidUntil = s_now.AddDays(until) },
                ],
            }
        );

        Assert.Equal((code, severity), (findings.SingleOrDefault()?.Code, findings.SingleOrDefault()?.Severity));
    }

    [Fact]
    public void A_certificate_that_is_missing_or_issued_for_other_names_is_reported()
    {
        var findings = Evaluate(
            new("a", ["etcd"])
            {
                Certificates =
                [
                    new("/etc/x.pem", "No such file or directory"),
                    new("/etc/y.pem")
                    {
                        ValidFrom = s_now.AddDays(-1),
                        ValidUntil = s_now.AddDays(99),
                        MissingNames = ["10.0.0.11"],
                    },
                ],
            }
        );

        Assert.Equal(["certificate.unusable", "certificate.other-name"], findings.Select(finding => finding.Code));
    }

    [Fact]
    public void A_new_machine_is_not_refused_for_a_certificate_that_is_restored_with_the_keys()
    {
        var host = new HostMeasurement("a", ["etcd"])
        {
            Certificates =
            [
                new("/etc/x.pem", "No such file or directory"),
                new("/etc/y.pem", "No such file or directory"),
            ],
        };

        var findings = SoftwareGrading.Evaluate(host, s_now, path => path == "/etc/x.pem", false);

        Assert.Equal([Severity.Notice, Severity.Critical], findings.Select(finding => finding.Severity));
    }

    [Theory]
    [InlineData(false, false, "certificate.other-name")]
    [InlineData(true, false, "certificate.peer-name")]
    [InlineData(true, true, "certificate.other-name")]
    public void A_certificate_that_peers_reject_cannot_be_accepted_unless_the_restored_keys_replace_it(
        bool isRefused,
        bool comes,
        string code
    )
    {
        var certificate = new CertificateFacts("/etc/x.pem")
        {
            ValidFrom = s_now.AddDays(-1),
            ValidUntil = s_now.AddDays(99),
            MissingNames = ["10.0.0.14"],
            IsRefusedByPeers = isRefused,
        };
        var host = new HostMeasurement("a", ["etcd"]) { Certificates = [certificate] };

        var finding = Assert.Single(SoftwareGrading.Evaluate(host, s_now, _ => comes, false));

        Assert.Equal((Severity.Critical, code), (finding.Severity, finding.Code));
        Assert.DoesNotContain("certificate.peer-name", Acceptance.Acceptable);
    }

    [Fact]
    public void An_accepted_finding_becomes_a_marked_warning_and_a_harmful_one_cannot_be_accepted()
    {
        Finding[] findings =
        [
            new(Severity.Critical, "host.disk-slow", "a", "slow"),
            new(Severity.Critical, "host.disk-slow", "b", "slow"),
            new(Severity.Critical, "etcd.data-present", "a", "data"),
        ];

        var applied = Acceptance.Apply(findings, ["host.disk-slow@a", "etcd.data-present"]);

        Assert.Equal(
            [Severity.Warning, Severity.Critical, Severity.Critical],
            applied.Select(finding => finding.Severity)
        );
        Assert.Equal("slow (accepted)", applied[0].Message);
    }

    private static List<Finding> Evaluate(HostMeasurement host, bool startsDocker = false) =>
        [.. SoftwareGrading.Evaluate(host, s_now, _ => false, startsDocker)];
}
