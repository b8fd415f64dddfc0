using System.Net;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>Decides for one request whether a failure is worth another try, and after which pause. The only layer of retries.</summary>
internal sealed class RetryPlan(
    ApiRequest request,
    ClusterConnectionOptions options,
    ApiTraffic traffic,
    TimeProvider clock
)
{
    // A server error without a retry delay is either brief (a new etcd leader) or permanent (a removed aggregated API).
    private const int MaxServerErrors = 5;
    private static readonly TimeSpan s_first = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_learning = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(5);
    private readonly TimeSpan _outageTimeout = request.OutageTimeout ?? options.OutageTimeout;
    private TimeSpan _throttled;
    private long? _awaySince;
    private int _serverErrors;
    private int _steps;
    private bool _doubted;

    /// <summary>Whether the next try has to wait for the server to say that it is ready.</summary>
    public bool AwaitsReadiness { get; private set; }

    /// <summary>How long to wait before the next try; null: there is none.</summary>
    public TimeSpan? PauseAfter(ClusterException failure)
    {
        AwaitsReadiness = false;
        return failure.Kind switch
        {
            ClusterErrorKind.Busy => Throttle(failure),
            ClusterErrorKind.Unreachable or ClusterErrorKind.TimedOut => Outage(failure),
            ClusterErrorKind.Unavailable => ServerError(),
            ClusterErrorKind.Other when failure.Status?.Code >= 500 => ServerError(),
            ClusterErrorKind.Forbidden or ClusterErrorKind.Unauthenticated => Doubt(),
            ClusterErrorKind.NotFound when !request.MayBeMissing => Doubt(),
            _ => null,
        };
    }

    private TimeSpan? Throttle(ClusterException failure)
    {
        // A 429 certainly had no effect; other statuses may have had one.
        if (!request.IsRepeatable && failure.Status?.Code != (int)HttpStatusCode.TooManyRequests)
        {
            return null;
        }

        var pause = failure.Status?.RetryAfter ?? Backoff();
        _throttled += pause;
        if (_throttled > options.ThrottleTimeout)
        {
            return null;
        }

        traffic.CountThrottle(pause);
        return pause;
    }

    private TimeSpan? Outage(ClusterException failure)
    {
        _awaySince ??= clock.GetTimestamp();
        var mayRepeat = request.IsRepeatable || NeverArrived(failure);
        if (!mayRepeat || clock.GetElapsedTime(_awaySince.Value) >= _outageTimeout)
        {
            return null;
        }

        traffic.CountOutage();
        AwaitsReadiness = true;
        return Backoff();
    }

    private TimeSpan? ServerError()
    {
        if (!request.IsRepeatable || ++_serverErrors >= MaxServerErrors)
        {
            return null;
        }

        traffic.CountOutage();
        return Backoff();
    }

    // A server that has just started has not loaded its roles and custom types, and rejects requests that it will accept later.
    // Without its roles it may even reject the readiness probe.
    private TimeSpan? Doubt()
    {
        if (_doubted)
        {
            return traffic.HadOutageWithin(s_learning) ? Backoff() : null;
        }

        _doubted = true;
        AwaitsReadiness = true;
        return TimeSpan.Zero;
    }

    private TimeSpan Backoff()
    {
        var pause = s_first * Math.Pow(2, Math.Min(_steps++, 8));
        return pause < s_longest ? pause : s_longest;
    }

    private static bool NeverArrived(ClusterException failure) =>
        failure.InnerException
            is HttpRequestException
            {
                HttpRequestError: HttpRequestError.ConnectionError
                    or HttpRequestError.NameResolutionError
                    or HttpRequestError.ProxyTunnelError
                    or HttpRequestError.SecureConnectionError
            };
}
