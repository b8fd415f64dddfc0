using Dr.Infrastructure.WebMarkup;
using Dr.Service.Pages;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Dr.Service.Tests.Pages;

public sealed class StreamedPageResultTests
{
    [Fact]
    public async Task Each_part_of_a_page_is_rendered_after_the_previous_one_was_sent()
    {
        using var sent = new MemoryStream();
        var context = new DefaultHttpContext { Response = { Body = sent } };
        var lengths = new List<long>();

        await new StreamedPageResult(StatusCodes.Status200OK, Pieces()).ExecuteAsync(context);

        Assert.Equal([0L, 8L], lengths);

        IEnumerable<Html> Pieces()
        {
            foreach (var cluster in new[] { "a", "b" })
            {
                lengths.Add(sent.Length);
                yield return $"<p>{cluster}</p>";
            }
        }
    }

    [Fact]
    public async Task An_aborted_page_does_not_appear_complete()
    {
        var connection = new StartedResponse();
        var context = new DefaultHttpContext();
        context.Features.Set<IHttpResponseFeature>(connection);
        context.Features.Set<IHttpRequestLifetimeFeature>(connection);

        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            new StreamedPageResult(StatusCodes.Status200OK, Pieces()).ExecuteAsync(context)
        );

        Assert.True(connection.IsCut);

        static IEnumerable<Html> Pieces()
        {
            yield return $"<p>a</p>";
            throw new InvalidOperationException("b cannot be shown");
        }
    }

    /// <summary>Its first bytes have been sent.</summary>
    private sealed class StartedResponse : HttpResponseFeature, IHttpRequestLifetimeFeature
    {
        public override bool HasStarted => true;

        public bool IsCut { get; private set; }

        public CancellationToken RequestAborted { get; set; }

        public void Abort() => IsCut = true;
    }
}
