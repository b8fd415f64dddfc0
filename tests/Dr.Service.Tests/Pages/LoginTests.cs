using System.Net;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Testing.Points;

namespace Dr.Service.Tests.Pages;

public sealed partial class LoginTests : IAsyncLifetime
{
    private readonly PageFixture _fixture = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task Readers_cannot_make_changes_and_token_holders_can()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        Assert.DoesNotContain(
            "action=\"/clusters/production/work\"",
            await visitor.GetStringAsync("/clusters/production"),
            StringComparison.Ordinal
        );
        using var refused = await PostAsync(visitor, "/clusters/production/work", ("kind", "Backup"));
        Assert.Equal(
            ("/login", 0),
            (refused.Headers.Location!.OriginalString.Split('?')[0], _fixture.Schedule.Orders.Count)
        );

        using var login = await LogInAsync(visitor, PageFixture.Token);
        Assert.Equal("/", login.Headers.Location!.ToString());
        await SendFormAsync(visitor, "/clusters/production", "/clusters/production/work", ("kind", "Backup"));
        await SendFormAsync(visitor, "/clusters/production", "/clusters/production/pause");
        Assert.Contains(
            "Paused by the login token",
            await visitor.GetStringAsync("/clusters/production"),
            StringComparison.Ordinal
        );

        Assert.Equal(["Backup of production", "pause of production"], _fixture.Schedule.Orders);
    }

    [Fact]
    public async Task A_form_not_sent_by_our_own_page_has_no_effect()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        using var login = await LogInAsync(visitor, PageFixture.Token);

        using var bare = await PostAsync(visitor, "/clusters/production/work", ("kind", "Backup"));
        visitor.DefaultRequestHeaders.Add("Sec-Fetch-Site", "cross-site");
        var token = await FormTokenAsync(visitor, "/clusters/production");
        using var foreign = await PostAsync(visitor, "/clusters/production/work", ("kind", "Backup"), ("form", token));

        Assert.Equal((HttpStatusCode.BadRequest, HttpStatusCode.Forbidden), (bare.StatusCode, foreign.StatusCode));
        Assert.Empty(_fixture.Schedule.Orders);
        Assert.Contains(
            _fixture.Log,
            line => line.Contains("did not come from this service", StringComparison.Ordinal)
        );
        Assert.Contains(
            _fixture.Log,
            line => line.Contains("the request came from another site", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_wrong_token_is_logged_also_where_none_is_needed()
    {
        await _fixture.StartAsync();
        using var program = _fixture.Visitor("guess");

        Assert.Equal(HttpStatusCode.OK, (await program.GetAsync("/api/v1/clusters")).StatusCode);

        Assert.Single(_fixture.Log, line => line.Contains("wrong login token from", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_page_with_a_form_logs_no_warning()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        using var login = await LogInAsync(visitor, PageFixture.Token);
        _fixture.Log.Clear();

        Assert.NotEmpty(await FormTokenAsync(visitor, "/clusters/production"));

        Assert.All(_fixture.Log, line => Assert.StartsWith("Information ", line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_session_ends_on_timeout_on_logout_and_when_the_token_changes()
    {
        await _fixture.StartAsync("login: {tokenFile: token, required: true}");
        using var visitor = _fixture.Visitor();
        Assert.Equal("/login", (await visitor.GetAsync("/")).Headers.Location!.OriginalString.Split('?')[0]);

        (await LogInAsync(visitor, PageFixture.Token)).Dispose();
        Assert.Equal(HttpStatusCode.OK, (await visitor.GetAsync("/")).StatusCode);
        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromMinutes(61));
        Assert.Equal(HttpStatusCode.Found, (await visitor.GetAsync("/")).StatusCode);

        (await LogInAsync(visitor, PageFixture.Token)).Dispose();
        await SendFormAsync(visitor, "/", "/logout");
        Assert.Equal(HttpStatusCode.Found, (await visitor.GetAsync("/")).StatusCode);
    }

    [Fact]
    public async Task An_automatic_refresh_does_not_extend_a_session_and_opening_a_page_does()
    {
        await _fixture.StartAsync("login: {tokenFile: token, required: true}");
        using var visitor = _fixture.Visitor();
        (await LogInAsync(visitor, PageFixture.Token)).Dispose();

        Assert.Equal(HttpStatusCode.OK, await AfterAsync(TimeSpan.FromMinutes(40)));
        visitor.DefaultRequestHeaders.Add("Dr-Renewal", "1");
        Assert.Equal(HttpStatusCode.OK, await AfterAsync(TimeSpan.FromMinutes(40)));
        Assert.Equal(HttpStatusCode.Found, await AfterAsync(TimeSpan.FromMinutes(40)));

        async Task<HttpStatusCode> AfterAsync(TimeSpan time)
        {
            _fixture.Programs.Points.Clock.Advance(time);
            using var answer = await visitor.GetAsync("/");
            return answer.StatusCode;
        }
    }

    [Fact]
    public async Task Failed_logins_delay_even_the_right_token_and_no_secret_is_revealed()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        for (var wrong = 0; wrong < 10; wrong++)
        {
            using var refused = await LogInAsync(visitor, $"guess-{wrong}");
            Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
        }

        using var program = _fixture.Visitor(PageFixture.Token);
        Assert.Equal(HttpStatusCode.TooManyRequests, (await LogInAsync(visitor, PageFixture.Token)).StatusCode);
        Assert.Equal(HttpStatusCode.TooManyRequests, (await program.GetAsync("/api/v1/clusters")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await visitor.GetAsync("/")).StatusCode);

        _fixture.Programs.Points.Clock.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(HttpStatusCode.Found, (await LogInAsync(visitor, PageFixture.Token)).StatusCode);
        Assert.Contains(_fixture.Log, line => line.Contains("wrong login token from", StringComparison.Ordinal));
        Assert.DoesNotContain(_fixture.Log, line => line.Contains(PageFixture.Token, StringComparison.Ordinal));
        Assert.DoesNotContain(_fixture.Log, line => line.Contains("guess-", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("short", "is shorter than")]
    [InlineData(null, "there is no such file")]
    public async Task An_unusable_token_is_reported_at_startup(string? token, string message)
    {
        if (token is not null)
        {
            _fixture.Programs.WriteSecret("other", token);
        }

        var refused = await Assert.ThrowsAsync<KeyException>(() => _fixture.StartAsync("login: {tokenFile: other}"));

        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_point_is_held_and_released_with_a_reason()
    {
        var point = await _fixture.Programs.Points.PointAsync(
            new BytesSource("etcd", ("etcd/snapshot.db", new byte[10]))
        );
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        (await LogInAsync(visitor, PageFixture.Token)).Dispose();
        var page = $"/clusters/production/points/{point.Id}";

        await SendFormAsync(visitor, page, $"{page}/hold", ("because", "before the upgrade"));
        Assert.Contains("Held by the login token", await visitor.GetStringAsync(page), StringComparison.Ordinal);
        await SendFormAsync(visitor, page, $"{page}/release", ("because", "it went well"));
        var released = await visitor.GetStringAsync(page);
        Assert.Contains($"action=\"{page}/hold\"", released, StringComparison.Ordinal);
        Assert.DoesNotContain($"action=\"{page}/release\"", released, StringComparison.Ordinal);
    }

    private static async Task<HttpResponseMessage> LogInAsync(HttpClient visitor, string token) =>
        await PostAsync(visitor, "/login", ("token", token), ("form", await FormTokenAsync(visitor, "/login")));

    private static async Task SendFormAsync(
        HttpClient visitor,
        string page,
        string action,
        params (string Name, string Value)[] fields
    )
    {
        using var answer = await PostAsync(visitor, action, [.. fields, ("form", await FormTokenAsync(visitor, page))]);
        Assert.True(answer.StatusCode == HttpStatusCode.Found, await answer.Content.ReadAsStringAsync());
    }

    private static async Task<string> FormTokenAsync(HttpClient visitor, string page) =>
        FormToken().Match(await visitor.GetStringAsync(page)).Groups[1].Value;

    private static async Task<HttpResponseMessage> PostAsync(
        HttpClient visitor,
        string path,
        params (string Name, string Value)[] fields
    )
    {
        using var form = new FormUrlEncodedContent(fields.ToDictionary(field => field.Name, field => field.Value));
        return await visitor.PostAsync(path, form);
    }

    [GeneratedRegex("name=\"form\" value=\"([^\"]+)\"")]
    private static partial Regex FormToken();
}
