using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Xml;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Dr.Errors;
using Dr.Infrastructure.Redaction;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Maps S3, HTTP and socket errors to <see cref="StoreException"/>.</summary>
internal sealed class S3ErrorMap(S3StoreOptions options, TimeProvider clock)
{
    /// <param name="attempt">What was attempted, for example <c>put</c>.</param>
    /// <param name="subject">On what: a key, or the bucket.</param>
    /// <param name="error">What the SDK or a stream of it threw.</param>
    public StoreException Map(string attempt, string subject, Exception error)
    {
        var (kind, reason, hint) = Evaluate(error);
        // The SDK quotes a non-S3 response in full, and a proxy's error page may echo secrets from the request.
        var words = reason.Split("Response Body:");
        return new StoreException(
            kind,
            $"cannot {attempt} {subject} in bucket {options.Bucket}: {words[0].TrimEnd(' ', ',')}",
            hint,
            words.Length == 1 ? error : null
        )
        {
            RetryAfter = RetryAfterOf(error),
            IsArchived = error is AmazonS3Exception { ErrorCode: "InvalidObjectState" },
        };
    }

    private (StoreErrorKind Kind, string Reason, string Hint) Evaluate(Exception error) =>
        error switch
        {
            AmazonS3Exception answer when Enum.IsDefined(answer.StatusCode) => EvaluateAnswer(answer),
            _ when Find<AuthenticationException>(error) is { } tls => (
                StoreErrorKind.Failed,
                $"TLS failed: {tls.Message}",
                "check this machine's clock (`timedatectl`), that the endpoint's certificate is valid, and that its authority is trusted here (store.s3.ca or AWS_CA_BUNDLE)"
            ),
            _ when Find<StalledConnectionException>(error) is { } stall => (
                StoreErrorKind.Unavailable,
                stall.Message,
                "check that the store and the network to it are up, or raise stallTimeout"
            ),
            _ when Find<SocketException>(error) is { } socket => (
                StoreErrorKind.Unavailable,
                $"the connection failed: {socket.Message}",
                $"check that {Where} is correct and reachable from this machine"
            ),
            _ when error.Causes().FirstOrDefault(IsOfCredentials) is { } refusal => (
                StoreErrorKind.Denied,
                $"no credentials are available: {refusal.Message.Split('\n')[0].Trim()}",
                "check the role, its trust policy and the token file; with SSO, run `aws sso login`"
            ),
            _ when Find<IOException>(error) is { } io => (
                StoreErrorKind.Unavailable,
                $"the connection broke: {io.Message}",
                "check that the store and the network to it are up"
            ),
            HttpRequestException
            or OperationCanceledException
            or AmazonUnmarshallingException
            or XmlException
            or AmazonS3Exception => (
                StoreErrorKind.Unavailable,
                $"the request was interrupted: {error.Message}",
                "check that the store and the network to it are up"
            ),
            AmazonClientException => (
                StoreErrorKind.Denied,
                $"no credentials are available: {error.Message.Split('\n')[0].Trim()}",
                "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile, or a role for this machine"
            ),
            _ => (StoreErrorKind.Failed, error.Message, "report this together with the version of the server"),
        };

    private (StoreErrorKind Kind, string Reason, string Hint) EvaluateAnswer(AmazonS3Exception answer)
    {
        var reason =
            $"{answer.ErrorCode ?? "no code"} ({(int)answer.StatusCode}) {ServerText.Filter(answer.Message)}".TrimEnd();
        var (kind, hint) = answer.ErrorCode switch
        {
            "NoSuchBucket" => (StoreErrorKind.Failed, $"create the bucket {options.Bucket}, or correct its name"),
            "NoSuchUpload" => (
                StoreErrorKind.Failed,
                "check that nothing aborts running uploads, such as another run's sweep or a lifecycle rule of the bucket"
            ),
            var code when LoginHint(code) is { } denied => (StoreErrorKind.Denied, denied),
            "InvalidObjectState" => (
                StoreErrorKind.Failed,
                "restore it from the archive class (`aws s3api restore-object`), and exclude Dr's prefix from the bucket's lifecycle rule"
            ),
            "QuotaExceeded"
            or "EntityTooLarge"
            or "InsufficientCapacity"
            or "XMinioAdminBucketQuotaExceeded"
            or "XMinioStorageFull" => (
                StoreErrorKind.Full,
                "raise the quota of the bucket or its owner, or free space"
            ),
            // MinIO passes its disk's error on like this.
            "InternalError" when Mentions("no space left on device") => (
                StoreErrorKind.Full,
                "free space on the store"
            ),
            // For a missing lock, S3 returns 404 and MinIO 400.
            "NoSuchObjectLockConfiguration" => EvaluateStatus(HttpStatusCode.NotFound),
            // For the deletion of a locked object, S3 denies access and MinIO reports a bad request.
            "InvalidRequest" when Mentions("WORM protected") => (
                StoreErrorKind.Denied,
                "wait until the object's lock expires"
            ),
            "PermanentRedirect" or "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException" => (
                StoreErrorKind.Failed,
                "set the bucket's region"
            ),
            // The data was corrupted or lost in transit, so a retry helps.
            "BadDigest" or "InvalidDigest" or "XAmzContentSHA256Mismatch" or "RequestTimeout" => Again,
            "IncompleteBody" => (
                StoreErrorKind.Unavailable,
                "check whether the store's disks are full, which MinIO reports this way; otherwise try again later"
            ),
            "ConditionalRequestConflict" or "OperationAborted" => Again,
            // S3 names what is missing. A proxy whose backend is down may also return 404, although nothing is missing.
            "NotFound" when string.IsNullOrEmpty(answer.RequestId) => (
                StoreErrorKind.Unavailable,
                "check that the store is up behind its proxy or load balancer, and that the endpoint is correct"
            ),
            _ => EvaluateStatus(answer.StatusCode),
        };
        return (kind, reason, hint);

        bool Mentions(string words) => answer.Message.Contains(words, StringComparison.Ordinal);
    }

    private static (StoreErrorKind Kind, string Hint) EvaluateStatus(HttpStatusCode status) =>
        status switch
        {
            HttpStatusCode.NotFound => (StoreErrorKind.NotFound, "list the store to see which objects it holds"),
            HttpStatusCode.PreconditionFailed => (StoreErrorKind.AlreadyExists, "use another key"),
            HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => (
                StoreErrorKind.Denied,
                "grant these credentials the permissions listed in deploy/s3/README.md, or use other credentials"
            ),
            HttpStatusCode.InsufficientStorage => (StoreErrorKind.Full, "free space on the store"),
            // S3 sends 200 before it assembles the parts, and reports a failure in the body.
            HttpStatusCode.OK => Again,
            HttpStatusCode.NotImplemented => (
                StoreErrorKind.Failed,
                "set `conditionalPuts: none` and `requestChecksums: whenRequired`: the server may lack them"
            ),
            HttpStatusCode.TooManyRequests or HttpStatusCode.RequestTimeout or >= HttpStatusCode.InternalServerError =>
                Again,
            _ => (StoreErrorKind.Failed, "check that endpoint, region and path style match the server"),
        };

    private static (StoreErrorKind Kind, string Hint) Again =>
        (StoreErrorKind.Unavailable, "try again later; if the error persists, check the store's status");

    private string Where => options.Endpoint is { } endpoint ? $"the endpoint {endpoint}" : "the region";

    private TimeSpan? RetryAfterOf(Exception error)
    {
        var text = Find<HttpErrorResponseException>(error)?.Response.GetHeaderValue("Retry-After");
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds))
        {
            return TimeSpan.FromSeconds(seconds);
        }

        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time)
            ? time - clock.GetUtcNow()
            : null;
    }

    // A missing token file, or a refusal by STS or SSO.
    private static bool IsOfCredentials(Exception error) =>
        error
            is FileNotFoundException
                or DirectoryNotFoundException
                or (
                    AmazonServiceException
                    {
                        StatusCode: >= HttpStatusCode.BadRequest and < HttpStatusCode.TooManyRequests
                    }
                    and not (AmazonS3Exception or AmazonUnmarshallingException)
                );

    private static T? Find<T>(Exception error)
        where T : Exception => error.Causes().OfType<T>().FirstOrDefault();

    private static string? LoginHint(string? code) =>
        code switch
        {
            // The SDK caches credentials until the process ends.
            "InvalidAccessKeyId" =>
                "check that the access key is the one that the store issued; if it was replaced, run `systemctl restart dr-service`",
            "SignatureDoesNotMatch" => "check that the secret key belongs to the access key",
            "ExpiredToken" or "InvalidToken" or "TokenRefreshRequired" => "renew the credentials",
            "RequestTimeTooSkewed" => "set the clock of this machine (`timedatectl`)",
            _ => null,
        };
}
