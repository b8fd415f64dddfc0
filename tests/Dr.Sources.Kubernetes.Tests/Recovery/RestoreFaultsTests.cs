using System.Globalization;
using System.Net;
using System.Text;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Kubernetes.Planning;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Recovery;

/// <summary>Servers that are overloaded, reject requests, or have concurrent writers.</summary>
public sealed class RestoreFaultsTests(SharedApiServer shared) : IDisposable
{
    private const int Many = 120;
    private readonly ObjectsFixture _fixture = new();
    private readonly ObjectsFixture _other = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task Repeated_429_responses_during_writes_lose_no_object()
    {
        var server = await shared.GetAsync();
        await using var client = server.OpenPlainProxy();
        await using var proxy = FaultProxy.BeforeHttp(client.Endpoint);
        await WriteAsync(_fixture, "storm-1");
        var storm = proxy.Add(
            ProxyFault.Answer(HttpStatusCode.TooManyRequests, 40, TimeSpan.FromSeconds(1), IsWriting)
        );

        var report = await _fixture.RunAsync(Through(server, proxy));

        Assert.Equal(40, storm.Exercised);
        Assert.Empty(report.Findings);
        Assert.Equal((Many + 1, Many + 1), (report.Objects!.Objects, report.Objects!.Equal));
    }

    [Fact]
    public async Task Interrupted_write_requests_are_retried()
    {
        var server = await shared.GetAsync();
        await using var client = server.OpenPlainProxy();
        await using var proxy = FaultProxy.BeforeHttp(client.Endpoint);
        await WriteAsync(_fixture, "storm-2");
        var cut = 0;
        _fixture.Reported = reported =>
        {
            if (reported is { Step: ObjectsSteps.Load } && Interlocked.Exchange(ref cut, 1) == 0)
            {
                proxy.Add(ProxyFault.CutAfter(20_000, ProxyDirection.FromServer));
                proxy.Add(ProxyFault.CutAfter(30_000, ProxyDirection.ToServer));
            }
        };

        var report = await _fixture.RunAsync(Through(server, proxy));

        proxy.AssertAllExercised();
        Assert.Empty(report.Findings);
        Assert.Equal(Many + 1, report.Objects!.Equal);
    }

    [Fact]
    public async Task Objects_rejected_by_a_quota_are_reported_with_a_fix_and_the_rest_is_written()
    {
        var server = await shared.GetAsync();
        var space = await Clusters.NewSpaceAsync(server);
        await server.ApplyAsync(
            $$"""{"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "few", "namespace": "{{space}}"}, "spec": {"hard": {"services": "1"} } }""",
            Cancellation
        );
        await SetStatusAsync(server, space, """{"status": {"hard": {"services": "1"}, "used": {"services": "0"}}}""");
        const string Spec = """{"clusterIP": "None", "ports": [{"port": 80, "protocol": "TCP", "targetPort": 80}]}""";
        await ExportedObjects.WriteAsync(
            [
                Made.Space(space),
                Made.Map(space, "map"),
                Made.Service(space, "one", Spec),
                Made.Service(space, "two", Spec),
            ],
            _fixture.Archive,
            Cancellation
        );

        var report = await _fixture.RunAsync(
            ObjectsFixture.Inventory(server, objects => objects with { Rehearse = RehearsalMode.None })
        );

        var refused = Assert.Single(report.Findings, finding => finding.Code == "objects.refused");
        Assert.Contains("exceeded quota: few", refused.Message, StringComparison.Ordinal);
        Assert.Contains("raise the quota", refused.Hint, StringComparison.Ordinal);
        Assert.Contains(report.Findings, finding => finding.Code == "objects.quota");
        // why: the namespace was there before, and is kept
        Assert.Equal((2, 1, ErrorCode.Degraded), (report.Objects!.Equal, report.Objects!.Missing, report.Outcome));
    }

    [Theory]
    [InlineData(ExistingMode.Update)]
    [InlineData(ExistingMode.Replace)]
    public async Task A_webhook_whose_CA_bundle_has_changed_keeps_the_new_one(ExistingMode mode)
    {
        var server = await shared.GetAsync();
        var type = new ResourceType(
            "admissionregistration.k8s.io",
            "v1",
            "ValidatingWebhookConfiguration",
            "validatingwebhookconfigurations",
            false
        );
        var name = $"renewed-{mode}".ToLowerInvariant();
        var (_, living) = Made.Object(type, null, name, Webhook("TkVX", 7));
        await server.ApplyAsync(living.ToJsonString(), Cancellation);
        await ExportedObjects.WriteAsync(
            [Made.Object(type, null, name, Webhook("T0xE", 5))],
            _fixture.Archive,
            Cancellation
        );

        var report = await _fixture.RunAsync(
            ObjectsFixture.Inventory(server, objects => objects with { Existing = mode })
        );

        const string Fields = "jsonpath={.webhooks[0].clientConfig.caBundle} {.webhooks[0].timeoutSeconds}";
        var found = await server.KubectlAsync(["get", type.Plural, name, "-o", Fields], Cancellation);
        Assert.Equal("TkVX 5", found.Succeeded().Output);
        Assert.Equal((1, 0), (report.Objects!.Equal, report.Objects!.Different));
    }

    [Fact]
    public async Task Two_concurrent_restores_into_one_cluster_give_the_same_result_as_one()
    {
        var server = await shared.GetAsync();
        await WriteAsync(_fixture, "twice");
        File.Copy(_fixture.Archive, _other.Archive);

        var reports = await Task.WhenAll(
            _fixture.RunAsync(ObjectsFixture.Inventory(server)),
            _other.RunAsync(ObjectsFixture.Inventory(server))
        );

        foreach (var report in reports)
        {
            Assert.Empty(report.Findings);
            Assert.Equal(Many + 1, report.Objects!.Equal + report.Objects!.Kept);
        }

        var names = (
            await server.KubectlAsync(["-n", "twice", "get", "configmaps", "-o", "name"], Cancellation)
        ).Succeeded();
        Assert.Equal(Many, names.Output.Split('\n').Count(name => name.Contains("/map-", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_object_changed_or_deleted_before_verification_is_reported_as_damage()
    {
        var server = await shared.GetAsync();
        await WriteAsync(_fixture, "meddled");
        _fixture.Reported = reported =>
        {
            if (reported is { Step: ObjectsSteps.Verify, Kind: RunEventKind.Started })
            {
                MeddleAsync(server).GetAwaiter().GetResult();
            }
        };

        var report = await _fixture.RunAsync(ObjectsFixture.Inventory(server));

        var changed = Assert.Single(report.Findings, finding => finding.Code == "objects.differs");
        Assert.Equal("configmaps meddled/map-001", changed.Subject);
        Assert.Contains("/data/k has another value", changed.Message, StringComparison.Ordinal);
        Assert.Equal(
            "configmaps meddled/map-002",
            Assert.Single(report.Findings, finding => finding.Code == "objects.lost").Subject
        );
        var seen = report.Objects!;
        Assert.Equal((Many - 1, 1, 1), (seen.Equal, seen.Different, seen.Missing));
        Assert.Equal(ErrorCode.Damaged, report.Outcome);
    }

    public void Dispose()
    {
        _fixture.Dispose();
        _other.Dispose();
    }

    // why: it matches a type that does not exist, so it affects no other test
    private static string Webhook(string authority, int seconds) =>
        $$"""
            "webhooks": [{"name": "renewed.shop.example", "admissionReviewVersions": ["v1"], "failurePolicy": "Fail", "sideEffects": "None", "timeoutSeconds": {{seconds}},
              "clientConfig": {"url": "https://nobody.example/", "caBundle": "{{authority}}"},
              "rules": [{"operations": ["CREATE"], "apiGroups": ["nobody.example"], "apiVersions": ["v1"], "resources": ["nothings"], "scope": "*"}]}]
            """;

    private static bool IsWriting(ProxyRequest request) =>
        request.Method == "POST" && request.Path.EndsWith("/configmaps", StringComparison.Ordinal);

    private static Inventory Through(ApiServer server, FaultProxy proxy) =>
        ObjectsFixture.Inventory(
            server,
            objects => objects with { Kubeconfig = server.WriteKubeconfigFor(new Uri($"http://{proxy.Address}")) }
        );

    private static Task WriteAsync(ObjectsFixture fixture, string space) =>
        ExportedObjects.WriteAsync(
            Enumerable
                .Range(0, Many)
                .Select(number => Made.Map(space, string.Create(CultureInfo.InvariantCulture, $"map-{number:d3}")))
                .Prepend(Made.Space(space)),
            fixture.Archive,
            Cancellation
        );

    private static async Task MeddleAsync(ApiServer server)
    {
        string[] change = ["-n", "meddled", "patch", "configmap", "map-001", "-p", """{"data": {"k": "theirs"} }"""];
        (await server.KubectlAsync(change, Cancellation)).Succeeded();
        (await server.KubectlAsync(["-n", "meddled", "delete", "configmap", "map-002"], Cancellation)).Succeeded();
    }

    // why: the controller that would do so does not run beside the tests' server
    private static async Task SetStatusAsync(ApiServer server, string space, string status)
    {
        var path = new Uri($"/api/v1/namespaces/{space}/resourcequotas/few/status", UriKind.Relative);
        using var body = new StringContent(status, Encoding.UTF8, "application/merge-patch+json");
        using var answer = await server.Http.PatchAsync(path, body, Cancellation);
        answer.EnsureSuccessStatusCode();
    }
}
