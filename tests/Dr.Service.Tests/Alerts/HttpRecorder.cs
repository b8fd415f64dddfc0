using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Tests.Alerts;

/// <summary>
/// A web server that records requests and responds with the status that the path starts with: <c>/404/…</c>. gRPC calls get a
/// success response.
/// </summary>
internal sealed class HttpRecorder : IAsyncDisposable
{
    private readonly WebApplication _server;
    private readonly ConcurrentQueue<RecordedRequest> _requests = new();

    private HttpRecorder(HttpProtocols protocols)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.ConfigureEndpointDefaults(endpoint => endpoint.Protocols = protocols)
        );
        builder.Logging.ClearProviders();
        _server = builder.Build();
        _server.Run(AnswerAsync);
    }

    public string Url => _server.Urls.First();

    public IReadOnlyList<RecordedRequest> Requests => [.. _requests];

    /// <param name="protocols">gRPC needs <see cref="HttpProtocols.Http2"/>, which cannot be negotiated without TLS.</param>
    public static async Task<HttpRecorder> StartAsync(HttpProtocols protocols = HttpProtocols.Http1)
    {
        var recorder = new HttpRecorder(protocols);
        await recorder._server.StartAsync();
        return recorder;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task AnswerAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        var headers = string.Join('\n', context.Request.Headers.Select(header => $"{header.Key}: {header.Value}"));
        var path = context.Request.Path.ToString();
        _requests.Enqueue(
            new RecordedRequest(context.Request.Method, path, headers, Encoding.UTF8.GetString(body.ToArray()))
        );
        if (context.Request.ContentType == "application/grpc")
        {
            await ThankAsync(context.Response);
            return;
        }

        context.Response.StatusCode = int.TryParse(path.Split('/')[1], out var status) ? status : 200;
        if (context.Request.Method != "HEAD")
        {
            // why: servers echo the request, which can contain a secret
            await context.Response.WriteAsync($"{context.Request.GetDisplayUrl()}\n{headers}");
        }
    }

    // An empty message, followed by the OK status.
    private static async Task ThankAsync(HttpResponse response)
    {
        response.ContentType = "application/grpc";
        await response.Body.WriteAsync(new byte[5]);
        response.AppendTrailer("grpc-status", "0");
    }
}

internal sealed record RecordedRequest(string Method, string Path, string Headers, string Body);
