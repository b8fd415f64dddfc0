using Dr.Findings;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.LoadBalancing;

/// <summary>The findings for a load balancer, each with the HAProxy configuration line to check.</summary>
internal static class LoadBalancerFindings
{
    /// <summary>Whether the finding reports a route that does not reach all of its backends.</summary>
    public static bool MissesBackends(Finding finding) =>
        finding.Code is Codes.LoadBalancer.NoAnswer or Codes.LoadBalancer.Routing or Codes.LoadBalancer.BackendUnused;

    public static Finding NoAnswer(LoadBalancerInventory balancer, int port, string why) =>
        new(
            Severity.Critical,
            Codes.LoadBalancer.NoAnswer,
            $"{balancer.Address}:{port}",
            $"no response on port {port} of {balancer.Address}: {why}",
            $"start the load balancer, then check `bind *:{port}` in its configuration and any firewall in front of it"
        );

    public static Finding NotRunning(string host, string why) =>
        new(
            Severity.Critical,
            Codes.LoadBalancer.NotRunning,
            host,
            $"the load balancer of {host} could not be started, so it was not proven: {why}",
            "check its configuration: haproxy -c -f /etc/haproxy/haproxy.cfg"
        );

    public static Finding Certificate(string host, string why) =>
        new(
            Severity.Critical,
            Codes.LoadBalancer.Certificate,
            host,
            $"clients will reject https://{host}: {why}",
            "check `bind … ssl crt`: it needs the certificate for that name, its chain and its key in one file"
        );

    public static Finding Misrouted(LoadBalancerRoute route, int port, string host) =>
        new(
            Severity.Critical,
            Codes.LoadBalancer.Routing,
            $"{route}",
            $"a request for {route} on port {port} went to {host} instead of {string.Join(", ", route.Backend)}",
            "check the `acl` lines with `hdr(host)` and `path_beg`, and the order of `use_backend`: the first match wins"
        );

    public static Finding Unrouted(LoadBalancerRoute route, int port, string why) =>
        new(
            Severity.Critical,
            Codes.LoadBalancer.Routing,
            $"{route}",
            $"a request for {route} on port {port} reaches none of {string.Join(", ", route.Backend)}: {why}",
            "check `use_backend` and `default_backend`, and the addresses and ports in their `server` lines"
        );

    public static Finding Header(LoadBalancerRoute route, int port, ForwardedHeader header, string? arrived) =>
        new(
            Severity.Critical,
            header.Code,
            $"{route}",
            arrived is null
                ? $"{header.Name} does not arrive with requests for {route} on port {port}"
                : $"{header.Name} arrives as '{arrived}' with requests for {route} on port {port}",
            $"check `{header.Directive}`"
        );

    public static Finding WebSocket(LoadBalancerRoute route, string why) =>
        new(
            Severity.Critical,
            Codes.LoadBalancer.Websocket,
            $"{route}",
            $"a WebSocket to {route} failed: {why}",
            "check `timeout tunnel` (without it, `timeout client` and `timeout server` close idle connections), and any option that closes connections"
        );

    public static Finding Unused(LoadBalancerRoute route, string host) =>
        new(
            Severity.Warning,
            Codes.LoadBalancer.BackendUnused,
            $"{route}",
            $"{host} never gets a request for {route}, though it is up",
            $"look for a `server` line for {host} (not `backup`, not `disabled`), its port and health check, and at `balance`"
        );

    public static Finding DeadUsed(LoadBalancerRoute route, string host, TimeSpan within, string last) =>
        new(
            Severity.Warning,
            Codes.LoadBalancer.DeadBackendUsed,
            $"{route}",
            $"{within.TotalSeconds:0.#} s after {host} went down, requests for {route} are still affected: {last}",
            "check the `server` lines (`check inter 2s fall 3`) and `option httpchk`"
        );

    public static Finding DeadForever(LoadBalancerRoute route, string host, TimeSpan within) =>
        new(
            Severity.Warning,
            Codes.LoadBalancer.DeadBackendStaysOut,
            $"{route}",
            $"{within.TotalSeconds:0.#} s after {host} recovered, it still gets no request for {route}",
            "check `rise` and `inter` in its `server` line"
        );

    /// <param name="severity">A warning if the port should have been free.</param>
    public static Finding PortInUse(Severity severity, BackendPlace place) =>
        new(
            severity,
            Codes.LoadBalancer.Unchecked,
            $"{place}",
            $"port {place.Port} of {place.Host} is in use, so no stand-in can listen there: its routes were checked for a response, not proven",
            "list the program that uses it under `services`; then `--only load-balancer,services` stops all listed services, proves the load balancer and starts them again"
        );

    public static Finding Unchecked(string subject, string why, string hint) =>
        new(Severity.Warning, Codes.LoadBalancer.Unchecked, subject, $"the load balancer was not proven: {why}", hint);

    public static Finding LeftBehind(string host, string why) =>
        new(
            Severity.Notice,
            Codes.LoadBalancer.TracesLeft,
            host,
            $"the stand-ins of {host} could not be removed, but will stop by themselves: {why}",
            "to stop them now, run on that host: systemctl stop 'dr-echo-*'"
        );
}

/// <summary>A header that backends rely on.</summary>
/// <param name="Code">The finding code if it is missing.</param>
/// <param name="Directive">The HAProxy directive that sets it.</param>
internal sealed record ForwardedHeader(string Name, string Code, string Directive)
{
    public static ForwardedHeader For { get; } =
        new("X-Forwarded-For", Codes.LoadBalancer.ForwardedFor, "option forwardfor");

    public static ForwardedHeader Proto { get; } =
        new(
            "X-Forwarded-Proto",
            Codes.LoadBalancer.ForwardedProto,
            "http-request set-header X-Forwarded-Proto https if { ssl_fc }"
        );

    public static ForwardedHeader Port { get; } =
        new(
            "X-Forwarded-Port",
            Codes.LoadBalancer.ForwardedPort,
            "http-request set-header X-Forwarded-Port %[dst_port]"
        );
}
