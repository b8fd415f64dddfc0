using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Tls;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.LoadBalancing;

/// <summary>Sends requests to the load balancer, each on a new connection so that it is routed independently.</summary>
/// <remarks>An untrusted certificate is reported, but the checks continue, because no secrets are sent.</remarks>
internal sealed class LoadBalancerClient
{
    private const int MaxBytes = 64 << 10;
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);
    private readonly LoadBalancerInventory _balancer;
    private readonly TimeProvider _clock;
    private readonly X509Certificate2Collection? _authorities;
    private readonly ConcurrentDictionary<string, string> _refusals = new(StringComparer.Ordinal);

    /// <exception cref="DrException">The authorities cannot be read (<see cref="ErrorCode.Usage"/>).</exception>
    public LoadBalancerClient(LoadBalancerInventory balancer, TimeProvider clock)
    {
        (_balancer, _clock) = (balancer, clock);
        _authorities = balancer.Ca is { } file ? Read(file) : null;
    }

    /// <summary>Why certificates were refused, by the host name that was asked for.</summary>
    public IReadOnlyDictionary<string, string> Refusals => _refusals;

    public int Port(bool isSecure) => isSecure ? _balancer.Https : _balancer.Http;

    /// <summary>One request for a host name and a path.</summary>
    public async Task<LoadBalancerResponse> AskAsync(
        bool isSecure,
        string host,
        string path,
        CancellationToken cancellationToken
    )
    {
        using var limit = Limit(cancellationToken);
        var isUnanswered = true;
        try
        {
            await using var stream = await OpenAsync(isSecure, host, limit.Token);
            isUnanswered = false;
            var request = $"GET {path} HTTP/1.1\r\nHost: {host}\r\nUser-Agent: dr-restore\r\nConnection: close\r\n\r\n";
            await stream.WriteAsync(Encoding.ASCII.GetBytes(request), limit.Token);
            return LoadBalancerResponse.Parse(await ReadAsync(stream, limit.Token));
        }
        catch (Exception exception) when (IsFailure(exception, cancellationToken))
        {
            return LoadBalancerResponse.Failed(Words(exception), isUnanswered);
        }
    }

    /// <summary>A raw connection, for protocols other than a single HTTP request.</summary>
    public async Task<Stream> OpenAsync(bool isSecure, string host, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(_balancer.Address, Port(isSecure), cancellationToken);
            var plain = new NetworkStream(socket, ownsSocket: true);
            return isSecure ? await SecureAsync(plain, host, cancellationToken) : plain;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The timeout of one operation.</summary>
    public static CancellationTokenSource Limit(CancellationToken cancellationToken)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_timeout);
        return limit;
    }

    /// <summary>Whether the exception indicates a problem with the load balancer, rather than with Dr.</summary>
    public static bool IsFailure(Exception exception, CancellationToken cancellationToken) =>
        exception is SocketException or IOException or AuthenticationException
        || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    public static string Words(Exception exception) =>
        exception is OperationCanceledException
            ? $"it does not answer within {s_timeout.TotalSeconds:0} s"
            : exception.GetBaseException().Message;

    [SuppressMessage(
        "Security",
        "CA5359:Do not disable certificate validation",
        Justification = "the refusal is a finding, and no secret is sent"
    )]
    private async Task<Stream> SecureAsync(Stream plain, string host, CancellationToken cancellationToken)
    {
        var secure = new SslStream(plain);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            CertificateChainPolicy = _authorities is null ? null : TrustedAuthorities.PolicyOf(_authorities, _clock),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                if (errors != SslPolicyErrors.None)
                {
                    _refusals[host] = CertificateRefusal.Describe(certificate as X509Certificate2, chain, errors);
                }

                return true;
            },
        };
        try
        {
            await secure.AuthenticateAsClientAsync(options, cancellationToken);
            return secure;
        }
        catch
        {
            await secure.DisposeAsync();
            throw;
        }
    }

    private static async Task<string> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxBytes];
        var length = await stream.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
        return Encoding.Latin1.GetString(buffer, 0, length);
    }

    private static X509Certificate2Collection Read(string file)
    {
        try
        {
            var authorities = new X509Certificate2Collection();
            authorities.ImportFromPemFile(file);
            return authorities;
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot read the certificate authorities of the load balancer in {file}: {exception.Message}",
                "fix `loadBalancer.ca` in the inventory",
                exception
            );
        }
    }
}
