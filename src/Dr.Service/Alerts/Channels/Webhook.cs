using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Text;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Http;
using Dr.Infrastructure.Tls;

namespace Dr.Service.Alerts.Channels;

/// <summary>
/// An HTTP endpoint whose URL contains a token. The URL is read on each use. Messages include only the host, port and status code,
/// never the full URL or the response body.
/// </summary>
internal sealed class Webhook(string what, WebhookOptions options, ProgramEnvironment environment) : IDisposable
{
    private readonly Lazy<HttpClient> _client = new(
        () => Client(options, environment.Clock),
        // Does not cache exceptions, so an unreadable file is read again after it is fixed.
        LazyThreadSafetyMode.PublicationOnly
    );

    /// <param name="path">Relative to the URL; empty for the URL itself.</param>
    /// <param name="json">Null for no body.</param>
    /// <exception cref="DrException">The request failed.</exception>
    public async Task SendAsync(HttpMethod method, string path, byte[]? json, CancellationToken cancellationToken)
    {
        var url = ReadUrl();
        var status = await AskAsync(method, Below(url, path), url, json, cancellationToken);
        if ((int)status is < 200 or > 299)
        {
            throw new DrException(ErrorCode.Failed, $"{what} at {url.Host} answered {(int)status}", HintOf(status));
        }
    }

    /// <summary>Requests the root of the host, which triggers no notification.</summary>
    /// <exception cref="DrException">The host is unreachable.</exception>
    public async Task<string> ReachAsync(CancellationToken cancellationToken)
    {
        var url = ReadUrl();
        await AskAsync(HttpMethod.Head, new Uri(url.GetLeftPart(UriPartial.Authority)), url, null, cancellationToken);
        return $"{url.Host} answers; only a test alert can confirm delivery";
    }

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            _client.Value.Dispose();
        }
    }

    private async Task<HttpStatusCode> AskAsync(
        HttpMethod method,
        Uri address,
        Uri url,
        byte[]? json,
        CancellationToken cancellationToken
    )
    {
        using var request = new HttpRequestMessage(method, address);
        if (url.UserInfo.Length > 0)
        {
            var login = Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo)));
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", login);
        }

        if (json is not null)
        {
            request.Content = new ByteArrayContent(json);
            request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        }

        try
        {
            using var response = await _client.Value.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                cancellationToken
            );
            return response.StatusCode;
        }
        catch (HttpRequestException exception)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot reach {what} at {url.Host}:{url.Port}: {ReasonOf(exception)}",
                "check the URL, the network connection, and $HTTPS_PROXY if you use a proxy"
            );
        }
    }

    private Uri ReadUrl()
    {
        var text = options.Url.ReadText($"the address of {what}", environment.Variable).Trim();
        return Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? url
            : throw new DrException(
                ErrorCode.Usage,
                $"the address of {what}, from {options.Url}, is not an http:// or https:// address",
                "store only the complete URL there"
            );
    }

    private static Uri Below(Uri url, string path) =>
        path.Length == 0 ? url : new UriBuilder(url) { Path = $"{url.AbsolutePath.TrimEnd('/')}/{path}" }.Uri;

    private static HttpClient Client(WebhookOptions options, TimeProvider clock)
    {
        var sockets = new SocketsHttpHandler
        {
            // A redirect turns a POST into a GET, which would look like a successful delivery.
            AllowAutoRedirect = false,
            // Picks up DNS changes in a long-running process.
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            ActivityHeadersPropagator = null,
        };
        if (options.AuthorityFile is { } file)
        {
            sockets.SslOptions = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = TrustedAuthorities.PolicyOf(AuthoritiesFile.Read(file)),
            };
        }

        return new HttpClient(new BrokenConnections(sockets)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    // The exception's message can contain a proxy URL with its password.
    private static string ReasonOf(HttpRequestException exception) =>
        exception.HttpRequestError switch
        {
            HttpRequestError.NameResolutionError => "host not found",
            HttpRequestError.ConnectionError => "no connection",
            HttpRequestError.SecureConnectionError => "the TLS handshake failed, or the certificate is not trusted",
            HttpRequestError.ProxyTunnelError => "the proxy refused the connection",
            _ => "the connection was lost",
        };

    private static string HintOf(HttpStatusCode status) =>
        (int)status switch
        {
            401 or 403 => "the token or login is wrong or was revoked; create a new one and update the URL",
            404 or 410 => "the webhook URL is wrong or was revoked; create a new webhook and update the URL",
            >= 300 and < 400 => "the URL redirects; configure the target URL instead",
            429 or >= 500 => "no action is needed; the request is retried",
            _ => "check that the URL matches the channel type",
        };
}
