using Dr.Infrastructure.Hosts;
using Dr.Testing.Conformance;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

public sealed class LocalHostTests : HostConformance, IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("host");

    protected override (IHost Host, string Folder) Target =>
        (new LocalHost("host-1", TimeProvider.System), _folder.SubFolder("host-1"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_listening_port_is_detected()
    {
        using var subnet = LoopbackSubnet.Claim();
        using var listener = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Parse(subnet.Address(7)), 2379);
        listener.Start();

        var facts = await new HostProbe(Target.Host).InspectAsync("/", TestContext.Current.CancellationToken);

        Assert.True(facts.Listens(subnet.Address(7), 2379));
        Assert.False(facts.Listens(subnet.Address(8), 2379));
        Assert.False(facts.Listens(subnet.Address(7), 2380));
    }

    [Fact]
    public async Task A_file_system_without_an_inode_count_cannot_run_out_of_inodes()
    {
        var probe = new HostProbe(Target.Host);

        var (some, none) = (await InspectAsync("/"), await InspectAsync("/proc"));

        Assert.NotNull(some.FreeInodes);
        Assert.Null(none.FreeInodes);

        Task<HostFacts> InspectAsync(string folder) =>
            probe.InspectAsync(folder, TestContext.Current.CancellationToken);
    }
}
