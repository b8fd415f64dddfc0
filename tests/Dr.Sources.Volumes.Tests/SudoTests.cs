using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>A real sshd that refuses root, and a real sudo.</summary>
[Slow]
public sealed class SudoTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_user_with_sudo_backs_up_and_restores_files_that_only_their_owner_may_read()
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await using var node = await SshNode.WithSudoAsync();
        node.Join(lab);
        await lab.AddAsync("data");
        await lab.ShellAsync("mkdir data/sub; echo a >data/sub/a; chown -R 7:8 data; chmod -R go= data");
        var captured = await lab.DigestAsync("data");
        await node.ShellAsync($"test ! -r {lab.PathOf("data")}");

        await lab.RunAsync(0, "dr-service check");
        var point = await lab.BackUpAsync();
        await lab.ShellAsync("rm -r data/sub");
        lab.Change("data");
        var changed = await lab.DigestAsync("data");
        await lab.RestoreAsync(0, "data");

        Assert.Equal(captured, await lab.DigestAsync(await StockRestic.RestoreAsync(lab, point)));
        Assert.Equal(captured, await lab.DigestAsync("data"));
        Assert.Equal(changed, await lab.DigestAsync(await lab.ShellAsync("echo data.before-*")));

        // sudo logs each command line, so it must not have the repository password.
        var log = await lab.ShellAsync($"tr -d ' \\n' <{node.PathOf("sudo.log")}");
        Assert.Contains("stockrestore", log, StringComparison.Ordinal);
        Assert.DoesNotContain(
            await lab.ShellAsync(
                $"age -d -i identity.age store/dr/production/points/{point}/volumes/password.zst.age | zstd -d"
            ),
            log,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Without_sudo_a_file_that_the_user_may_not_read_makes_the_point_partial()
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await using var node = await SshNode.WithSudoAsync();
        node.Join(lab);
        lab.Programs.Reconfigure("sudo: true", "sudo: false");
        await lab.AddAsync("data");
        await lab.ShellAsync(
            "install -d -m 777 node; echo a >data/public; chmod 644 data/public; chmod 600 data/random"
        );

        var run = await lab.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.not-captured {lab.Space}/data"], VolumeFixture.Codes(run.Json));
        Assert.Contains("with sudo", $"{run.Json["findings"]![0]!["hint"]}", StringComparison.Ordinal);
        Assert.Equal("volumes", $"{Assert.Single(run.Json["gaps"]!.AsArray())}");
    }
}
