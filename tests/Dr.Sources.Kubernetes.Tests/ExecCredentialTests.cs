using Dr.Infrastructure.KubernetesApi;
using k8s.KubeConfigModels;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Sources.Kubernetes.Tests;

public sealed class ExecCredentialTests
{
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_token_is_cached_until_shortly_before_it_expires()
    {
        using var plugin = Printing("""{"status":{"token":"t","expirationTimestamp":"2030-01-01T02:01:00+02:00"}}""");
        var first = await plugin.GetAuthenticationHeaderAsync(Cancellation);

        _clock.Advance(TimeSpan.FromSeconds(49));
        Assert.Same(first, await plugin.GetAuthenticationHeaderAsync(Cancellation));
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.NotSame(first, await plugin.GetAuthenticationHeaderAsync(Cancellation));
    }

    [Fact]
    public async Task A_token_that_parallel_requests_report_as_rejected_is_renewed_once()
    {
        using var plugin = Printing("""{"status":{"token":"t"}}""");
        var rejected = await plugin.GetAuthenticationHeaderAsync(Cancellation);

        plugin.Discard(rejected);
        var renewed = await plugin.GetAuthenticationHeaderAsync(Cancellation);
        plugin.Discard(rejected);

        Assert.NotSame(rejected, renewed);
        Assert.Same(renewed, await plugin.GetAuthenticationHeaderAsync(Cancellation));
    }

    [Fact]
    public async Task A_plugin_may_return_only_a_client_certificate()
    {
        using var plugin = Printing("""{"status":{"clientCertificateData":"c","clientKeyData":"k"}}""");

        Assert.Null(await plugin.GetAuthenticationHeaderAsync(Cancellation));
        Assert.Equal(("c", "k"), (plugin.Status!.ClientCertificateData, plugin.Status.ClientKeyData));
    }

    [Theory]
    [InlineData("canary")]
    [InlineData("""{"token":"canary"}""")]
    [InlineData("""{"status":{"token":"canary","clientKeyData":"k"}}""")]
    public async Task Invalid_output_is_an_error_that_does_not_quote_it(string output)
    {
        using var plugin = Printing(output);

        var error = await Assert.ThrowsAsync<ClusterException>(() => plugin.GetAuthenticationHeaderAsync(Cancellation));

        Assert.Equal(ClusterErrorKind.Unauthenticated, error.Kind);
        Assert.DoesNotContain("canary", error.ToString(), StringComparison.Ordinal);
    }

    private ExecCredential Printing(string output) =>
        new(
            new ExternalExecution
            {
                ApiVersion = "v1",
                Command = "echo",
                Arguments = [output],
            },
            _clock
        );
}
