using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Services;

namespace Dr.Sources.Machines.LoadBalancing;

/// <summary>
/// Tests a load balancer. Stand-ins replace its backends, Dr sends requests as a client would, and each stand-in is stopped and restarted
/// once. The stand-ins are removed afterwards, even on cancellation.
/// </summary>
/// <param name="word">Identifies this check's stand-ins; letters, digits and dashes.</param>
/// <param name="inUse">The severity of a backend port that is in use.</param>
/// <param name="report">Receives progress messages.</param>
internal sealed class LoadBalancerProof(
    HostSet hosts,
    string word,
    Severity inUse,
    TimeProvider clock,
    Action<string> report
)
{
    private static readonly TimeSpan s_spare = TimeSpan.FromMinutes(5);

    /// <exception cref="DrException">The authorities of its certificate cannot be read.</exception>
    public async Task<(LoadBalancerObservation Seen, IReadOnlyList<Finding> Findings)> RunAsync(
        LoadBalancerInventory balancer,
        CancellationToken cancellationToken
    )
    {
        var client = new LoadBalancerClient(balancer, clock);
        var routes = balancer.Routes.Select(route => new RouteProof(balancer, route, client, word, clock)).ToList();
        var echoes = balancer
            .Backends.GroupBy(place => place.Host)
            .ToDictionary(
                places => places.Key,
                places => new EchoHost(hosts[places.Key], [.. places.Select(place => place.Port)], word)
            );
        List<Finding> findings = [];
        IReadOnlyList<BackendPlace> open = [];
        try
        {
            open = await OpenAsync(balancer, echoes, findings, cancellationToken);
            report($"{open.Count} of {balancer.Backends.Count} backends simulated");
            await ProveAsync(balancer, routes, echoes, open, findings, cancellationToken);
        }
        finally
        {
            await Task.WhenAll(echoes.Values.Select(echo => CloseAsync(echo, findings)));
        }

        findings.AddRange(
            client.Refusals.Select(refusal => LoadBalancerFindings.Certificate(refusal.Key, refusal.Value))
        );
        var proven = routes.Count(route =>
            IsOpen(route, open) && !findings.Exists(finding => Concerns(finding, route))
        );
        return (
            new LoadBalancerObservation(balancer.Address, routes.Count, proven, open.Count),
            [.. findings.Distinct()]
        );
    }

    private static bool Concerns(Finding finding, RouteProof route) =>
        finding.Subject == $"{route.Route}" || finding.Subject == route.Route.Host || Ends(finding, route);

    /// <summary>Whether the finding ends a route's test: the load balancer does not respond, or one of the route's hosts cannot run a stand-in.</summary>
    private static bool Ends(Finding finding, RouteProof route) =>
        finding.Code == Codes.LoadBalancer.NoAnswer
        || (finding.Code == Codes.LoadBalancer.Unchecked && route.Route.Backend.Contains(finding.Subject));

    private static bool IsOpen(RouteProof route, IReadOnlyList<BackendPlace> open) =>
        route.Route.Places.All(open.Contains);

    private async Task<IReadOnlyList<BackendPlace>> OpenAsync(
        LoadBalancerInventory balancer,
        Dictionary<string, EchoHost> echoes,
        List<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        var life = s_spare + balancer.Silence + (2 * balancer.Backends.Count * balancer.Within);
        var opened = await Task.WhenAll(
            echoes.Values.Select(async echo =>
            {
                try
                {
                    return (echo.Name, Ports: await echo.OpenAsync(life, cancellationToken), Failure: (Finding?)null);
                }
                catch (DrException exception)
                {
                    return (
                        echo.Name,
                        [],
                        LoadBalancerFindings.Unchecked(echo.Name, exception.Message, exception.Hint)
                    );
                }
            })
        );
        findings.AddRange(opened.Select(host => host.Failure).OfType<Finding>());
        List<BackendPlace> open =
        [
            .. opened.SelectMany(host => host.Ports.Select(port => new BackendPlace(host.Name, port))),
        ];
        var failed = opened.Where(host => host.Failure is not null).Select(host => host.Name).ToHashSet();
        findings.AddRange(
            balancer
                .Backends.Except(open)
                .Where(place => !failed.Contains(place.Host))
                .Select(place => LoadBalancerFindings.PortInUse(inUse, place))
        );
        return open;
    }

    private async Task ProveAsync(
        LoadBalancerInventory balancer,
        IReadOnlyList<RouteProof> routes,
        Dictionary<string, EchoHost> echoes,
        IReadOnlyList<BackendPlace> open,
        List<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        var proven = await Task.WhenAll(
            routes.Select(route =>
                IsOpen(route, open)
                    ? route.ProveAsync(cancellationToken)
                    : route.InspectAsync(!findings.Exists(finding => Ends(finding, route)), cancellationToken)
            )
        );
        findings.AddRange(proven.SelectMany(found => found));
        report($"checked routes, headers and WebSockets, {findings.Count} findings so far");

        // A route that already misses a backend is skipped, or it would be reported twice.
        var whole = routes
            .Zip(proven)
            .Where(pair => IsOpen(pair.First, open) && pair.First.Route.Backend.Count > 1)
            .Where(pair => !pair.Second.Any(LoadBalancerFindings.MissesBackends))
            .Select(pair => pair.First)
            .ToList();
        foreach (var place in balancer.Backends)
        {
            var theirs = whole
                .Where(route => route.Route.Places.Contains(place))
                .Where(route => !findings.Exists(finding => Ends(finding, route)))
                .ToList();
            if (theirs.Count > 0)
            {
                report($"testing failover of {place}");
                findings.AddRange(await DieAsync(theirs, echoes[place.Host], place, cancellationToken));
            }
        }
    }

    private static async Task<IEnumerable<Finding>> DieAsync(
        IReadOnlyList<RouteProof> routes,
        EchoHost echo,
        BackendPlace place,
        CancellationToken cancellationToken
    )
    {
        List<Finding?> findings = [];
        try
        {
            await echo.CloseAsync(place.Port, cancellationToken);
            findings.AddRange(
                await Task.WhenAll(routes.Select(route => route.GoesOnWithoutAsync(place.Host, cancellationToken)))
            );
            await echo.ReopenAsync(place.Port, cancellationToken);
            findings.AddRange(
                await Task.WhenAll(routes.Select(route => route.ComesBackAsync(place.Host, cancellationToken)))
            );
        }
        catch (DrException exception)
        {
            // Losing a machine now must not discard earlier findings.
            findings.Add(LoadBalancerFindings.Unchecked(echo.Name, exception.Message, exception.Hint));
        }

        return findings.OfType<Finding>();
    }

    private static async Task CloseAsync(EchoHost echo, List<Finding> findings)
    {
        try
        {
            await echo.SweepAsync(CancellationToken.None);
        }
        catch (DrException exception)
        {
            lock (findings)
            {
                findings.Add(LoadBalancerFindings.LeftBehind(echo.Name, exception.Message));
            }
        }
    }
}
