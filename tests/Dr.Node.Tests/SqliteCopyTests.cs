using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Testing;
using Dr.Testing.Servers;
using static Dr.Node.Tests.NodeFixture;

namespace Dr.Node.Tests;

public sealed class SqliteCopyTests : IAsyncLifetime
{
    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync()
    {
        _node = await StartAsync();
        await _node.ShellAsync("mkdir volume/db; sqlite3 volume/db/app 'CREATE TABLE t (x); INSERT INTO t VALUES (1)'");
    }

    [Fact]
    public Task A_copy_waits_for_a_writer_and_has_its_commit() => CopyDuringTransactionAsync();

    [Fact, Slow]
    public async Task The_program_for_arm64_lists_files_and_takes_locks()
    {
        foreach (var script in (string[])["eng/qemu.sh", "eng/node.sh --release"])
        {
            await _node.ShellAsync($"{Lab.Root}/{script}");
        }

        var qemu = Path.Combine(TestCache.Folder, "qemu", "qemu-aarch64");
        _node.Program = _node.Program with { Command = [qemu, $"{Lab.Root}/artifacts/node/dr-node-aarch64"] };

        // The flags that refuse links and require directories have other values on this CPU.
        await _node.ShellAsync("echo MAGIC >outside/marker; ln -s ../outside volume/link; echo 1 >volume/db/marker");
        await using (var session = await _node.OpenAsync())
        {
            var (listing, samples) = await ListAsync(session);
            Assert.Equal(2, listing.Files);
            Assert.Equal("db/marker", Assert.Single(samples).Path);
            Assert.Empty((await session.RequestAsync(new FindFiles(["link/marker"]), Cancellation)).Sizes);
        }

        await CopyDuringTransactionAsync();
    }

    [Theory]
    [InlineData("ln -s ../../outside/secret db/app-wal", FailureKind.Other)]
    [InlineData("mkfifo db/app-shm", FailureKind.Other)]
    [InlineData("rm db/app; ln -s ../../outside/secret db/app", FailureKind.Other)]
    [InlineData("mv db/app ../outside; rmdir db; ln -s ../outside db", FailureKind.NotFound)]
    [InlineData("rm db/app", FailureKind.NotFound)]
    public async Task A_link_or_a_pipe_in_the_place_of_a_file_is_refused(string change, FailureKind failure)
    {
        await _node.ShellAsync($"echo secret >outside/secret; cd volume; {change}");
        await using var session = await ReserveAsync();

        Assert.Equal(
            failure,
            await FailureOfAsync(session.RequestAsync(new CopySqlite("db/app", "copy"), Cancellation))
        );
        Assert.Equal("", await _node.ShellAsync("find node/.dr-copy-* -type f"));
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private async Task CopyDuringTransactionAsync()
    {
        await _node.ShellAsync("chown 7:8 volume/db/app; chmod 640 volume/db/app");
        var transaction = "echo 'BEGIN EXCLUSIVE; UPDATE t SET x = 2;'; echo .shell touch begun";
        await using var writer = _node.Spawn(
            $"{{ {transaction}; until [ -e commit ]; do sleep 0.05; done; echo 'COMMIT;'; }} | sqlite3 volume/db/app"
        );
        await _node.UntilAsync("test -e begun");
        await using var session = await ReserveAsync();
        var request = new CopySqlite("db/app", "copy");

        Assert.Equal(FailureKind.Locked, await FailureOfAsync(session.RequestAsync(request, Cancellation)));
        await _node.ShellAsync("touch commit");
        var copied = await session.RequestAsync(request, Cancellation);

        Assert.Equal(["copy"], copied.Names);
        Assert.Equal(
            "7:8 640 2",
            await _node.ShellAsync(
                "cd node/.dr-copy-*; echo $(stat -c '%u:%g %a' copy; sqlite3 copy 'SELECT x FROM t')"
            )
        );

        // Neither the copy nor the request that gave up has left a lock.
        await _node.ShellAsync("sqlite3 volume/db/app '.timeout 30000' 'UPDATE t SET x = 3'");
    }

    private async Task<NodeSession> ReserveAsync()
    {
        var session = await _node.OpenAsync();
        await session.RequestAsync(
            new ReserveSpace(null, _node.PathOf("node"), 0) { IsNodeDisk = false },
            Cancellation
        );
        return session;
    }
}
