using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

[Slow]
public sealed class InheritedDescriptorTests(SharedApiServer servers)
{
    // flock passes one on, and so may a script.
    [Fact]
    public async Task A_client_starts_whichever_descriptors_Dr_has_inherited()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("sqlite3 data/app.db 'CREATE TABLE orders AS SELECT 1'");
        await fixture.BackUpAsync();

        var rows = await fixture.ShellWithDrAsync(
            $"for n in 3 4 9; do eval \"exec $n</dev/null\"; dr-restore sql latest {fixture.Space} -- 'SELECT * FROM orders'; done"
        );

        Assert.Equal("1\n1\n1", rows);
    }
}
