using Dr.Preflight;
using Dr.Recovery;

namespace Dr.Core.Tests.Recovery;

public sealed class ServicesStepsTests
{
    [Theory]
    [InlineData("docker, container rancher-server", RoleNames.Rancher)]
    [InlineData("container rancher-server", RoleNames.Rancher, RoleNames.Worker)]
    [InlineData("container rancher-server", RoleNames.Rancher, RoleNames.Master)]
    [InlineData("", RoleNames.Worker)]
    public void Rancher_is_stopped_without_the_Docker_that_others_need_beside_it(string names, params string[] roles)
    {
        var host = new HostEntry("one", "10.0.0.1", HostEntry.OverSsh, "/var/lib/dr") { Roles = roles };
        ServiceGroup[] groups =
        [
            new(RoleNames.Master, []) { Containers = ["kube-apiserver"] },
            new(RoleNames.Worker, ["docker", "kubelet"]),
            new(RoleNames.Rancher, ["docker"]) { Containers = ["rancher-server"] },
        ];

        Assert.Equal(names, $"{ServicesSteps.OfRancherAlone(host, groups)}");
    }
}
