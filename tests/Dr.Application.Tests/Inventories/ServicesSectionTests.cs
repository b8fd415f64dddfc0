using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Machines.Planning;

namespace Dr.Application.Tests.Inventories;

public sealed class ServicesSectionTests
{
    private const string Hosts = """
        cluster: production
        defaults: {kind: ssh}
        hosts:
          - {name: a, address: 10.0.0.1, roles: [etcd, master]}
          - {name: b, address: 10.0.0.2, roles: [worker]}

        """;

    [Fact]
    public void Hosts_get_the_units_and_containers_of_their_roles_and_are_probed_at_their_own_address()
    {
        var inventory = Parse(
            """
            services:
              - {role: master, units: [kube-apiserver], ready: "https://{address}:6443/readyz"}
              - {role: worker, units: [docker, kubelet], containers: [registry-cache], within: 30s}
            """
        );

        var groups = inventory.RequiredServices.Groups;
        Assert.Equal("kube-apiserver", $"{ServicesSteps.On(inventory.Host("a"), groups)}");
        Assert.Equal("docker, kubelet, container registry-cache", $"{ServicesSteps.On(inventory.Host("b"), groups)}");
        Assert.Equal(new Uri("https://10.0.0.1:6443/readyz"), groups[0].ReadyOn(inventory.Host("a")));
        var (later, url) = (inventory.Host("a") with { Address = "fd00::1" }, new Uri("https://[fd00::1]:6443/readyz"));
        Assert.Equal(url, groups[0].ReadyOn(later));
        Assert.Equal(url, groups[0].ReadyOn(later with { Address = "[fd00::1]" }));
        Assert.Equal(TimeSpan.FromSeconds(30), groups[1].Within);
    }

    [Fact]
    public void Hosts_without_etcd_are_a_restore_target()
    {
        var inventory = InventoryFile.Parse(
            """
            cluster: production
            hosts: [{name: b, address: 10.0.0.2, kind: ssh, roles: [rancher]}]
            services: [{role: rancher, units: [rancher-server]}]
            """,
            "/etc/dr/inventory.yaml"
        );

        Assert.Null(inventory.Etcd);
        Assert.Equal([RestoreParts.Services], SourceModules.BuiltInParts.PlacedIn(inventory));
    }

    [Theory]
    [InlineData("services: [{role: etcd, units: [etcd]}]", "etcd")]
    [InlineData("services: [{role: rancher, units: [x]}]", "no host has it")]
    [InlineData("services: [{role: master, units: []}]", "at least one systemd unit")]
    [InlineData("services: [{role: master, units: [\"a b\"]}]", "not a valid unit name")]
    [InlineData("services: [{role: master, containers: [\"a b\"]}]", "not a valid container name")]
    [InlineData("services: [{role: master, units: [a], ready: \"tcp://x\"}]", "not an http or https URL")]
    [InlineData("services: [{role: master, units: [a]}, {role: master, units: [b]}]", "2 times")]
    [InlineData("keys: {bundles: {pki: [z]}}", "not among hosts")]
    [InlineData("keys: {bundles: {pki: []}}", "at least one host")]
    [InlineData("keys: {bundles: {pki: [a]}, addresses: {10.0.0.1: \"a b\"}}", "neither an IP address")]
    public void An_error_has_a_readable_message(string lines, string words)
    {
        var mistakes = Assert.Throws<ConfigurationException>(() => Parse(lines));

        Assert.Contains(words, mistakes.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Duplicate_host_names_are_an_error_without_etcd_too()
    {
        var mistakes = Assert.Throws<ConfigurationException>(() =>
            InventoryFile.Parse(
                """
                cluster: production
                defaults: {kind: ssh}
                hosts: [{name: b, address: 10.0.0.2, roles: [rancher]}, {name: b, address: 10.0.0.3, roles: [rancher]}]
                services: [{role: rancher, units: [rancher-server]}]
                """,
                "/etc/dr/inventory.yaml"
            )
        );

        Assert.Contains("'b'", mistakes.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_local_host_has_no_units()
    {
        var mistakes = Assert.Throws<ConfigurationException>(() =>
            InventoryFile.Parse(
                """
                cluster: production
                hosts: [{name: b, address: 127.0.0.1, directory: /srv/b, roles: [worker]}]
                services: [{role: worker, units: [kubelet]}]
                """,
                "/etc/dr/inventory.yaml"
            )
        );

        Assert.Contains("only hosts over ssh have units and containers", mistakes.Message, StringComparison.Ordinal);
    }

    private static Inventory Parse(string lines) => InventoryFile.Parse(Hosts + lines, "/etc/dr/inventory.yaml");
}
