using System.Security.Authentication;
using Dr.Errors;
using Dr.Infrastructure.Redaction;
using Grpc.Core;

namespace Dr.Sources.Etcd.Client;

/// <summary>Maps gRPC statuses and transport failures to Dr's errors.</summary>
internal static class EtcdErrorMap
{
    // etcd uses one status code for several errors, so they are identified by their message, which is stable.
    private static readonly (string Words, EtcdErrorKind Kind)[] ByWords =
    [
        ("required revision has been compacted", EtcdErrorKind.Compacted),
        ("required revision is a future revision", EtcdErrorKind.FutureRevision),
        ("invalid user ID or password", EtcdErrorKind.WrongPassword),
        ("invalid auth token", EtcdErrorKind.InvalidToken),
        ("revision of auth store is old", EtcdErrorKind.InvalidToken),
        ("permission denied", EtcdErrorKind.PermissionDenied),
        ("user name is empty", EtcdErrorKind.PermissionDenied),
        ("user name not found", EtcdErrorKind.PermissionDenied),
        ("authentication is not enabled", EtcdErrorKind.AuthDisabled),
        ("no leader", EtcdErrorKind.NoQuorum),
        ("request timed out", EtcdErrorKind.NoQuorum),
        ("unhealthy cluster", EtcdErrorKind.NoQuorum),
        ("in sync with leader", EtcdErrorKind.LearnerBehind),
    ];

    private const string ClosedTls =
        "TLS failed: the member closed the connection after receiving the client certificate, which it may not trust";

    /// <param name="question">What was attempted, for example <c>read the status</c>.</param>
    /// <param name="tlsRefusal">Why the member's certificate was refused, if it was.</param>
    public static EtcdException Of(string question, Uri endpoint, RpcException e, string? tlsRefusal) =>
        e.Status.DebugException is { } cause && e.StatusCode is StatusCode.Unavailable or StatusCode.Internal
            ? OfTransport(question, endpoint, cause, tlsRefusal)
            : OfStatus(question, endpoint, e.StatusCode, ServerText.Filter(e.Status.Detail), e);

    public static EtcdException OfStatus(
        string question,
        Uri endpoint,
        StatusCode code,
        string detail,
        Exception? e = null
    )
    {
        var kind = KindOf(code, detail);
        var reason = kind switch
        {
            EtcdErrorKind.TimedOut => "no answer in time",
            EtcdErrorKind.PermissionDenied => $"this needs the root role ({detail})",
            _ => detail.Length > 0 ? detail : code.ToString(),
        };
        return new EtcdException(kind, Sentence(question, endpoint, reason), HintOf(kind), e);
    }

    public static EtcdException OfTransport(string question, Uri endpoint, Exception e, string? tlsRefusal)
    {
        var root = e.Causes().Last();
        var tls = tlsRefusal is not null || e.Causes().Any(IsTls);
        var kind = tls ? EtcdErrorKind.Tls : EtcdErrorKind.Unreachable;
        var reason =
            tlsRefusal
            ?? (
                IsClosedTls(root) ? ClosedTls
                : tls ? $"TLS failed: {root.Message}"
                : root.Message
            );
        return new EtcdException(kind, Sentence(question, endpoint, reason), HintOf(kind), e);
    }

    private static string Sentence(string question, Uri endpoint, string reason) =>
        $"cannot {question} of etcd member {endpoint.GetLeftPart(UriPartial.Authority)}: {reason}";

    private static EtcdErrorKind KindOf(StatusCode code, string detail)
    {
        var known = ByWords.FirstOrDefault(w => detail.Contains(w.Words, StringComparison.Ordinal));
        return (known.Words, code) switch
        {
            (not null, _) => known.Kind,
            (_, StatusCode.Unauthenticated) => EtcdErrorKind.InvalidToken,
            (_, StatusCode.PermissionDenied) => EtcdErrorKind.PermissionDenied,
            (_, StatusCode.Unimplemented) => EtcdErrorKind.Unimplemented,
            // A hanging TLS handshake is cancelled by the connection, not by the caller.
            (_, StatusCode.DeadlineExceeded or StatusCode.Cancelled) => EtcdErrorKind.TimedOut,
            (_, StatusCode.Unavailable) => EtcdErrorKind.Unreachable,
            _ => EtcdErrorKind.Other,
        };
    }

    private static string HintOf(EtcdErrorKind kind) =>
        kind switch
        {
            EtcdErrorKind.Unreachable => "check that the member is running and that its client port is reachable",
            EtcdErrorKind.TimedOut => "check the member's load, its disk and the network, then try again",
            EtcdErrorKind.Tls =>
                "check the certificate authority, the client certificate and the server name in the configuration, and the clocks of both machines",
            EtcdErrorKind.WrongPassword => "check the user name and the password file; the cluster rejected them",
            EtcdErrorKind.InvalidToken =>
                "check that the user still exists and that the members' --auth-token settings agree",
            EtcdErrorKind.PermissionDenied =>
                "grant the root role: etcdctl user grant-role USER root; or use a client certificate whose common name is such a user",
            EtcdErrorKind.NoQuorum =>
                "recover a majority of the members; without quorum only client certificates work, passwords do not",
            EtcdErrorKind.Compacted or EtcdErrorKind.FutureRevision => "try again; the cluster's revision has changed",
            EtcdErrorKind.LearnerBehind =>
                "wait until the learner has caught up; check its disk and the network between the members",
            EtcdErrorKind.AuthDisabled => "remove the user from the configuration, or enable authentication",
            EtcdErrorKind.Unimplemented => "upgrade the server; the oldest supported version is 3.4",
            _ => "check the member's log around this time",
        };

    // With TLS 1.3 the server checks the client certificate after the handshake, and closes the stream while it is in use.
    private static bool IsClosedTls(Exception e) =>
        e is ObjectDisposedException { ObjectName: "System.Net.Security.SslStream" };

    private static bool IsTls(Exception e) =>
        e is AuthenticationException
        || IsClosedTls(e)
        || e.Message.Contains("OpenSSL", StringComparison.OrdinalIgnoreCase)
        || e.Message.Contains("alert", StringComparison.OrdinalIgnoreCase);
}
