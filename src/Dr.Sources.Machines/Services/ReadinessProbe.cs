using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using Dr.Infrastructure.Http;

namespace Dr.Sources.Machines.Services;

/// <summary>Checks whether a service is ready. It sends no secrets and uses only the status code, so it accepts any certificate.</summary>
[SuppressMessage(
    "Security",
    "CA5359:Do not disable certificate validation",
    Justification = "a readiness status is not secret, and this machine does not trust the CA that was just restored"
)]
internal sealed class ReadinessProbe : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    private readonly HttpClient _client = new(
        new BrokenConnections(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseProxy = false,
                SslOptions = new SslClientAuthenticationOptions
                {
                    RemoteCertificateValidationCallback = (_, _, _, _) => true,
                },
            }
        )
    )
    {
        Timeout = s_timeout,
    };

    /// <summary>401 counts as ready. 403 does not, because an API server returns it until it has loaded its authorization rules.</summary>
    /// <returns>Null if it is ready, otherwise the response or error.</returns>
    public async Task<string?> AskAsync(Uri url, CancellationToken cancellationToken)
    {
        try
        {
            var status = await StatusAsync(url, cancellationToken);
            return status is (>= 200 and < 400) or 401 ? null : $"answers {status}";
        }
        catch (HttpRequestException exception)
        {
            return $"does not answer: {exception.Message}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"does not answer within {s_timeout.TotalSeconds:0} s";
        }
    }

    /// <summary>Whether the URL responds at all, ready or not.</summary>
    public async Task<bool> IsAnsweredAsync(Uri url, CancellationToken cancellationToken)
    {
        try
        {
            await StatusAsync(url, cancellationToken);
            return true;
        }
        catch (Exception silent)
            when (silent is HttpRequestException or OperationCanceledException
                && !cancellationToken.IsCancellationRequested
            )
        {
            return false;
        }
    }

    public void Dispose() => _client.Dispose();

    private async Task<int> StatusAsync(Uri url, CancellationToken cancellationToken)
    {
        using var response = await _client.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        return (int)response.StatusCode;
    }
}
