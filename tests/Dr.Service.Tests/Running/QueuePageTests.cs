using System.Net;
using Dr.Service.Tests.Pages;
using Dr.Testing.CommandLine;

namespace Dr.Service.Tests.Running;

public sealed class QueuePageTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("queue-page");

    public QueuePageTests()
    {
        _fixture.WriteSecret("token", PageFixture.Token);
        _fixture.Reconfigure(
            "state: state",
            "state: state\nservice: {listen: 'http://127.0.0.1:0', login: {tokenFile: token, required: true}}"
        );
    }

    [Fact]
    public async Task The_queue_page_is_read_only_and_open_to_readers_of_the_other_pages()
    {
        await using var service = await RunningService.StartAsync(_fixture);

        Assert.Equal(HttpStatusCode.OK, await service.AskAsync(HttpMethod.Get, "/queue", PageFixture.Token));
        Assert.NotEqual(HttpStatusCode.OK, await service.AskAsync(HttpMethod.Get, "/queue"));
        Assert.NotEqual(HttpStatusCode.OK, await service.AskAsync(HttpMethod.Get, "/queue/jobs/enqueued"));
        var order = await service.AskAsync(HttpMethod.Post, "/queue/jobs/actions/requeue/1", PageFixture.Token);
        Assert.InRange((int)order, 400, 499);
    }

    [Fact]
    public async Task The_queue_page_allows_inline_styles_only_and_has_no_inline_script()
    {
        await using var service = await RunningService.StartAsync(_fixture);
        using var visitor = new HttpClient();
        visitor.DefaultRequestHeaders.Authorization = new("Bearer", PageFixture.Token);

        using var answer = await visitor.GetAsync(new Uri(service.Address, "/queue"));

        Assert.Equal(
            "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; "
                + "form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
            answer.Headers.GetValues("Content-Security-Policy").Single()
        );
        // why: if a library update added inline scripts to its page, they would be blocked
        Assert.DoesNotMatch(@"<script(?! src=)|\son[a-z]+=|javascript:", await answer.Content.ReadAsStringAsync());
    }

    public void Dispose() => _fixture.Dispose();
}
