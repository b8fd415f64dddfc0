using Dr.Infrastructure.Hosts;

namespace Dr.Infrastructure.Tests.Hosts;

public sealed class SystemdUnitTests
{
    /// <summary>systemd before 235 truncates lines after 2,047 bytes, so a member would start without its last arguments.</summary>
    [Fact]
    public void No_line_exceeds_the_length_limit_of_old_systemd_versions()
    {
        var arguments = Enumerable.Range(1, 40).Select(number => $"--argument-{number}={new string('x', 100)}");

        var unit = SystemdUnit.Of(new ServiceDefinition("etcd", "/var/lib/dr", ["/usr/bin/etcd", .. arguments]));

        Assert.All(unit.Split('\n'), line => Assert.InRange(line.Length, 0, 2046));
    }
}
