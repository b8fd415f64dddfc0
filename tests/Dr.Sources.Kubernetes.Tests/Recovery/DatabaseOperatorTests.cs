using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

public sealed class DatabaseOperatorTests(SharedApiServer shared) : DatabaseObjects(shared)
{
    private const string Db = "clusters.postgresql.cnpg.io/db";
    private const string Owners = "get pvc -o jsonpath={.items[*].metadata.ownerReferences[*].name}";

    [Theory]
    [InlineData("", "spilo False")]
    [InlineData(Owned, "spilo,postgresql:17 True")]
    public async Task A_claim_has_the_images_of_its_workload_and_its_owner(string owner, string expected)
    {
        await WriteAsync(Cluster(), Set(0, owner), Claim("data-pg-12"), Claim("data-pg-x-0"), Claim("db-1", Owned));

        var claims = (await PlanAsync(isClone: true)).Claims!;
        var images = ClaimImages
            .In(new(Fixture.Archive), [.. claims.Select(claim => claim.Captured)])
            .ToLookup(pair => pair.Claim, pair => pair.Image);

        Assert.Equal(
            [expected, " False", "postgresql:17 True"],
            claims.Select(claim => $"{string.Join(',', images[claim.Captured])} {claim.AwaitsOperator}")
        );
    }

    [Fact]
    public async Task A_hibernated_Cluster_is_not_awaited()
    {
        await WriteAsync(Cluster(metadata: """ "annotations": {"cnpg.io/hibernation": "on"} """), Claim("db-1", Owned));

        Assert.False((await PlanAsync()).Claims!.Single().AwaitsOperator);
    }

    [Fact]
    public async Task A_new_Cluster_finds_claims_without_an_owner_and_no_Services()
    {
        var service = Made.Object(Made.Services, Space, "db-rw", """ "spec": {"ports": [{"port": 5432}]} """, Owned);
        var settings = Made.Object(Made.Maps, Space, "app", $$""" "data": {"host": "db-rw.{{Space}}"} """);
        await WriteAsync(Cluster(), Instance("db-1", "primary"), service, settings);

        var report = await RunAsync(await PlanAsync(isClone: true));

        Assert.Equal((0, 0), (report.Objects!.Different, report.Objects!.Missing));
        Assert.DoesNotContain(
            report.Findings,
            finding => finding.Message.Contains("Cluster db", StringComparison.Ordinal)
        );
        Assert.Empty(await KubectlAsync(Owners, Clone));
        Assert.Empty(await KubectlAsync("get services -o name", Clone));
        Assert.Equal($"db-rw.{Clone}", await KubectlAsync("get cm app -o jsonpath={.data.host}", Clone));
        Assert.False((await PlanAsync(isClone: true)).Claims!.Single().AwaitsOperator);
    }

    [Theory]
    [InlineData("db-2", "on", "db-1 db-2", "db-1", false)]
    [InlineData("db-3", "on", "db-1 db-2", "db-1", false)]
    [InlineData("db-2", "on", "db-1", "db-2", true)]
    [InlineData("db-2", "off", "db-1 db-2", "db-2", true)]
    [InlineData("db-2", "on", "", "db-2", false)]
    public async Task A_hibernated_Cluster_gets_the_restored_primary_unless_its_own_has_newer_data(
        string primary,
        string hibernation,
        string filled,
        string expected,
        bool warns
    )
    {
        await WriteAsync(Cluster(), Instance("db-1", "primary"), Instance("db-2", "replica"));
        await RunAsync(await PlanAsync());
        await KubectlAsync(
            $$$"""patch {{{Db}}} --subresource=status --type=merge -p {"status":{"currentPrimary":"{{{primary}}}","targetPrimary":"{{{primary}}}"}}"""
        );
        await KubectlAsync($"annotate {Db} cnpg.io/hibernation={hibernation}");
        var plan = await PlanAsync(ExistingMode.Replace);
        plan.Claims =
        [
            .. plan.Claims!.Select(claim =>
                claim with
                {
                    HasFiles = filled.Split(' ').Contains(claim.Name.Split('/')[1]),
                }
            ),
        ];

        var report = await RunAsync(plan);

        Assert.Equal(
            $"{expected},{expected}",
            await KubectlAsync($"get {Db} -o jsonpath={{.status.currentPrimary}},{{.status.targetPrimary}}")
        );
        Assert.Equal(warns, report.Findings.Any(finding => finding.Code == Codes.Objects.KeptDiffers));
        Assert.Equal("db db", await KubectlAsync(Owners));
    }
}
