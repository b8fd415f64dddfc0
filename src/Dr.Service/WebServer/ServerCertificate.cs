using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Files;
using Dr.Service.Alerts;
using Dr.Service.Logging;
using Microsoft.Extensions.Logging;

namespace Dr.Service.WebServer;

/// <summary>The TLS certificate of the web interface. Its file is reread, because it is renewed while the service runs.</summary>
internal sealed class ServerCertificate
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMinutes(1);

    // Short, so that the fallback certificate does not become permanent.
    private static readonly TimeSpan s_ownLife = TimeSpan.FromDays(1);
    private readonly ServerTlsOptions _options;
    private readonly TimeProvider _clock;
    private readonly AlertDispatcher _alerts;
    private readonly ILogger<ServerCertificate> _log;
    private readonly Lock _reading = new();
    private string? _reported;
    private (SslStreamCertificateContext Chain, DateTimeOffset ReadAt) _current;

    public ServerCertificate(
        ServerTlsOptions options,
        TimeProvider clock,
        AlertDispatcher alerts,
        ILogger<ServerCertificate> log
    )
    {
        (_options, _clock, _alerts, _log) = (options, clock, alerts, log);
        try
        {
            _current = (Read(options), clock.GetUtcNow());
        }
        catch (KeyException)
        {
            // WebCredentialsCheck reports this at each start.
            _current = (MakeOwn(clock.GetUtcNow()), clock.GetUtcNow());
        }
    }

    /// <summary>Includes the intermediate certificates.</summary>
    public SslStreamCertificateContext Current
    {
        get
        {
            lock (_reading)
            {
                if ((_clock.GetUtcNow() - _current.ReadAt).Duration() >= s_pollInterval)
                {
                    _current = (ReadAgain(), _clock.GetUtcNow());
                }

                return _current.Chain;
            }
        }
    }

    /// <exception cref="KeyException">It cannot be used, or others can read its key.</exception>
    public static SslStreamCertificateContext Read(ServerTlsOptions options)
    {
        SecretReference.RefuseOpen("the key of the service's certificate", options.KeyFile);
        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(options.CertificateFile);
            var certificate = X509Certificate2.CreateFromPemFile(options.CertificateFile, options.KeyFile);
            return SslStreamCertificateContext.Create(certificate, chain, offline: true);
        }
        catch (Exception exception)
            // ArgumentException means that the key belongs to another certificate.
            when (exception is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException
            )
        {
            throw new KeyException(
                $"cannot use {options.CertificateFile} with the key {options.KeyFile}: {exception.Message}",
                "check `service.tls` in dr.yaml: both files must be PEM, and the key must match the certificate",
                exception
            );
        }
    }

    // A failed health probe would stop the service and its backups. Probes accept any certificate, and browsers warn about this one.
    private static SslStreamCertificateContext MakeOwn(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=dr-service without its certificate", key, HashAlgorithmName.SHA256);
        return SslStreamCertificateContext.Create(request.CreateSelfSigned(now, now + s_ownLife), null, offline: true);
    }

    // An incomplete or faulty renewal must not take the web interface down. A later read picks up the finished one.
    private SslStreamCertificateContext ReadAgain()
    {
        try
        {
            var chain = Read(_options);
            _reported = null;
            _alerts.Over(Codes.Keys.Page);
            return chain;
        }
        catch (KeyException exception)
        {
            if (exception.Message != _reported)
            {
                _log.CertificateKept(exception.Message, exception.Hint);
                _reported = exception.Message;
            }

            return _current.Chain;
        }
    }
}
