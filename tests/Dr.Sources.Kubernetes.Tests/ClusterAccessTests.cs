using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>Authentication, and the errors when it fails. No error contains a token.</summary>
public sealed class ClusterAccessTests(SharedApiServer shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_client_certificate_authenticates_and_the_version_is_detected()
    {
        using var client = await Clusters.ConnectAsync(await shared.GetAsync());

        Assert.Equal(Version.Parse(KubernetesVersion.V134.Number), client.Capabilities.Version);
        Assert.True(client.Capabilities is { ServerSideApply: true, DryRun: true, AggregatedDiscovery: true });
    }

    [Fact]
    public async Task A_service_account_token_authenticates_and_the_server_itself_denies_secrets()
    {
        var server = await shared.GetAsync();
        var space = await Clusters.NewSpaceAsync(server);
        await server.CreateAsync([NewObject.Secret(space, "login", "password", "canary-of-this-test")], Cancellation);
        var kubeconfig = await server.KubeconfigOfAccountAsync(space, "reader", Cancellation);
        await server.ApplyAsync(Accounts.ReaderOf(space, "reader", "configmaps"), Cancellation);
        using var client = await Clusters.ConnectAsync(Clusters.Options(kubeconfig));

        await Clusters.TakeAsync(new ObjectList(client, Clusters.ConfigMaps, space));
        var denied = await Assert.ThrowsAsync<ClusterException>(() =>
            Clusters.TakeAsync(new ObjectList(client, Clusters.Secrets, space))
        );

        Assert.Equal(ClusterErrorKind.Forbidden, denied.Kind);
        Assert.Contains("list secrets", denied.Message, StringComparison.Ordinal);
        Assert.Contains("dr-service rbac", denied.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_expired_token_is_rejected_and_not_printed()
    {
        var server = await shared.GetAsync();
        var past = TimeProvider.System.GetUtcNow().AddMinutes(-1);
        var token = await server.TokenAsync("default", "late", past, Cancellation);

        var refused = await RefusedAsync(server.WriteKubeconfig($"token: {token}"));

        Assert.Equal(ClusterErrorKind.Unauthenticated, refused.Kind);
        AssertNothingOf(token, refused);
    }

    [Fact]
    public async Task An_unsigned_token_is_rejected_and_not_printed()
    {
        var server = await shared.GetAsync();
        const string token = "canary-token-that-nobody-signed";

        var refused = await RefusedAsync(server.WriteKubeconfig($"token: {token}"));

        Assert.Equal(ClusterErrorKind.Unauthenticated, refused.Kind);
        AssertNothingOf(token, refused);
    }

    [Fact, Slow]
    public async Task A_token_file_that_is_renewed_is_read_again_when_its_token_is_refused()
    {
        var server = await shared.GetAsync();
        var now = TimeProvider.System.GetUtcNow();
        var file = server.NewFile("token");
        await File.WriteAllTextAsync(
            file,
            await server.TokenAsync("default", "renewed", now.AddHours(1), Cancellation),
            Cancellation
        );
        using var client = await Clusters.ConnectAsync(Clusters.Options(server.WriteKubeconfig($"tokenFile: {file}")));
        await File.WriteAllTextAsync(
            file,
            await server.TokenAsync("default", "again", now.AddHours(1), Cancellation),
            Cancellation
        );
        string[] delete = ["delete", "serviceaccount", "-n", "default", "renewed"];
        (await server.KubectlAsync(delete, Cancellation)).Succeeded();

        await Waiting.UntilAsync(
            "the server notices that the account is gone, and the client that the file is new",
            TimeSpan.FromSeconds(30),
            async _ =>
            {
                await client.GetJsonAsync("read the version", ApiPath.Version, Cancellation);
                return client.Traffic.Renewals == 1;
            },
            Cancellation
        );
    }

    [Fact]
    public async Task A_command_is_run_again_when_its_token_is_refused()
    {
        var server = await shared.GetAsync();
        var now = TimeProvider.System.GetUtcNow();
        var command = await ExecScript.WriteAsync(
            server,
            await server.TokenAsync("default", "exec", now.AddMinutes(-5), Cancellation),
            await server.TokenAsync("default", "exec", now.AddHours(1), Cancellation)
        );

        using var client = await Clusters.ConnectAsync(Clusters.Options(ExecScript.Kubeconfig(server, command)));

        Assert.Equal(1, client.Traffic.Renewals);
        Assert.Equal(2, await ExecScript.RunsAsync(command));
    }

    [Fact]
    public async Task A_failed_command_is_reported_with_its_output_and_possible_tokens_are_redacted()
    {
        var server = await shared.GetAsync();
        const string token = "eyJhbGciOiJSUzI1NiJ9.canary.of-a-token-in-an-error";
        var command = await ExecScript.WriteFailingAsync(server, $"session is over, token {token} ended");

        var refused = await RefusedAsync(ExecScript.Kubeconfig(server, command));

        // why: it may work again in a minute, whereas errors that need a fix by the user are not retried
        Assert.Equal(ErrorCode.Failed, refused.Code);
        Assert.Contains("session is over", refused.Message, StringComparison.Ordinal);
        AssertNothingOf(token, refused);
    }

    [Fact]
    public async Task A_missing_command_is_reported()
    {
        var server = await shared.GetAsync();

        var refused = await RefusedAsync(ExecScript.Kubeconfig(server, "/nowhere/to/be/found"));

        Assert.Equal(ErrorCode.Usage, refused.Code);
        Assert.Contains("/nowhere/to/be/found", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_with_another_certificate_authority_is_not_trusted()
    {
        var server = await shared.GetAsync();
        using var folder = TestFolder.Create("authority");
        using var other = ApiServerCertificates.Create(folder.Path, ["127.0.0.1"]);
        var text = (await File.ReadAllTextAsync(server.Kubeconfig, Cancellation)).Replace(
            server.Certificates.AuthorityFile,
            other.AuthorityFile,
            StringComparison.Ordinal
        );

        var refused = await RefusedAsync(await WriteAsync(server, text));

        Assert.Equal(ClusterErrorKind.Tls, refused.Kind);
        Assert.Contains(
            "does not come from the configured certificate authority",
            refused.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_server_with_another_name_is_not_trusted_unless_that_name_is_configured()
    {
        var server = await shared.GetAsync();
        await using var proxy = FaultProxy.Before(server.Address, server.Endpoint.Port);
        var moved = (await File.ReadAllTextAsync(server.Kubeconfig, Cancellation)).Replace(
            $"server: {server.Endpoint}",
            $"server: https://{proxy.Address}",
            StringComparison.Ordinal
        );

        var refused = await RefusedAsync(await WriteAsync(server, moved));
        var named = moved.Replace(
            "    server:",
            "    tls-server-name: kubernetes.default.svc\n    server:",
            StringComparison.Ordinal
        );
        using var client = await Clusters.ConnectAsync(Clusters.Options(await WriteAsync(server, named)));

        Assert.Equal(ClusterErrorKind.Tls, refused.Kind);
        Assert.Contains("kubernetes.default.svc", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_context_is_reported_with_the_available_ones()
    {
        var server = await shared.GetAsync();
        var options = Clusters.Options(server.Kubeconfig) with { Context = "production" };

        var refused = await Assert.ThrowsAsync<ClusterException>(() => Clusters.ConnectAsync(options));

        Assert.Equal(ErrorCode.Usage, refused.Code);
        Assert.Contains("'production'", refused.Message, StringComparison.Ordinal);
        Assert.Contains("test", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_cannot_be_reached_is_reported_with_its_address()
    {
        using var subnet = LoopbackSubnet.Claim();
        var server = await shared.GetAsync();

        var refused = await RefusedAsync(server.WriteKubeconfigFor(new Uri($"https://{subnet.Address(9)}:6443")));

        Assert.Equal(ClusterErrorKind.Unreachable, refused.Kind);
        Assert.Contains(subnet.Address(9), refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_does_not_respond_times_out()
    {
        var server = await shared.GetAsync();
        await using var gateway = server.OpenPlainProxy();
        await using var proxy = FaultProxy.BeforeHttp(gateway.Endpoint);
        var options = Clusters.Options(server.WriteKubeconfigFor(new Uri($"http://{proxy.Address}"))) with
        {
            StallTimeout = TimeSpan.FromSeconds(1),
            OutageTimeout = TimeSpan.Zero,
        };
        using var client = await Clusters.ConnectAsync(options);
        proxy.Add(ProxyFault.StallAfter(0, ProxyDirection.FromServer, times: int.MaxValue));

        var silent = await Assert.ThrowsAsync<ClusterException>(() =>
            client.GetJsonAsync("read the version", ApiPath.Version, Cancellation)
        );

        Assert.Equal(ClusterErrorKind.TimedOut, silent.Kind);
        proxy.AssertAllExercised();
    }

    [Fact]
    public async Task A_kubeconfig_that_others_can_read_is_refused_when_it_holds_a_token()
    {
        var server = await shared.GetAsync();
        var file = server.WriteKubeconfig("token: canary");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.OtherRead);

        var refused = await Assert.ThrowsAsync<KeyException>(() => Clusters.ConnectAsync(Clusters.Options(file)));

        Assert.DoesNotContain("canary", refused.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("not: [a, kubeconfig")]
    [InlineData("token: canary: of a broken line")]
    public async Task An_invalid_kubeconfig_is_reported_without_its_content(string text)
    {
        var refused = await RefusedAsync(await WriteAsync(await shared.GetAsync(), text));

        Assert.Equal(ErrorCode.Usage, refused.Code);
        AssertNothingOf("canary", refused);
    }

    private static Task<ClusterException> RefusedAsync(string kubeconfig) =>
        Assert.ThrowsAsync<ClusterException>(() => Clusters.ConnectAsync(Clusters.Options(kubeconfig)));

    private static void AssertNothingOf(string secret, ClusterException refused)
    {
        Assert.DoesNotContain(secret, $"{refused} {refused.Hint} {refused.Status}", StringComparison.Ordinal);
        Assert.NotEmpty(refused.Hint);
    }

    private static async Task<string> WriteAsync(ApiServer server, string text)
    {
        var file = server.NewFile("kubeconfig");
        await File.WriteAllTextAsync(file, text, Cancellation);
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return file;
    }
}
