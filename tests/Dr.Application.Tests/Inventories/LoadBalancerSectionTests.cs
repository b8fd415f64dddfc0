using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Planning;

namespace Dr.Application.Tests.Inventories;

public sealed class LoadBalancerSectionTests
{
    private const string Hosts = """
        cluster: production
        defaults: {kind: ssh}
        hosts:
          - {name: a, address: 10.0.0.1, roles: [rancher]}
          - {name: b, address: 10.0.0.2, roles: [load-balancer]}
          - {name: c, address: 127.0.0.1, kind: local, directory: /srv/c, roles: [worker]}

        """;

    [Fact]
    public void It_defaults_to_the_host_with_its_role_and_routes_to_the_Rancher_port()
    {
        var balancer = Parse("loadBalancer: {routes: [{host: r.example, backend: [a]}]}").RequiredLoadBalancer;

        Assert.Equal("10.0.0.2", balancer.Address);
        Assert.Equal((80, 443), (balancer.Http, balancer.Https));
        Assert.Equal(("/", 8080), (balancer.Routes[0].Path, balancer.Routes[0].Port));
        Assert.Equal((TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(15)), (balancer.Silence, balancer.Within));
    }

    [Fact]
    public void A_load_balancer_alone_is_a_restore_target()
    {
        var inventory = Parse("loadBalancer: {routes: [{host: r.example, backend: [a]}]}");

        Assert.Null(inventory.Etcd);
        Assert.Equal([RestoreParts.LoadBalancer], SourceModules.BuiltInParts.PlacedIn(inventory));
    }

    [Theory]
    [InlineData("loadBalancer: {address: 10.0.0.9}", "at least one route")]
    [InlineData("loadBalancer: {routes: [{host: r.example, backend: []}]}", "at least one host")]
    [InlineData("loadBalancer: {routes: [{host: r.example, backend: [z]}]}", "not among hosts")]
    [InlineData("loadBalancer: {routes: [{host: r.example, backend: [c]}]}", "only hosts over ssh")]
    [InlineData("loadBalancer: {routes: [{host: \"a b\", backend: [a]}]}", "not a valid host name")]
    [InlineData("loadBalancer: {routes: [{host: r.example, path: api, backend: [a]}]}", "not a valid URL path")]
    [InlineData("loadBalancer: {routes: [{host: r.example, path: \"/a b\", backend: [a]}]}", "not a valid URL path")]
    [InlineData("loadBalancer: {routes: [{host: r.example, backend: [a], port: 70000}]}", "not a valid port")]
    [InlineData("loadBalancer: {ports: {http: 0}, routes: [{host: r.example, backend: [a]}]}", "not a valid port")]
    [InlineData(
        "loadBalancer: {routes: [{host: r.example, backend: [a]}, {host: r.example, backend: [b]}]}",
        "2 times"
    )]
    public void An_error_has_a_readable_message(string lines, string words)
    {
        var mistakes = Assert.Throws<ConfigurationException>(() => Parse(lines));

        Assert.Contains(words, mistakes.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_host_of_that_role_its_address_is_required()
    {
        var mistakes = Assert.Throws<ConfigurationException>(() =>
            InventoryFile.Parse(
                """
                cluster: production
                hosts: [{name: a, address: 10.0.0.1, kind: ssh, roles: [rancher]}]
                loadBalancer: {routes: [{host: r.example, backend: [a]}]}
                """,
                "/etc/dr/inventory.yaml"
            )
        );

        Assert.Contains("0 hosts have the role load-balancer", mistakes.Message, StringComparison.Ordinal);
    }

    private static Inventory Parse(string lines) => InventoryFile.Parse(Hosts + lines, "/etc/dr/inventory.yaml");
}
