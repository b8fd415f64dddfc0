using System.Net;
using Dr.Findings;
using Dr.Sources.Machines.Planning;
using static Dr.Sources.Machines.LoadBalancing.LoadBalancerFindings;

namespace Dr.Sources.Machines.LoadBalancing;

/// <summary>Tests that requests for one route reach the right backends with the right headers.</summary>
internal sealed class RouteProof(
    LoadBalancerInventory balancer,
    LoadBalancerRoute route,
    LoadBalancerClient client,
    string word,
    TimeProvider clock
)
{
    // Consecutive requests go to each backend in turn. Several rounds show that the result is stable.
    private const int Rounds = 3;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_prompt = TimeSpan.FromSeconds(1);
    private static readonly int[] s_redirects = [301, 302, 303, 307, 308];
    private readonly string _path = $"{route.Path.TrimEnd('/')}/dr-{word}";

    public LoadBalancerRoute Route => route;

    /// <summary>The only check that needs no stand-ins: whether the route responds.</summary>
    /// <param name="isServed">Whether its backends are known to be up. If not, an error from the load balancer is expected.</param>
    public async Task<IReadOnlyList<Finding>> InspectAsync(bool isServed, CancellationToken cancellationToken)
    {
        List<Finding> findings = [];
        foreach (var isSecure in (bool[])[true, false])
        {
            var answer = await client.AskAsync(isSecure, route.Host, _path, cancellationToken);
            if (answer.IsUnanswered || (isServed && answer.Status is null or >= 500))
            {
                findings.Add(Wrong(answer, client.Port(isSecure)));
            }
        }

        return findings;
    }

    /// <summary>The checks that run while the stand-ins for all backends are up.</summary>
    public async Task<IReadOnlyList<Finding>> ProveAsync(CancellationToken cancellationToken)
    {
        var first = await UntilAsync(echo => echo.Echo is not null, cancellationToken);
        if (first.Echo is not { } echo)
        {
            return [Wrong(first.Answer, balancer.Https)];
        }

        if (!route.Backend.Contains(echo.Host))
        {
            return [Misrouted(route, balancer.Https, echo.Host)];
        }

        var socket = new WebSocketProbe(client, word, clock).TryAsync(
            route.Host,
            _path,
            balancer.Silence,
            cancellationToken
        );
        return
        [
            .. Forwarded(echo, balancer.Https),
            .. await PlainAsync(cancellationToken),
            .. await InTurnAsync(cancellationToken),
            .. await socket is { } why
                ? [await UnlessGoneAsync(WebSocket(route, why), cancellationToken)]
                : Array.Empty<Finding>(),
        ];
    }

    /// <summary>Checks that requests still succeed without delay while a backend is down.</summary>
    public async Task<Finding?> GoesOnWithoutAsync(string dead, CancellationToken cancellationToken)
    {
        var enough = Rounds * route.Backend.Count;
        var good = 0;
        var last = "";
        await UntilAsync(
            asked =>
            {
                var isGood = asked.Echo is { } echo && echo.Host != dead && asked.Took <= s_prompt;
                last =
                    isGood ? last
                    : asked.Echo is null ? asked.Answer.Description
                    : $"one took {asked.Took.TotalSeconds:0.#} s";
                good = isGood ? good + 1 : 0;
                return good == enough;
            },
            // With many backends on a slow link, the rounds can take longer than the health check timeout.
            () => good > 0,
            cancellationToken
        );
        return good == enough
            ? null
            : await UnlessGoneAsync(DeadUsed(route, dead, balancer.Within, last), cancellationToken);
    }

    /// <summary>Checks that a recovered backend receives requests again.</summary>
    public async Task<Finding?> ComesBackAsync(string host, CancellationToken cancellationToken)
    {
        var back = await UntilAsync(asked => asked.Echo?.Host == host, cancellationToken);
        return back.Echo?.Host == host
            ? null
            : await UnlessGoneAsync(DeadForever(route, host, balancer.Within), cancellationToken);
    }

    private async Task<IReadOnlyList<Finding>> PlainAsync(CancellationToken cancellationToken)
    {
        var answer = await client.AskAsync(false, route.Host, _path, cancellationToken);
        var location = answer.Headers.GetValueOrDefault("Location") ?? "";
        if (
            answer.Status is { } status
            && s_redirects.Contains(status)
            && location.StartsWith("https://", StringComparison.OrdinalIgnoreCase)
        )
        {
            return [];
        }

        return EchoAnswer.Find(answer, word) is not { } echo ? [Wrong(answer, balancer.Http)]
            : route.Backend.Contains(echo.Host) ? [.. Forwarded(echo, balancer.Http)]
            : [Misrouted(route, balancer.Http, echo.Host)];
    }

    private async Task<IReadOnlyList<Finding>> InTurnAsync(CancellationToken cancellationToken)
    {
        var seen = new HashSet<string>();
        await UntilAsync(
            asked => asked.Echo is { } echo && seen.Add(echo.Host) && route.Backend.All(seen.Contains),
            cancellationToken
        );
        return
        [
            .. seen.Except(route.Backend).Select(host => Misrouted(route, balancer.Https, host)),
            .. await Task.WhenAll(
                route.Backend.Except(seen).Select(host => UnlessGoneAsync(Unused(route, host), cancellationToken))
            ),
        ];
    }

    private IEnumerable<Finding> Forwarded(EchoAnswer echo, int port)
    {
        var sender = echo.Headers.GetValueOrDefault(ForwardedHeader.For.Name);
        if (!IPAddress.TryParse(sender?.Split(',')[^1].Trim(), out _))
        {
            yield return Header(route, port, ForwardedHeader.For, sender);
        }

        var scheme = port == balancer.Https ? "https" : "http";
        foreach (var (header, value) in new[] { (ForwardedHeader.Proto, scheme), (ForwardedHeader.Port, $"{port}") })
        {
            var arrived = echo.Headers.GetValueOrDefault(header.Name);
            if (arrived != value)
            {
                yield return Header(route, port, header, arrived);
            }
        }
    }

    private Finding Wrong(LoadBalancerResponse answer, int port) =>
        answer.IsUnanswered ? NoAnswer(balancer, port, answer.Description) : Unrouted(route, port, answer.Description);

    /// <summary>Returns the finding, or a no-answer finding if the load balancer itself has gone down, which fails every check.</summary>
    private async Task<Finding> UnlessGoneAsync(Finding broken, CancellationToken cancellationToken)
    {
        var answer = await client.AskAsync(true, route.Host, _path, cancellationToken);
        return answer.IsUnanswered ? NoAnswer(balancer, balancer.Https, answer.Description) : broken;
    }

    private Task<Asked> UntilAsync(Func<Asked, bool> isEnough, CancellationToken cancellationToken) =>
        UntilAsync(isEnough, () => false, cancellationToken);

    /// <summary>Repeats the request until a response is accepted. Gives up after the health check timeout, unless it is making progress.</summary>
    private async Task<Asked> UntilAsync(
        Func<Asked, bool> isEnough,
        Func<bool> isOnItsWay,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(clock, balancer.Within, s_pause);
        while (true)
        {
            var before = clock.GetTimestamp();
            var answer = await client.AskAsync(true, route.Host, _path, cancellationToken);
            var asked = new Asked(answer, EchoAnswer.Find(answer, word), clock.GetElapsedTime(before));
            if (isEnough(asked) || (poll.IsOver && !isOnItsWay()))
            {
                return asked;
            }

            await poll.PauseAsync(cancellationToken);
        }
    }

    private sealed record Asked(LoadBalancerResponse Answer, EchoAnswer? Echo, TimeSpan Took);
}
