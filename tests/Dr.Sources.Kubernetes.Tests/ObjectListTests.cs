using System.Net;
using Dr.Infrastructure.KubernetesApi;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>Lists from a real API server are exact despite concurrent changes and faults.</summary>
public sealed class ObjectListTests(SharedApiServer shared, BareServer bare) : IClassFixture<BareServer>
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pages_are_consistent_while_objects_are_created_and_deleted()
    {
        var server = await shared.GetAsync();
        var space = await Clusters.NewSpaceAsync(server, 120);
        using var client = await ConnectAsync(server, pageSize: 20);

        var found = await Clusters.TakeAsync(
            new ObjectList(client, Clusters.ConfigMaps, space),
            async count =>
            {
                if (count % 20 == 0)
                {
                    await DeleteAsync(server, space, Clusters.MapName(119 - (count / 20)));
                    await server.CreateAsync([NewObject.ConfigMap(space, $"map-9{count:d3}", [])], Cancellation);
                }
            }
        );

        Assert.Equal(Enumerable.Range(0, 120).Select(Clusters.MapName), found.Names);
        Assert.True(found.End.Pages >= 6);
        Assert.Single(found.Started);
        Assert.NotEqual("", found.End.ResourceVersion);
    }

    [Fact]
    public async Task Objects_have_their_version_and_kind()
    {
        var server = await shared.GetAsync();
        var space = await Clusters.NewSpaceAsync(server, 1);
        using var client = await Clusters.ConnectAsync(server);

        await foreach (var what in new ObjectList(client, Clusters.ConfigMaps, space).ReadAsync(Cancellation))
        {
            if (what is ListedObject one)
            {
                Assert.Equal(["apiVersion", "kind"], one.ToJson().Select(member => member.Key).Take(2));
                Assert.Equal(("v1", "ConfigMap"), ((string?)one.ToJson()["apiVersion"], (string?)one.ToJson()["kind"]));
            }
        }
    }

    [Fact]
    public async Task An_expired_list_restarts_and_is_exact()
    {
        var server = bare.Server;
        var space = await Clusters.NewSpaceAsync(server, 100);
        using var client = await ConnectAsync(server, pageSize: 10);
        var compacted = false;

        var found = await Clusters.TakeAsync(
            new ObjectList(client, Clusters.ConfigMaps, space),
            async count =>
            {
                if (count == 35 && !compacted)
                {
                    compacted = true;
                    await DeleteAsync(server, space, Clusters.MapName(0));
                    await server.CreateAsync([NewObject.ConfigMap(space, "map-9999", [])], Cancellation);
                    await server.CompactAsync(Cancellation);
                }
            }
        );

        Assert.Equal(Enumerable.Range(1, 99).Append(9999).Select(Clusters.MapName), found.Names);
        Assert.Equal(2, found.Started.Count);
        Assert.Contains("resource version", found.Started[1].Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_list_that_keeps_expiring_is_finally_fetched_without_paging()
    {
        var server = bare.Server;
        var space = await Clusters.NewSpaceAsync(server, 60);
        using var client = await ConnectAsync(server, pageSize: 2);

        var found = await Clusters.TakeAsync(
            new ObjectList(client, Clusters.ConfigMaps, space),
            async count =>
            {
                if (count == 1)
                {
                    await server.CreateAsync(
                        [NewObject.ConfigMap("default", $"other-{Guid.NewGuid()}", [])],
                        Cancellation
                    );
                    await server.CompactAsync(Cancellation);
                }
            }
        );

        Assert.Equal(Enumerable.Range(0, 60).Select(Clusters.MapName), found.Names);
        Assert.Equal((1, 4), (found.End.Pages, found.Started.Count));
    }

    [Fact, Slow]
    public async Task The_list_is_exact_after_the_server_is_killed_and_restarted_mid_list()
    {
        var server = bare.Server;
        var space = await Clusters.NewSpaceAsync(server, 200);
        using var client = await ConnectAsync(server, pageSize: 50);
        var back = Task.CompletedTask;

        var found = await Clusters.TakeAsync(
            new ObjectList(client, Clusters.ConfigMaps, space),
            async count =>
            {
                if (count == 60)
                {
                    await server.KillAsync(Cancellation);
                    back = server.StartAgainAsync(cancellationToken: Cancellation);
                }
            }
        );
        await back;

        Assert.Equal(Enumerable.Range(0, 200).Select(Clusters.MapName), found.Names);
        Assert.True(client.Traffic.Outages > 0);
    }

    [Fact, Slow]
    public async Task A_list_by_a_limited_account_also_survives_a_restart()
    {
        var server = bare.Server;
        var space = await Clusters.NewSpaceAsync(server, 200);
        var kubeconfig = await server.KubeconfigOfAccountAsync(space, "reader", Cancellation);
        await server.ApplyAsync(Accounts.ReaderOf(space, "reader", "configmaps"), Cancellation);
        using var client = await ConnectAsync(kubeconfig, 50);
        var back = Task.CompletedTask;

        var found = await Clusters.TakeAsync(
            new ObjectList(client, Clusters.ConfigMaps, space),
            async count =>
            {
                if (count == 60)
                {
                    await server.KillAsync(Cancellation);
                    back = server.StartAgainAsync(cancellationToken: Cancellation);
                }
            }
        );
        await back;

        Assert.Equal(Enumerable.Range(0, 200).Select(Clusters.MapName), found.Names);
    }

    [Theory]
    [InlineData(2_000)]
    [InlineData(12_000)]
    public async Task An_interrupted_page_is_requested_again_without_duplicates(int bytes)
    {
        var server = await shared.GetAsync();
        var space = await Clusters.NewSpaceAsync(server, 150);
        await using var gateway = server.OpenPlainProxy();
        await using var proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        var kubeconfig = server.WriteKubeconfigFor(new Uri($"http://{proxy.Address}"));
        using var client = await ConnectAsync(kubeconfig, 50);
        proxy.Add(ProxyFault.CutAfter(bytes, ProxyDirection.FromServer));

        var found = await Clusters.TakeAsync(new ObjectList(client, Clusters.ConfigMaps, space));

        Assert.Equal(Enumerable.Range(0, 150).Select(Clusters.MapName), found.Names);
        proxy.AssertAllExercised();
    }

    [Fact]
    public async Task Repeated_429_responses_are_counted_and_retried_after_the_delay_that_the_server_requests()
    {
        var server = await shared.GetAsync();
        var space = await Clusters.NewSpaceAsync(server, 30);
        await using var gateway = server.OpenPlainProxy();
        await using var proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        var kubeconfig = server.WriteKubeconfigFor(new Uri($"http://{proxy.Address}"));
        using var client = await ConnectAsync(kubeconfig, 10);
        proxy.Add(ProxyFault.Answer(HttpStatusCode.TooManyRequests, 2, TimeSpan.FromSeconds(1)));
        proxy.Add(ProxyFault.Answer(HttpStatusCode.ServiceUnavailable, 1, TimeSpan.FromSeconds(1)));

        var found = await Clusters.TakeAsync(new ObjectList(client, Clusters.ConfigMaps, space));

        Assert.Equal(Enumerable.Range(0, 30).Select(Clusters.MapName), found.Names);
        Assert.Equal((3, TimeSpan.FromSeconds(3)), (client.Traffic.Throttled, client.Traffic.ThrottledTime));
        proxy.AssertAllExercised();
    }

    [Fact]
    public async Task Endless_429_responses_give_a_clear_error()
    {
        var server = await shared.GetAsync();
        await using var gateway = server.OpenPlainProxy();
        await using var proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        var kubeconfig = server.WriteKubeconfigFor(new Uri($"http://{proxy.Address}"));
        var options = Clusters.Options(kubeconfig) with { ThrottleTimeout = TimeSpan.FromSeconds(2) };
        using var client = await Clusters.ConnectAsync(options);
        proxy.Add(ProxyFault.Answer(HttpStatusCode.TooManyRequests, 100, TimeSpan.FromSeconds(1)));

        var refused = await Assert.ThrowsAsync<ClusterException>(() =>
            Clusters.TakeAsync(new ObjectList(client, Clusters.ConfigMaps, "default"))
        );

        Assert.Equal(ClusterErrorKind.Busy, refused.Kind);
        Assert.Contains("429", refused.Message, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task An_overloaded_server_eventually_serves_all_lists()
    {
        await using var server = await ApiServer.StartAsync(
            new ApiServerOptions
            {
                Controllers = [],
                ExtraFlags = ["--enable-priority-and-fairness=false", "--max-requests-inflight=1"],
            },
            Cancellation
        );
        var space = await Clusters.NewSpaceAsync(server, 40);
        // why: administrators are never throttled
        var kubeconfig = await server.KubeconfigOfAccountAsync(space, "reader", Cancellation);
        await server.ApplyAsync(Accounts.ReaderOf(space, "reader", "configmaps"), Cancellation);
        using var client = await ConnectAsync(kubeconfig, 10);

        var all = await Task.WhenAll(
            Enumerable.Range(0, 24).Select(_ => Clusters.TakeAsync(new ObjectList(client, Clusters.ConfigMaps, space)))
        );

        Assert.All(all, found => Assert.Equal(40, found.Names.Count));
        Assert.True(client.Traffic.Throttled > 0);
    }

    private static Task<ApiClient> ConnectAsync(ApiServer server, int pageSize) =>
        ConnectAsync(server.Kubeconfig, pageSize);

    private static Task<ApiClient> ConnectAsync(string kubeconfig, int pageSize) =>
        Clusters.ConnectAsync(Clusters.Options(kubeconfig) with { PageSize = pageSize });

    private static async Task DeleteAsync(ApiServer server, string space, string name)
    {
        var path = new Uri($"/api/v1/namespaces/{space}/configmaps/{name}", UriKind.Relative);
        (await server.Http.DeleteAsync(path, Cancellation)).EnsureSuccessStatusCode();
    }
}
