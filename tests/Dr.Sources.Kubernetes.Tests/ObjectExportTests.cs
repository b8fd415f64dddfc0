using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>Faults and changes during an export from a real API server.</summary>
/// <remarks>It has its own API server, because other classes change the shared one between two exports.</remarks>
public sealed class ObjectExportTests(BareServer bare) : IClassFixture<BareServer>, IDisposable
{
    private readonly ExportFixture _fixture = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_expired_list_restarts_and_the_export_is_exact()
    {
        var server = bare.Server;
        await using var held = await HeldList.CreateAsync(server);
        // why: the compaction would also expire any other list that is between two pages
        var export = _fixture.ExportAsync(held.Through(server.Kubeconfig), new ObjectCaptureOptions { Lists = 1 });

        await held.StandStillAsync();
        await DeleteAsync(server, $"/api/v1/namespaces/{held.Space}/configmaps/map-0000");
        await server.CreateAsync([NewObject.ConfigMap(held.Space, "map-9999", [])], Cancellation);
        await server.CompactAsync(Cancellation);
        held.GoOn();

        var exported = await export;
        Assert.Equal(HeldList.Names.Skip(1).Append("map-9999"), exported.NamesIn(held.Space));
        Assert.Equal(1, exported.Facts.Traffic.Restarts);
        var facts = exported.Facts.Types.Single(type => type.Type == "configmaps");
        Assert.Equal(facts.Listed, facts.Exported + facts.LeftOut.Values.Sum());
    }

    [Fact]
    public async Task The_export_is_exact_after_the_server_is_killed_and_restarted_mid_run()
    {
        var server = bare.Server;
        await using var held = await HeldList.CreateAsync(server);
        var export = _fixture.ExportAsync(held.Through(server.Kubeconfig));

        await held.StandStillAsync();
        await server.KillAsync(Cancellation);
        held.GoOn();
        await server.StartAgainAsync(cancellationToken: Cancellation);

        var exported = await export;
        Assert.Equal(HeldList.Names, exported.NamesIn(held.Space));
        Assert.True(exported.Facts.Traffic.Outages > 0);
    }

    [Fact, Slow]
    public async Task A_token_that_expires_mid_run_is_reloaded_from_its_file()
    {
        var server = bare.Server;
        await using var held = await HeldList.CreateAsync(server);
        var role = await ExportRole.PrintAsync(
            Clusters.Options(server.Kubeconfig),
            [],
            TimeProvider.System,
            Cancellation
        );
        await server.ApplyAsync(role, Cancellation);
        var file = server.NewFile("token");
        var first = await WriteTokenAsync(server, file);
        var export = _fixture.ExportAsync(held.Through(server.WriteKubeconfig($"tokenFile: {file}")));

        await held.StandStillAsync();
        string[] delete = ["-n", ExportRole.Namespace, "delete", "serviceaccount", ExportRole.Name];
        (await server.KubectlAsync(delete, Cancellation)).Succeeded();
        await WriteTokenAsync(server, file);
        // why: a server caches authentication results for some seconds, and a restart clears that cache
        await server.KillAsync(Cancellation);
        held.GoOn();
        await server.StartAgainAsync(cancellationToken: Cancellation);

        var exported = await export;
        Assert.Equal(HeldList.Names, exported.NamesIn(held.Space));
        var late = Clusters.Options(server.WriteKubeconfig($"token: {first}"));
        var refused = await Assert.ThrowsAsync<ClusterException>(() => _fixture.ExportAsync(late));
        Assert.Equal(ClusterErrorKind.Unauthenticated, refused.Kind);
    }

    [Fact]
    public async Task A_type_deleted_mid_run_is_reported_and_the_run_continues()
    {
        var server = bare.Server;
        await server.ApplyAsync(Definition("gadgets", "test.example"), Cancellation);
        (await server.KubectlAsync(["wait", "--for=condition=established", "--all", "crd"], Cancellation)).Succeeded();
        await using var held = await HeldList.CreateAsync(server);
        var export = _fixture.ExportAsync(held.Through(server.Kubeconfig), new ObjectCaptureOptions { Lists = 1 });

        await held.StandStillAsync();
        (await server.KubectlAsync(["delete", "crd", "gadgets.test.example"], Cancellation)).Succeeded();
        held.GoOn();

        var exported = await export;
        Assert.Equal(HeldList.Names, exported.NamesIn(held.Space));
        var finding = Assert.Single(exported.Report.Findings);
        Assert.Equal(("objects.type-gone", "gadgets.test.example"), (finding.Code, finding.Subject));
        Assert.DoesNotContain(exported.Facts.Types, type => type.Type == "gadgets.test.example");
    }

    [Fact]
    public async Task A_type_defined_mid_run_fails_the_export_unless_it_is_not_served()
    {
        const string Type = "latecomers.late.example";
        var connection = Clusters.Options(bare.Server.Kubeconfig);

        var exported = await _fixture.ExportAsync(connection, asked: () => DefineAsync(served: false));
        var failed = await Assert.ThrowsAsync<ClusterException>(() =>
            _fixture.ExportAsync(connection, asked: () => DefineAsync(served: true))
        );

        Assert.StartsWith(
            "unserved: ",
            exported.Report.LeftOut.Single(left => left.What == $"objects: {Type}").Why,
            StringComparison.Ordinal
        );
        Assert.Equal(ClusterErrorKind.Unavailable, failed.Kind);
        Assert.Contains(Type, failed.Message, StringComparison.Ordinal);

        async Task DefineAsync(bool served)
        {
            await bare.Server.ApplyAsync(Definition("latecomers", "late.example", served), Cancellation);
            await Waiting.UntilAsync(
                "the server has seen the definition",
                Waiting.WaitTimeout,
                async token =>
                {
                    var path = new Uri("/apis/late.example/v1", UriKind.Relative);
                    using var answer = await bare.Server.Http.GetAsync(path, token);
                    return answer.IsSuccessStatusCode == served;
                },
                Cancellation
            );
        }
    }

    [Fact]
    public async Task An_unavailable_api_is_reported_by_the_export_and_does_not_block_a_restore()
    {
        await using var server = await ApiServer.StartAsync(new ApiServerOptions { Controllers = [] }, Cancellation);
        using var client = await Clusters.ConnectAsync(server);
        await server.ApplyAsync(ObjectDataset.DownApi, Cancellation);

        ClusterException? down = null;
        await Waiting.UntilAsync(
            "the server serves the API that is down",
            TimeSpan.FromSeconds(60),
            async _ =>
            {
                down =
                    await Record.ExceptionAsync(() => new Discovery(client).ReadAsync(Cancellation))
                    as ClusterException;
                return down is not null;
            },
            Cancellation
        );
        var partial = await _fixture.ExportAsync(Clusters.Options(server.Kubeconfig));
        var target = await TargetCluster.DiscoverAsync(client, Cancellation);

        Assert.Equal(Clusters.ConfigMaps, target.For(Clusters.ConfigMaps));
        Assert.Equal(ClusterErrorKind.Unavailable, down!.Kind);
        Assert.Contains("metrics.shop.example/v1beta1", down.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("apps/v1", down.Message, StringComparison.Ordinal);
        Assert.Contains("APIService", down.Hint, StringComparison.Ordinal);
        var gap = Assert.Single(partial.Report.Findings, finding => finding.IsDegrading);
        Assert.Equal(("objects.type-unlisted", "metrics.shop.example/v1beta1"), (gap.Code, gap.Subject));
    }

    [Fact]
    public async Task A_cancelled_export_leaves_nothing_behind()
    {
        var server = bare.Server;
        await using var held = await HeldList.CreateAsync(server);
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var export = _fixture.ExportAsync(held.Through(server.Kubeconfig), stop: cancel.Token);

        await held.StandStillAsync();
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => export);
        Assert.Empty(Directory.Exists(_fixture.Scratch) ? Directory.GetFileSystemEntries(_fixture.Scratch) : []);
    }

    [Fact]
    public async Task A_suspected_secret_is_handled_according_to_the_policy()
    {
        const string Value = "cAnary!passage42";
        var space = await Clusters.NewSpaceAsync(bare.Server);

        var (refused, redacted, reported) = await ExportLeakAsync(space, Value);

        Assert.Equal(ErrorCode.Failed, refused.Code);
        Assert.Contains($"configmaps {space}/leaky /data/app.conf", refused.Message, StringComparison.Ordinal);
        Assert.Contains("password", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Value, refused.ToString(), StringComparison.Ordinal);
        var file = $"generic/{space}/ConfigMap/leaky.yaml";
        Assert.DoesNotContain(Value, redacted.Files[file], StringComparison.Ordinal);
        Assert.Contains("REDACTED-BY-DR", redacted.Files[file], StringComparison.Ordinal);
        Assert.Contains(Value, reported.Files[file], StringComparison.Ordinal);
        Assert.DoesNotContain("REDACTED-BY-DR", reported.Files[file], StringComparison.Ordinal);
        Assert.All(new[] { redacted, reported }, exported => AssertReported(exported, space, Value));
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>Exports under each policy, with a ConfigMap that contains this password.</summary>
    private async Task<(DrException Refused, Exported Redacted, Exported Reported)> ExportLeakAsync(
        string space,
        string value
    )
    {
        var data = new JsonObject
        {
            ["data"] = new JsonObject { ["app.conf"] = $"user = shop\ndb.password = {value}\n" },
        };
        await bare.Server.CreateAsync([NewObject.ConfigMap(space, "leaky", data)], Cancellation);
        try
        {
            var refused = await Assert.ThrowsAsync<DrException>(() => ExportAsync(LeakPolicy.Block));
            return (refused, await ExportAsync(LeakPolicy.Redact), await ExportAsync(LeakPolicy.Report));
        }
        finally
        {
            // why: the exports of the other tests would be refused too
            await DeleteAsync(bare.Server, $"/api/v1/namespaces/{space}/configmaps/leaky");
        }

        Task<Exported> ExportAsync(LeakPolicy policy) =>
            _fixture.ExportAsync(Clusters.Options(bare.Server.Kubeconfig), new ObjectCaptureOptions { Leaks = policy });
    }

    /// <summary>Asserts that the location of the secret is reported and its value is not.</summary>
    private static void AssertReported(Exported exported, string space, string value)
    {
        Assert.Equal(1, exported.Facts.Leaks["password"]);
        var place = Assert.Single(exported.Contents.Leaks);
        Assert.Equal(($"configmaps {space}/leaky", "password"), (place.Object, place.Kind));
        Assert.DoesNotContain(
            space,
            exported.Report.Facts.ToJsonString() + Findings(exported),
            StringComparison.Ordinal
        );
        Assert.Contains(exported.Reported, line => line.Contains($"{space}/leaky", StringComparison.Ordinal));
        Assert.DoesNotContain(exported.Reported, line => line.Contains(value, StringComparison.Ordinal));
    }

    private static string Findings(Exported exported) =>
        string.Join('\n', exported.Report.Findings.Select(finding => finding.ToString()));

    private static async Task<string> WriteTokenAsync(ApiServer server, string file)
    {
        var until = TimeProvider.System.GetUtcNow().AddHours(1);
        var token = await server.TokenAsync(ExportRole.Namespace, ExportRole.Name, until, Cancellation);
        await File.WriteAllTextAsync(file, token, Cancellation);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return token;
    }

    /// <summary>Creates a pod whose status says that it runs on the machine at that address.</summary>
    private static string Definition(string plural, string group, bool served = true) =>
        $$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: "{{plural}}.{{group}}"}
            spec:
              group: {{group}}
              scope: Namespaced
              names: {plural: {{plural}}, kind: Gadget}
              versions:
              - name: v1
                served: {{(served ? "true" : "false")}}
                storage: true
                schema:
                  openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
            """;

    private static async Task DeleteAsync(ApiServer server, string path) =>
        (await server.Http.DeleteAsync(new Uri(path, UriKind.Relative), Cancellation)).EnsureSuccessStatusCode();
}
