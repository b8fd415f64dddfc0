using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Alerts;
using Dr.Service.Logging;
using Dr.Service.Logins;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.WebServer;

/// <summary>Checks the TLS certificate and the login token. Backups need neither, so the service runs without an unusable one.</summary>
internal static class WebCredentialsCheck
{
    /// <returns>The configuration without an unusable token, and a finding for each unusable credential.</returns>
    public static (DrConfiguration Usable, IReadOnlyList<Finding> Findings) Check(
        DrConfiguration configuration,
        ProgramEnvironment environment
    )
    {
        var service = configuration.Service;
        var here = Environment.MachineName;
        var certificate = service.Tls is { } tls
            ? Try(
                Codes.Keys.Page,
                $"browsers will show a certificate warning for the web interface on {here}",
                "the files are reread every minute, or at the next start under systemd",
                () => ServerCertificate.Read(tls)
            )
            : null;
        var token = Try(
            Codes.Keys.PageToken,
            $"token login to the web interface on {here} is disabled",
            "then restart dr-service",
            () => new ServiceToken(configuration, environment)
        );
        var usable = token is null ? service : service with { Login = service.Login with { TokenFile = null } };
        return (configuration with { Service = usable }, [.. new[] { certificate, token }.OfType<Finding>()]);
    }

    /// <summary>Reports findings in the log and as alerts, because the web interface may be unreachable.</summary>
    public static void Report(WebApplication host, IReadOnlyList<Finding> findings)
    {
        foreach (var alert in Alert.Of("", findings))
        {
            host.Logger.PageKeyUnusable(alert.Message, alert.Hint);
            host.Services.GetRequiredService<AlertDispatcher>().Found(alert);
        }
    }

    private static Finding? Try(string code, string loss, string next, Func<object> read)
    {
        try
        {
            read();
            return null;
        }
        catch (KeyException exception)
        {
            var hint = $"{exception.Hint}; {next}";
            return new Finding(Severity.Warning, code, "page", $"{loss}: {exception.Message}", hint);
        }
    }
}
