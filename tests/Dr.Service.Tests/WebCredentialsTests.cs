using System.Net;
using Dr.Service.Alerts;
using Dr.Service.Tests.Pages;
using Dr.Service.Tests.Running;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests;

/// <summary>A problem with the web interface's credentials never causes a missed night.</summary>
public sealed class WebCredentialsTests : IDisposable
{
    private const string Clusters = "/api/v1/clusters";
    private readonly ProgramFixture _fixture = new("page-keys");

    [Fact]
    public async Task With_a_half_renewed_certificate_the_service_starts_on_its_configured_address_and_reports_it()
    {
        var files = TestCertificates.Create(_fixture.Folder, ["127.0.0.1"]);
        File.SetUnixFileMode(files.KeyFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        _fixture.WriteSecret("token", PageFixture.Token);
        const string Tls = "{certificate: server.crt, key: client.key}";
        Configure($"{{listen: 'https://0.0.0.0:0', tls: {Tls}, login: {{tokenFile: token}}}}");

        await using var service = await RunningService.StartAsync(_fixture);

        Assert.Equal(("https", "0.0.0.0"), (service.Address.Scheme, service.Address.Host));
        Assert.Contains(service.Get<AlertDispatcher>().Troubles, trouble => trouble.Code == "keys.page");
        var check = await _fixture.RunAsync(ServiceProgram.RunAsync, "check");
        Assert.Contains("keys.page", check.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_an_unusable_token_the_service_starts_and_refuses_all_logins()
    {
        _fixture.WriteSecret("token", "short");
        Configure("{listen: 'http://127.0.0.1:0', login: {tokenFile: token}}");

        await using var service = await RunningService.StartAsync(_fixture);

        Assert.Equal(HttpStatusCode.OK, await service.AskAsync(HttpMethod.Get, Clusters));
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            await service.AskAsync(HttpMethod.Post, $"{Clusters}/production/pause", "short")
        );
    }

    public void Dispose() => _fixture.Dispose();

    private void Configure(string service) => _fixture.Reconfigure("state: state", $"state: state\nservice: {service}");
}
