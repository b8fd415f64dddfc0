using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery.Running;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

public sealed class DatabaseCloneTests(SharedApiServer shared) : DatabaseObjects(shared)
{
    [Theory]
    [InlineData("""{"backup": {"barmanObjectStore": {"destinationPath": "s3://wal"}}}""", true)]
    [InlineData("""{"plugins": [{"name": "barman"}]}""", true)]
    [InlineData("""{"plugins": [{"name": "barman", "enabled": false}], "backup": {"volumeSnapshot": {}}}""", false)]
    public async Task A_Cluster_that_archives_is_not_written(string spec, bool archives)
    {
        await WriteAsync(Cluster(spec), Instance("db-1", "primary"));

        var plan = await PlanAsync(isClone: true);

        Assert.Equal(archives, plan.RequiredObjects.Selection!.Colliding.Any());
        Assert.Equal(!archives, plan.Claims!.Single().AwaitsOperator);
    }

    [Theory]
    [InlineData(""" "args": ["-c", "archive_command=push --key Xq7v %p"] """, true)]
    [InlineData(""" "args": ["--archive-library=basic_archive"] """, true)]
    [InlineData(
        """ "command": ["sh", "-c", "postgres -c archive_library='' -c archive_command='true && push'"] """,
        true
    )]
    [InlineData(""" "env": [{"name": "SPILO_CONFIGURATION", "value": "{\"archive_command\": \"push\"}"}] """, true)]
    [InlineData(
        """ "env": [{"name": "WAL_S3_BUCKET", "valueFrom": {"secretKeyRef": {"name": "a", "key": "b"}}}] """,
        true
    )]
    [InlineData(""" "envFrom": [{"configMapRef": {"name": "wal"}}] """, true)]
    [InlineData(""" "envFrom": [{"prefix": "CLONE_", "configMapRef": {"name": "wal"}}] """, false)]
    [InlineData(""" "args": ["-c", "archive_command=/bin/true"], "env": [{"name": "WAL_S3_BUCKET"}] """, false)]
    public async Task A_workload_that_archives_stays_stopped(string container, bool archives)
    {
        await WriteAsync(Set(1, container: container), Made.Map(Space, "wal", "WALG_S3_PREFIX"));

        var plan = await PlanAsync(isClone: true);

        Assert.Equal(archives, plan.RequiredObjects.Selection!.Stopped.Any());
        Assert.DoesNotContain("Xq7v", string.Concat(plan.Notices), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("db-1", 1, "", "db")]
    [InlineData("data-pg-0", 0, Owned, "db")]
    [InlineData("data-pg-0", 1, """ "labels": {"cluster-name": "pg"} """, "pg")]
    public async Task A_warning_about_a_claim_omits_the_custom_resource(
        string claim,
        int replicas,
        string metadata,
        string omitted
    )
    {
        var zalando = Made.Object(new("acid.zalan.do", "v1", "postgresql", "postgresqls", true), Space, "pg");
        await WriteAsync(Cluster(), zalando, Claim("db-1", Owned), Claim("data-pg-0"), Set(replicas, metadata));
        var plan = await PlanAsync(isClone: true);
        var folder = Directory.CreateDirectory(Fixture.Runs).FullName;
        await new StagedObjectsWriter(plan.Inventory.RequiredObjects).WriteAsync(Fixture.Archive, folder, Cancellation);
        using var staged = StagedObjects.Open(folder);
        var warning = new Finding(Severity.Warning, Codes.Objects.Collision, $"{Clone}/{claim}", "archives");
        var ended = new Dictionary<string, StepOutcome> { ["files"] = StepOutcome.Of("", warning) };

        var stops = CloneStops.ForFiles(new(plan, plan.Steps[0], folder, 1, ended, Fixture), staged, new(1, 34));

        Assert.EndsWith($"{Clone}/{omitted}", Assert.Single(stops.Omitted.Keys), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_state_of_Patroni_returns_and_may_change_afterwards()
    {
        await WriteEndpointsAsync();

        await RunAsync(await PlanAsync());

        Assert.Equal(
            "7,42,pg-1",
            await KubectlAsync(
                "get endpoints -o jsonpath={..annotations.optime},{..annotations.initialize},{..annotations.sync_standby}"
            )
        );
        await KubectlAsync("annotate endpoints pg pg-sync optime- leader-");
        await KubectlAsync("annotate endpoints pg-config config={}");
        var report = await RunAsync(await PlanAsync());
        Assert.Equal(
            [$"endpoints {Space}/pg-config"],
            report
                .Findings.Where(finding => finding.Code == Codes.Objects.KeptDiffers)
                .Select(finding => finding.Subject)
        );
    }

    [Fact]
    public async Task Endpoints_of_a_clone_lack_the_pods_of_the_original()
    {
        await WriteEndpointsAsync();

        var report = await RunAsync(await PlanAsync(isClone: true));

        Assert.Equal((0, 0), (report.Objects!.Different, report.Objects!.Missing));
        Assert.Equal("192.0.2.3", await KubectlAsync("get endpoints -o jsonpath={..ip}", Clone));
        Assert.Empty(await KubectlAsync("get endpointslice manual -o jsonpath={..addresses}", Clone));
    }

    private Task WriteEndpointsAsync()
    {
        var pod = $$""" "targetRef": {"kind": "Pod", "namespace": "{{Space}}", "name": "pg-0"} """;
        return WriteAsync(
            Made.Service(Space, "pg", """{"ports": [{"port": 5432, "protocol": "TCP", "targetPort": 5432}]}"""),
            Endpoints("pg", """{"leader": "pg-0", "optime": "7"}""", """{"ip": "192.0.2.1"}"""),
            Endpoints("pg-config", """{"initialize": "42"}"""),
            Endpoints("pg-sync", """{"leader": "pg-0", "sync_standby": "pg-1"}"""),
            Endpoints("other", "{}", $$"""{"ip": "192.0.2.2", {{pod}} }, {"ip": "192.0.2.3"}"""),
            Made.Object(
                new("discovery.k8s.io", "v1", "EndpointSlice", "endpointslices", true),
                Space,
                "manual",
                $$""" "addressType": "IPv4", "endpoints": [{"addresses": ["192.0.2.2"], {{pod}} }] """
            )
        );
    }

    private (ResourceType, JsonObject) Endpoints(string name, string annotations, string? addresses = null) =>
        Made.Object(
            ApiTypes.Endpoints,
            Space,
            name,
            addresses is null ? "" : $$""" "subsets": [{"addresses": [{{addresses}}]}] """,
            $"\"annotations\": {annotations}"
        );
}
