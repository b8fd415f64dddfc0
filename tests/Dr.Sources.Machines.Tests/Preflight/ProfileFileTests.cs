using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Sources.Machines.Planning;
using Dr.Sources.Machines.Preflight;
using Dr.Testing.Servers;

namespace Dr.Sources.Machines.Tests.Preflight;

public sealed class ProfileFileTests
{
    [Fact]
    public void Every_built_in_profile_has_requirements_for_every_role()
    {
        var profiles = HardwareProfile.BuiltIn.Select(ProfileFile.BuiltIn).ToList();

        Assert.All(profiles, profile => Assert.Equal(RoleNames.All, profile.Roles.Keys));
        Assert.Equal(
            new Requirement(10, 100),
            profiles.Single(profile => profile.Name == "small").For(["etcd"], Figures.SyncP99)
        );
    }

    [Fact]
    public void A_larger_profile_never_has_lower_requirements()
    {
        var profiles = HardwareProfile.BuiltIn.Select(ProfileFile.BuiltIn).ToList();
        foreach (var (less, more) in profiles.Zip(profiles.Skip(1)))
        {
            foreach (var role in RoleNames.All)
            {
                foreach (var (key, asked) in less.Roles[role])
                {
                    var figure = Figures.All.Single(figure => figure.Key == key);
                    var wanted = more.Roles[role][key].Want!.Value;
                    Assert.True(
                        figure.MoreIsBetter ? wanted >= asked.Want : wanted <= asked.Want,
                        $"{more.Name} asks less of {role} than {less.Name}: {key}"
                    );
                }
            }
        }
    }

    [Fact]
    public void All_errors_in_a_custom_profile_are_reported_together()
    {
        using var folder = TestFolder.Create("profile");
        File.WriteAllText(
            folder.File("own.yaml"),
            """
            roles:
              etcd:
                coers: {want: 2}
                memory: {want: lots}
                fdatasyncP99: {want: 10ms, must: 5ms}
                sequentialWrite: {want: 50MiB}
              bystander: {}
            """
        );

        var mistakes = Assert.Throws<ConfigurationException>(() => ProfileFile.Read(folder.File("own.yaml")));

        Assert.All(
            (string[])
                [
                    "'roles.etcd.coers'",
                    "'lots'",
                    "roles.etcd.fdatasyncP99.must",
                    "'50MiB' is not a speed",
                    "'roles.bystander'",
                ],
            word => Assert.Contains(word, mistakes.Message, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("ssh", "", "small")]
    [InlineData("local", "", "poc")]
    [InlineData("ssh", "hardware: large", "large")]
    public void An_inventory_uses_the_named_profile_or_a_default(string kind, string line, string expected)
    {
        var inventory = InventoryFile.Parse(
            $"""
            cluster: production
            {line}
            hosts:
              - name: a
                address: 10.0.0.1
                kind: {kind}
                directory: /srv/a
                roles: [etcd, master]
            """,
            "/etc/dr/inventory.yaml"
        );

        Assert.Equal(expected, inventory.Hardware!.Name);
        Assert.Equal(["etcd", "master"], inventory.Host("a").Roles);
    }

    [Fact]
    public void An_inventory_can_name_a_profile_file_in_its_own_folder()
    {
        using var folder = TestFolder.Create("profile");
        File.WriteAllText(folder.File("own.yaml"), "roles:\n  etcd:\n    cores: {want: 3}\n");
        File.WriteAllText(
            folder.File("inventory.yaml"),
            "cluster: production\nhardware: own.yaml\nhosts:\n  - {name: a, address: 10.0.0.1, kind: ssh}\n"
        );

        var hardware = InventoryFile.Read(folder.File("inventory.yaml")).Hardware!;

        Assert.Equal(3, hardware.For(["etcd"], Figures.Cores)!.Want);
    }
}
