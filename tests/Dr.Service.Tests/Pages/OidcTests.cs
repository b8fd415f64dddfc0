using System.IdentityModel.Tokens.Jwt;
using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;

namespace Dr.Service.Tests.Pages;

/// <summary>A small OpenID provider on this machine: its document, its key, and tokens of many kinds.</summary>
public sealed class OidcTests : IAsyncLifetime
{
    private readonly PageFixture _fixture = new();
    private readonly RsaSecurityKey _key = new(RSA.Create(2048)) { KeyId = "one" };
    private readonly RsaSecurityKey _foreign = new(RSA.Create(2048)) { KeyId = "one" };
    private WebApplication _provider = null!;

    private string Authority => _provider.Urls.Single();

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        _provider = builder.Build();
        _provider.MapGet(
            "/.well-known/openid-configuration",
            () => Results.Json(new { issuer = Authority, jwks_uri = $"{Authority}/keys" })
        );
        var key = JsonWebKeyConverter.ConvertFromRSASecurityKey(new RsaSecurityKey(_key.Rsa.ExportParameters(false)));
        _provider.MapGet(
            "/keys",
            () =>
                Results.Json(
                    new
                    {
                        keys = new[]
                        {
                            new
                            {
                                kty = "RSA",
                                kid = "one",
                                n = key.N,
                                e = key.E,
                            },
                        },
                    }
                )
        );
        await _provider.StartAsync();
        await _fixture.StartAsync($"login: {{required: true, oidc: {{authority: '{Authority}', audience: dr}}}}");
    }

    public async ValueTask DisposeAsync()
    {
        await _fixture.DisposeAsync();
        await _provider.DisposeAsync();
    }

    [Fact]
    public async Task Only_users_authenticated_by_the_provider_can_run_actions_under_their_name()
    {
        Assert.Equal(HttpStatusCode.Accepted, await OrderAsync(TokenFor("dr", _key)));
        Assert.Equal(["Backup of production"], _fixture.Schedule.Orders);
        Assert.Contains(_fixture.Log, line => line.Contains("anna asked for backup", StringComparison.Ordinal));

        Assert.Equal(HttpStatusCode.Unauthorized, await OrderAsync(TokenFor("another", _key)));
        Assert.Equal(HttpStatusCode.Unauthorized, await OrderAsync(TokenFor("dr", _foreign)));
        Assert.Equal(HttpStatusCode.Unauthorized, await OrderAsync(TokenFor("dr", _key, hours: -2)));
        Assert.Single(_fixture.Schedule.Orders);
        Assert.Contains(_fixture.Log, line => line.Contains("wrong login token from", StringComparison.Ordinal));
    }

    private async Task<HttpStatusCode> OrderAsync(string token)
    {
        using var visitor = _fixture.Visitor(token);
        using var answer = await visitor.PostAsJsonAsync("/api/v1/clusters/production/work", new { kind = "backup" });
        return answer.StatusCode;
    }

    private string TokenFor(string audience, RsaSecurityKey key, int hours = 1)
    {
        // why: the library that validates it uses the system clock
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        return new JwtSecurityTokenHandler().WriteToken(
            new JwtSecurityToken(
                Authority,
                audience,
                [new Claim("preferred_username", "anna")],
                now.AddHours(-3),
                now.AddHours(hours),
                new SigningCredentials(key, SecurityAlgorithms.RsaSha256)
            )
        );
    }
}
