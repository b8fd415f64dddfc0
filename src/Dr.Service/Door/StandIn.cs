using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dr.Service.Api;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Dr.Service.Door;

/// <summary>Marks connections on which a certificate of our own making was shown, as that of dr.yaml cannot be used.</summary>
/// <remarks>
/// Probes take any, so nobody ends the service and its nights for it. People could not tell who answers them: they are refused, unless they
/// sit at this machine.
/// </remarks>
internal sealed class StandIn
{
    // why so short: nobody is to get used to it
    private static readonly TimeSpan s_life = TimeSpan.FromDays(1);

    /// <summary>Its key lies in memory alone.</summary>
    public static SslStreamCertificateContext Make(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=dr-service without its certificate", key, HashAlgorithmName.SHA256);
        return SslStreamCertificateContext.Create(request.CreateSelfSigned(now, now + s_life), null, offline: true);
    }

    /// <returns>Null where it may be answered.</returns>
    public static Refusal? Refuse(HttpContext context)
    {
        if (
            context.Features.Get<StandIn>() is null
            || HealthRoutes.Has(context.Request.Path)
            || IsFromHere(context.Connection)
        )
        {
            return null;
        }

        // why: who keeps his connection would be refused on it for as long, whatever is shown to others meanwhile
        context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        return new Refusal(
            StatusCodes.Status503ServiceUnavailable,
            "the certificate of this page cannot be used, so only the machine that it runs on is let in",
            "run `dr-service check` there: it says what is wrong with `service.tls`"
        );
    }

    // why the second: where the page listens at one address of its machine, whoever sits there comes from that one
    private static bool IsFromHere(ConnectionInfo connection) =>
        connection.RemoteIpAddress is { } visitor
        && (IPAddress.IsLoopback(visitor) || visitor.Equals(connection.LocalIpAddress));
}
