using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class RoundTripTests(SharedApiServer servers)
{
    private const string Fill = """
        cd data; mkdir -p deep/er empty; echo one >'deep/er/[a]*$x'; echo two >$'deep/line\nbreak'; : >deep/none; truncate -s 5M sparse
        ln random hard; ln -s ../random deep/soft; chown -hR 1234:2345 .; chmod 2750 . deep; chmod 400 random
        python3 -c "import os; [os.setxattr(path, 'user.kind', b'test') for path in ('.', 'random')]"
        """;

    [Fact]
    public async Task A_volume_is_proven_browsed_and_restored_with_its_metadata_and_also_by_stock_tools_alone()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.ShellAsync(Fill);
        var captured = await lab.DigestAsync("data");
        var point = await lab.BackUpAsync();
        await lab.ShellAsync("echo later >data/random");

        await lab.RunAsync(0, "dr-service prove production");
        var listed = await lab.RunAsync(0, $"dr-restore ls latest volumes:{lab.Space}/data/deep/er --json");
        var file = await lab.RunAsync(0, $"dr-restore get latest volumes:{lab.Space}/data/deep/er/[a]*$x");
        await lab.UseAsync("data");
        var refused = await lab.RestoreAsync(1, "data");
        await lab.KubectlAsync($"-n {lab.Space} delete pod user --force");
        var report = (await lab.RestoreAsync(0, "data", "latest-proven")).Json;

        Assert.Equal(
            [$"{lab.Space}/data/deep/er/[a]*$x"],
            listed.Json["items"]!.AsArray().Select(item => $"{item!["name"]}")
        );
        Assert.Equal("one\n", file.Out);
        Assert.Contains($"{lab.Space}/user", $"{refused}", StringComparison.Ordinal);
        Assert.Equal(captured, await lab.DigestAsync("data"));
        Assert.Equal("later", await lab.ShellAsync($"cat data.before-{report["run"]}/random"));
        Assert.Equal(captured, await RestoreWithStockToolsAsync(lab, point));

        // A resume must not replace what the application has written since.
        await lab.ShellAsync("echo newest >data/random");
        await lab.RunAsync(0, $"dr-restore resume {report["run"]}");
        Assert.Equal("newest", await lab.ShellAsync("cat data/random"));
        Assert.Equal(
            "",
            await lab.ShellAsync(
                $"! grep -rlF -f <({Password(point)}) . && ls -A . node | sed -n '/^.dr-restore\\|^restic\\./p'"
            )
        );
    }

    [Fact]
    [Slow]
    public async Task A_volume_on_a_mount_point_keeps_the_old_data_inside_where_no_backup_copies_it()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.ShellAsync("mv data disk; mkdir data; mount --bind disk data");
        try
        {
            await lab.ShellAsync(Fill);
            var captured = await lab.DigestAsync("data/deep");
            await lab.BackUpAsync();
            await lab.ShellAsync(
                """rm -r data/deep; echo later >data/.added; chown 0:0 data; python3 -c "import os; os.removexattr('data', 'user.kind')" """
            );

            await lab.RestoreAsync(0, "data");
            await lab.BackUpAsync();

            Assert.Equal(captured, await lab.DigestAsync("data/deep"));
            Assert.Equal(
                "1234:2345 2750\nb'test'",
                await lab.ShellAsync(
                    """stat -c '%u:%g %a' data; python3 -c "import os; print(os.getxattr('data', 'user.kind'))" """
                )
            );
            Assert.Equal("later", await lab.ShellAsync("[ ! -e data/.added ] && cat data/.dr-before-*/.added"));
            Assert.Equal(
                6,
                (await lab.RunAsync(0, $"dr-restore ls latest volumes:{lab.Space}/data --json")).Json["items"]!
                    .AsArray()
                    .Count
            );
        }
        finally
        {
            await lab.ShellAsync("umount data");
        }
    }

    [Fact]
    [Slow]
    public async Task After_the_signing_key_is_replaced_an_identity_lets_the_next_backup_open_the_repository()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        var captured = await lab.DigestAsync("data");
        var first = await lab.BackUpAsync();
        await lab.ShellAsync(
            "openssl genpkey -algorithm ed25519 >signing.key; openssl pkey -in signing.key -pubout >new.pem"
        );
        lab.Programs.Reconfigure("[signing.pub.pem]", "[signing.pub.pem, new.pem]");
        lab.Programs.Reconfigure("[identity.age]", "[]");

        await lab.RunAsync((int)ErrorCode.KeyMissing, "dr-service backup production");
        lab.Programs.Reconfigure("identities: []", "identities: [identity.age]");
        var second = await lab.BackUpAsync();

        Assert.NotEqual(await lab.ShellAsync(Password(first)), await lab.ShellAsync(Password(second)));
        Assert.Equal(captured, await RestoreWithStockToolsAsync(lab, first));
        Assert.Equal(captured, await RestoreWithStockToolsAsync(lab, second));
    }

    private static string Password(string point) =>
        $"age -d -i identity.age store/dr/production/points/{point}/volumes/password.zst.age | zstd -d";

    // The commands of docs/operations/volumes.md.
    private static async Task<string> RestoreWithStockToolsAsync(VolumeLab lab, string point)
    {
        var manifest = $"store/dr/production/points/{point}/manifest.json";
        var snapshot = JsonNode.Parse(await lab.ShellAsync($"cat {manifest}"))!["sources"]!["volumes"]!["snapshots"]![
            0
        ]!;
        await lab.ShellAsync(
            $"""
            restic --repo {lab.Stored} --password-file <({Password(point)}) --no-lock --no-cache restore {snapshot[
                "snapshot"
            ]} --target {point} --verify
            """
        );
        return await lab.DigestAsync($"{point}{snapshot["snapshotPath"]}");
    }
}
