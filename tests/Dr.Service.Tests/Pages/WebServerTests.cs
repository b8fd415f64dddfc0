using System.Net;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Pages;

public sealed class WebServerTests : IAsyncLifetime
{
    private readonly PageFixture _fixture = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task Browsers_may_run_only_our_own_scripts()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        foreach (var path in new[] { "/", "/nothing", "/api/v1/clusters", "/assets/page.js" })
        {
            using var answer = await visitor.GetAsync(path);
            var policy = answer.Headers.GetValues("Content-Security-Policy").Single();
            Assert.StartsWith("default-src 'none'; script-src 'self';", policy, StringComparison.Ordinal);
            Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
            Assert.Equal("nosniff", answer.Headers.GetValues("X-Content-Type-Options").Single());
        }
    }

    [Theory]
    [InlineData("/clusters/..%2f..%2fetc%2fpasswd", 400)]
    [InlineData("/runbooks/..%2fpage.css", 404)]
    [InlineData("/findings/etcd.unheard-of", 404)]
    [InlineData("/assets/../../dr.yaml", 404)]
    [InlineData("/clusters/production/points/%0aforged", 400)]
    [InlineData("/clusters/production/drills/..%2fpoints", 400)]
    public async Task Path_tricks_are_refused_and_logged_on_one_line(string path, int status)
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();

        using var answer = await visitor.GetAsync(path);

        Assert.Equal(status, (int)answer.StatusCode);
        var line = Assert.Single(_fixture.Log, line => line.Contains("refused GET", StringComparison.Ordinal));
        Assert.DoesNotContain('\n', line);
    }

    [Fact]
    public async Task Refused_requests_are_logged_ten_per_second_with_a_count_of_the_rest()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        for (var request = 0; request < 13; request++)
        {
            using var refused = await visitor.GetAsync("/api/v1/clusters/nobody");
            Assert.Equal(HttpStatusCode.NotFound, refused.StatusCode);
        }

        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromSeconds(1));
        using var later = await visitor.GetAsync("/nothing");

        Assert.Equal(11, _fixture.Log.Count(line => line.Contains("refused GET", StringComparison.Ordinal)));
        Assert.Single(_fixture.Log, line => line.Contains("refused 3 more", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_body_that_is_too_long_is_not_read()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor(PageFixture.Token);
        using var body = new StringContent($"{{\"kind\": \"{new string('x', 20_000)}\"}}", null, "application/json");

        using var answer = await visitor.PostAsync("/api/v1/clusters/production/work", body);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, answer.StatusCode);
        Assert.Contains(_fixture.Log, line => line.Contains("with 413", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_page_is_rendered_once_per_second_regardless_of_request_count_and_query_string()
    {
        await _fixture.StartAsync(keepsPages: true);
        using var visitor = _fixture.Visitor();
        foreach (var path in new[] { "/", "/api/v1/clusters" })
        {
            // why until: a busy machine may need more than that second for two requests
            await Waiting.UntilAsync(
                $"the second one gets {path} as the first did, though a day has passed for whoever makes it",
                TimeSpan.FromSeconds(30),
                async token =>
                {
                    var first = await visitor.GetStringAsync(path, token);
                    _fixture.Programs.Points.Clock.Advance(TimeSpan.FromDays(1));
                    var now = _fixture.Programs.Points.Clock.GetUtcNow().Ticks;
                    return await visitor.GetStringAsync($"{path}?time={now}", token) == first;
                },
                CancellationToken.None
            );
        }
    }

    [Fact]
    public async Task A_foreign_host_name_that_resolves_to_this_machine_is_refused()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        visitor.DefaultRequestHeaders.Host = "evil.example.org";

        Assert.Equal(HttpStatusCode.MisdirectedRequest, (await visitor.GetAsync("/api/v1/clusters")).StatusCode);
    }

    [Theory]
    [InlineData("listen: http://0.0.0.0:8420", "no login method is configured")]
    [InlineData("listen: http://10.0.0.1:8420\n  login: {tokenFile: token, required: false}", "cannot be false")]
    [InlineData("listen: https://127.0.0.1:8420", "service.tls")]
    [InlineData("login: {required: true}", "no login method is configured")]
    public void A_page_that_others_could_misuse_is_refused_before_it_is_served(string service, string mistake)
    {
        _fixture.Programs.Write("dr.yaml", $"{_fixture.Programs.Configuration}service:\n  {service}\n");

        var refused = Assert.Throws<ConfigurationException>(() =>
            DrConfiguration.Read(_fixture.Programs.PathOf("dr.yaml"), _ => null)
        );

        Assert.Contains(mistake, Assert.Single(refused.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_renewed_certificate_is_served_and_an_invalid_one_is_ignored_and_logged_once()
    {
        var first = TestCertificates.Create(_fixture.Programs.Folder, ["127.0.0.1"]);
        File.SetUnixFileMode(first.ServerKeyFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await _fixture.StartAsync("tls: {certificate: server.crt, key: server.key}", "https");
        var before = await ShownAsync();
        Assert.Equal(await File.ReadAllTextAsync(first.ServerCertificateFile), before);

        var second = TestCertificates.Create(_fixture.Programs.Folder, ["127.0.0.1"]);
        Assert.Equal(before, await ShownAsync());
        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromMinutes(1));

        var after = await ShownAsync();
        Assert.Equal(await File.ReadAllTextAsync(second.ServerCertificateFile), after);

        await File.WriteAllTextAsync(second.ServerCertificateFile, "half of one");
        for (var minute = 0; minute < 3; minute++)
        {
            _fixture.Programs.Points.Clock.Advance(TimeSpan.FromMinutes(1));
            Assert.Equal(after, await ShownAsync());
        }

        Assert.Single(
            _fixture.Log,
            line => line.Contains("the previous certificate stays in use", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Without_a_certificate_requests_are_served_and_the_page_warns_until_one_exists()
    {
        var files = TestCertificates.Create(_fixture.Programs.Folder, ["127.0.0.1"]);
        File.SetUnixFileMode(files.ServerKeyFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        var whole = await File.ReadAllTextAsync(files.ServerCertificateFile);
        await File.WriteAllTextAsync(files.ServerCertificateFile, "half of one");
        await _fixture.StartAsync("tls: {certificate: server.crt, key: server.key}", "https");
        _fixture.Dispatcher.Found(new Alert(Severity.Warning, "keys.page", "", "it has no certificate"));
        Assert.NotEqual(whole, await ShownAsync());
        using var visitor = Probe();
        Assert.Contains("keys.page", await visitor.GetStringAsync("/"), StringComparison.Ordinal);

        await File.WriteAllTextAsync(files.ServerCertificateFile, whole);
        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(whole, await ShownAsync());
        await Waiting.UntilAsync(
            "the page says so no more",
            Waiting.WaitTimeout,
            async token =>
            {
                await _fixture.Dispatcher.TurnAsync(token);
                return !(await visitor.GetStringAsync("/", token)).Contains("keys.page", StringComparison.Ordinal);
            },
            CancellationToken.None
        );
    }

    private async Task<string> ShownAsync()
    {
        var shown = "";
        using var client = Probe(certificate => shown = certificate);
        Assert.Equal("alive\n", await client.GetStringAsync("/healthz"));
        return shown;
    }

    /// <summary>Accepts any certificate, as the kubelet does.</summary>
    private HttpClient Probe(Action<string>? see = null) =>
        new(
            new HttpClientHandler
            {
#pragma warning disable MA0039 // why: the test checks which certificate is served, not whether it is trusted
                ServerCertificateCustomValidationCallback = (_, certificate, _, _) =>
                {
                    see?.Invoke(certificate!.ExportCertificatePem());
                    return true;
                },
#pragma warning restore MA0039
            }
        )
        {
            BaseAddress = _fixture.Address,
        };
}
