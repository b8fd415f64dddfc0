using System.Xml;
using Amazon.S3;
using Dr.Infrastructure.Retrying;
using Dr.Stores;

namespace Dr.Infrastructure.S3;

/// <summary>Sends all S3 requests, maps their errors and retries transient failures.</summary>
internal sealed class S3Requests(IAmazonS3 client, S3StoreOptions options, RetryPolicy policy, S3ErrorMap errors)
{
    public string Bucket => options.Bucket;

    public S3Encryption? Encryption => options.Encryption;

    /// <summary>Payload signing costs a SHA-256 of the data, and adds nothing to TLS with Content-MD5.</summary>
    public bool DisablePayloadSigning => options.Endpoint is null or { Scheme: "https" };

    /// <param name="attempt">For messages, for example <c>put</c>.</param>
    /// <param name="subject">For messages: a key or a prefix.</param>
    /// <param name="request">Safe to be sent twice.</param>
    /// <param name="cancellationToken">Ends waiting between attempts too.</param>
    public Task<T> SendAsync<T>(
        string attempt,
        string subject,
        Func<IAmazonS3, CancellationToken, Task<T>> request,
        CancellationToken cancellationToken
    ) => policy.RunAsync(token => SendOnceAsync(attempt, subject, request, token), cancellationToken);

    public async Task<T> SendOnceAsync<T>(
        string attempt,
        string subject,
        Func<IAmazonS3, CancellationToken, Task<T>> request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await request(client, cancellationToken);
        }
        catch (Exception error) when (error is not StoreException)
        {
            // A connection closed by cancellation can surface as many kinds of error.
            if (cancellationToken.IsCancellationRequested)
            {
                throw new OperationCanceledException(error.Message, error, cancellationToken);
            }

            if (!IsOurs(error))
            {
                throw;
            }

            throw Map(attempt, subject, error);
        }
    }

    /// <summary>Maps what a stream of the SDK throws.</summary>
    public StoreException Map(string attempt, string subject, Exception error) => errors.Map(attempt, subject, error);

    // why: the SDK has no common base for what it throws
    public static bool IsOurs(Exception error) =>
        error
            is Amazon.Runtime.AmazonServiceException
                or Amazon.Runtime.AmazonClientException
                or System.Net.Http.HttpRequestException
                or IOException
                or XmlException
                or OperationCanceledException;
}
