using System.Net;
using System.Text.Json;

namespace Dr.Sources.Etcd.Client;

/// <summary>The HTTP/1.1 endpoints on one member's client port.</summary>
internal sealed class EtcdHttp(EtcdTransport transport, TimeSpan timeout)
{
    /// <summary>The member's metrics; null if it does not serve them on this port.</summary>
    /// <exception cref="EtcdException">The request failed.</exception>
    public async Task<PrometheusText?> ReadMetricsAsync(CancellationToken cancellationToken)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(timeout);
        using var response = await GetAsync("read the metrics", "/metrics", late.Token, cancellationToken);
        return response.StatusCode == HttpStatusCode.OK
            ? PrometheusText.Parse(await response.Content.ReadAsStringAsync(late.Token))
            : null;
    }

    /// <summary>The command line of the member's process; null if the member does not serve it.</summary>
    public async Task<IReadOnlyList<string>?> FindCommandLineAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await FindAsync("/debug/vars", cancellationToken) is { } text
                ? JsonSerializer.Deserialize<DebugVariables>(text, JsonSerializerOptions.Web)?.Cmdline
                : null;
        }
        catch (JsonException)
        {
            // A proxy may respond in its place.
            return null;
        }
    }

    /// <summary>Whether the member accepts this connection.</summary>
    public async Task<bool> RespondsAsync(CancellationToken cancellationToken) =>
        await FindAsync("/version", cancellationToken) is not null;

    /// <summary>Reads from the v2 store. The caller checks the status and disposes of the response.</summary>
    /// <exception cref="EtcdException">The request failed.</exception>
    public Task<HttpResponseMessage> GetV2Async(string query, CancellationToken cancellationToken) =>
        GetAsync("read the v2 keys", "/v2/keys/" + query, cancellationToken, cancellationToken);

    /// <summary>Reads the root of the v2 store, with the timeout of one request. The caller disposes of the response.</summary>
    /// <exception cref="EtcdException">The request failed.</exception>
    public async Task<HttpResponseMessage> GetV2TopAsync(CancellationToken cancellationToken)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(timeout);
        return await GetAsync("read the v2 keys", "/v2/keys/", late.Token, cancellationToken);
    }

    /// <summary>Writes to the v2 store. The caller checks the status and disposes of the response.</summary>
    /// <param name="path">The escaped key, starting with <c>/</c>.</param>
    /// <param name="form">Value and conditions.</param>
    /// <exception cref="EtcdException">The request failed.</exception>
    public async Task<HttpResponseMessage> PutV2Async(
        string path,
        FormUrlEncodedContent form,
        CancellationToken cancellationToken
    )
    {
        using var request = Request(HttpMethod.Put, "/v2/keys" + path);
        request.Content = form;
        return await SendAsync("write the v2 keys", request, cancellationToken, cancellationToken);
    }

    private async Task<string?> FindAsync(string path, CancellationToken cancellationToken)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(timeout);
        try
        {
            using var response = await GetAsync($"read {path}", path, late.Token, cancellationToken);
            return response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync(late.Token) : null;
        }
        catch (Exception exception)
            when (exception is EtcdException or HttpRequestException or IOException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            // These endpoints are optional: k3s, for example, serves only gRPC.
            return null;
        }
    }

    private async Task<HttpResponseMessage> GetAsync(
        string question,
        string path,
        CancellationToken late,
        CancellationToken cancellationToken
    )
    {
        using var request = Request(HttpMethod.Get, path);
        return await SendAsync(question, request, late, cancellationToken);
    }

    private HttpRequestMessage Request(HttpMethod method, string path) =>
        new(method, new Uri(transport.Address, path))
        {
            Version = HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

    private async Task<HttpResponseMessage> SendAsync(
        string question,
        HttpRequestMessage request,
        CancellationToken late,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await transport.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, late);
        }
        catch (HttpRequestException e)
        {
            throw EtcdErrorMap.OfTransport(question, transport.Endpoint, e, transport.TlsRefusal);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw EtcdErrorMap.OfStatus(question, transport.Endpoint, Grpc.Core.StatusCode.DeadlineExceeded, "", e);
        }
    }

    private sealed record DebugVariables(string[]? Cmdline);
}
