using System.Security.Authentication;
using Dr.Errors;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>Maps HTTP statuses and transport failures to Dr's errors.</summary>
public static class ClusterErrorMap
{
    /// <param name="attempted">What was attempted, for example <c>list pods</c>.</param>
    public static ClusterException OfStatus(string attempted, Uri server, ApiStatus status)
    {
        var kind = KindOf(status);
        var text =
            kind == ClusterErrorKind.Unauthenticated ? "the credentials were rejected"
            : status.Message.Length > 0 ? status.Message.TrimEnd('.')
            : status.Reason.Length > 0 ? status.Reason
            : status.Causes.Count > 0 ? string.Join("; ", status.Causes)
            : "no message";
        return new ClusterException(
            kind,
            $"cannot {attempted} on {Name(server)}: {text} (HTTP {status.Code})",
            HintOf(kind, status),
            status
        );
    }

    /// <param name="tlsRefusal">Why the server's certificate was refused, if it was.</param>
    public static ClusterException OfTransport(string attempted, Uri server, Exception e, string? tlsRefusal)
    {
        var root = e.Causes().Last();
        var kind =
            tlsRefusal is not null || e.Causes().Any(IsTls) ? ClusterErrorKind.Tls
            : e is TimeoutException ? ClusterErrorKind.TimedOut
            : ClusterErrorKind.Unreachable;
        var reason = tlsRefusal ?? (kind == ClusterErrorKind.Tls ? $"TLS failed: {root.Message}" : root.Message);
        return new ClusterException(
            kind,
            $"cannot {attempted} on {Name(server)}: {reason}",
            HintOf(kind, null),
            null,
            e
        );
    }

    // An interrupted handshake is not a trust failure; the server may be restarting.
    private static bool IsTls(Exception e) => e is AuthenticationException && e.InnerException is not IOException;

    /// <summary>The server's URL without a user name or password.</summary>
    public static string Name(Uri server) => server.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);

    private static ClusterErrorKind KindOf(ApiStatus status) =>
        status.Code switch
        {
            401 => ClusterErrorKind.Unauthenticated,
            403 => ClusterErrorKind.Forbidden,
            404 => ClusterErrorKind.NotFound,
            409 when status.Reason == "AlreadyExists" => ClusterErrorKind.AlreadyExists,
            409 => ClusterErrorKind.Conflict,
            410 => ClusterErrorKind.Expired,
            400 or 413 or 422 => ClusterErrorKind.Invalid,
            405 or 406 or 415 => ClusterErrorKind.Unsupported,
            429 => ClusterErrorKind.Busy,
            503 when status.RetryAfter is not null => ClusterErrorKind.Busy,
            503 => ClusterErrorKind.Unavailable,
            _ => ClusterErrorKind.Other,
        };

    private static string HintOf(ClusterErrorKind kind, ApiStatus? status) =>
        kind switch
        {
            ClusterErrorKind.Unreachable =>
                "check the server's address in the kubeconfig, that the API server is running, and the network to it",
            ClusterErrorKind.TimedOut => "check the load of the API server and etcd, then try again",
            ClusterErrorKind.Tls =>
                "check certificate-authority and the server's name in the kubeconfig, Dr's client certificate, and the clocks of both machines",
            ClusterErrorKind.Unauthenticated =>
                "put a new token or client certificate in the kubeconfig, and test it with `kubectl --kubeconfig FILE get --raw /version`",
            ClusterErrorKind.Forbidden when status?.Reason == "Forbidden" =>
                "grant the missing permission: `dr-service rbac` prints the role; quotas and admission control use the same status code",
            ClusterErrorKind.Forbidden => "grant the missing permission: `dr-service rbac` prints the role",
            ClusterErrorKind.NotFound => "check what exists: kubectl api-resources, kubectl get",
            ClusterErrorKind.AlreadyExists => "configure how to handle existing objects",
            ClusterErrorKind.Conflict => "try again; another client is changing the object",
            ClusterErrorKind.Expired => "try again; a larger page takes fewer requests",
            ClusterErrorKind.Invalid =>
                "compare the object with what this version of the server accepts: kubectl explain",
            ClusterErrorKind.Unsupported => "see what the server allows: kubectl api-resources -o wide",
            ClusterErrorKind.Busy =>
                "try again when the API server is less busy, or give this account a share in its priority and fairness settings",
            ClusterErrorKind.Unavailable =>
                "find the unavailable API with kubectl get apiservices; fix it, or delete its APIService if it is no longer used",
            ClusterErrorKind.Configuration => "fix the kubeconfig; `kubectl config view` shows how it is parsed",
            _ => "check the API server's log for the time of this error",
        };
}
