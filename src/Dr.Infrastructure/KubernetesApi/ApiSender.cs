using System.Net;
using System.Net.Http.Headers;
using Dr.Infrastructure.Retrying;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>Sends requests and retries them according to <see cref="RetryPlan"/>.</summary>
internal sealed class ApiSender(
    ApiTransport transport,
    ClusterConnectionOptions options,
    ApiTraffic traffic,
    TimeProvider clock
)
{
    private const int MaxErrorBytes = 64 << 10;

    /// <summary>Returns a successful response. <paramref name="read"/> reads its body as part of the attempt.</summary>
    /// <exception cref="ClusterException">The server rejected the request, or was unavailable for too long.</exception>
    public Task<T> SendAsync<T>(
        ApiRequest request,
        Func<ApiResponse, Task<T>> read,
        CancellationToken cancellationToken
    )
    {
        var plan = new RetryPlan(request, options, traffic, clock);
        return Retry.RunAsync(
            AttemptAsync,
            failed => failed.Error is ClusterException failure ? plan.PauseAfter(failure) : null,
            clock,
            cancellationToken
        );

        async Task<T> AttemptAsync()
        {
            if (plan.AwaitsReadiness)
            {
                await AwaitReadinessAsync(cancellationToken);
            }

            using var message = await transport.CreateMessageAsync(request, cancellationToken);
            try
            {
                return await SendOnceAsync(request, message, read, cancellationToken);
            }
            catch (ClusterException refused)
                when (refused.Kind == ClusterErrorKind.Unauthenticated && transport.TryDiscardToken(message))
            {
                traffic.CountRenewal();
                using var renewed = await transport.CreateMessageAsync(request, cancellationToken);
                return await SendOnceAsync(request, renewed, read, cancellationToken);
            }
        }
    }

    private async Task<T> SendOnceAsync<T>(
        ApiRequest request,
        HttpRequestMessage message,
        Func<ApiResponse, Task<T>> read,
        CancellationToken cancellationToken
    )
    {
        traffic.CountRequest();
        var watch = new StallWatch(options.StallTimeout, clock, cancellationToken);
        ApiResponse? response = null;
        try
        {
            response = new ApiResponse(await transport.SendAsync(message, watch.Token), watch);
            await ThrowUnlessGoodAsync(request, response);
            return await read(response);
        }
        catch (Exception e)
        {
            response?.Dispose();
            watch.Dispose();
            if (e is ClusterException)
            {
                throw;
            }

            throw Translate(request.Attempted, e, watch, cancellationToken);
        }
    }

    /// <summary>Maps a connection failure to Dr's exception. Other exceptions are returned unchanged.</summary>
    public Exception Translate(string attempted, Exception e, StallWatch watch, CancellationToken cancellationToken) =>
        e switch
        {
            _ when cancellationToken.IsCancellationRequested => new OperationCanceledException(
                $"stopped while trying to {attempted}",
                e,
                cancellationToken
            ),
            OperationCanceledException when watch.HasStalled => ClusterErrorMap.OfTransport(
                attempted,
                transport.Server,
                new TimeoutException($"no data received for {options.StallTimeout.TotalSeconds:0} s", e),
                null
            ),
            // A connect timeout surfaces as a cancellation that the caller did not request.
            OperationCanceledException => ClusterErrorMap.OfTransport(
                attempted,
                transport.Server,
                new HttpRequestException(
                    HttpRequestError.ConnectionError,
                    $"no connection within {options.ConnectTimeout.TotalSeconds:0} s",
                    e
                ),
                null
            ),
            HttpRequestException or IOException => ClusterErrorMap.OfTransport(
                attempted,
                transport.Server,
                e,
                transport.TlsRefusal
            ),
            _ => e,
        };

    private async Task ThrowUnlessGoodAsync(ApiRequest request, ApiResponse response)
    {
        if (
            response.Status
            is HttpStatusCode.SwitchingProtocols
                or (>= HttpStatusCode.OK and < HttpStatusCode.MultipleChoices)
        )
        {
            return;
        }

        var body = await response.ReadAllAsync(MaxErrorBytes);
        var status = ApiStatus.Parse((int)response.Status, body.Span, request.Subjects());
        status = status with { RetryAfter = RetryAfter(response.Headers) ?? status.RetryAfter };
        throw ClusterErrorMap.OfStatus(request.Attempted, transport.Server, status);
    }

    private TimeSpan? RetryAfter(HttpResponseHeaders headers)
    {
        var value = headers.RetryAfter;
        var pause = value?.Delta ?? (value?.Date - clock.GetUtcNow());
        return pause is { } wait && wait < TimeSpan.Zero ? TimeSpan.Zero : pause;
    }

    // Readiness covers roles, custom types and aggregated APIs. A server too old to have the endpoint is not polled again.
    private async Task AwaitReadinessAsync(CancellationToken cancellationToken)
    {
        var started = clock.GetTimestamp();
        var pause = TimeSpan.FromMilliseconds(100);
        while (await IsStartingAsync(cancellationToken) && clock.GetElapsedTime(started) < options.OutageTimeout)
        {
            await Task.Delay(pause, clock, cancellationToken);
            pause = pause < TimeSpan.FromSeconds(1) ? pause * 2 : pause;
        }
    }

    private async Task<bool> IsStartingAsync(CancellationToken cancellationToken)
    {
        var request = ApiRequest.Get("ask for readiness", options.ReadinessPath);
        try
        {
            using var message = await transport.CreateMessageAsync(request, cancellationToken);
            return await SendOnceAsync(request, message, EndAsync, cancellationToken);
        }
        catch (ClusterException e)
        {
            // Any other response says nothing about readiness; the request itself will report the problem.
            return e.Status?.Code >= (int)HttpStatusCode.InternalServerError;
        }

        static Task<bool> EndAsync(ApiResponse response)
        {
            response.Dispose();
            return Task.FromResult(false);
        }
    }
}
