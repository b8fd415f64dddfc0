using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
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
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync(Fill);
        var captured = await fixture.DigestAsync("data");
        var point = await fixture.BackUpAsync();
        await fixture.ShellAsync("echo later >data/random");

        await fixture.RunAsync(0, "dr-service prove production");
        var listed = await fixture.RunAsync(0, $"dr-restore ls latest volumes:{fixture.Space}/data/deep/er --json");
        var file = await fixture.RunAsync(0, $"dr-restore get latest volumes:{fixture.Space}/data/deep/er/[a]*$x");
        await fixture.UseAsync("data");
        var refused = await fixture.RestoreAsync(1, "data");
        await fixture.KubectlAsync($"-n {fixture.Space} delete pod user --force");
        var report = (await fixture.RestoreAsync(0, "data", "latest-proven")).Json;

        Assert.Equal(
            [$"{fixture.Space}/data/deep/er/[a]*$x"],
            listed.Json["items"]!.AsArray().Select(item => $"{item!["name"]}")
        );
        Assert.Equal("one\n", file.Out);
        Assert.Contains($"{fixture.Space}/user", $"{refused}", StringComparison.Ordinal);
        Assert.Equal(captured, await fixture.DigestAsync("data"));
        Assert.Equal("later", await fixture.ShellAsync($"cat data.before-{report["run"]}/random"));
        Assert.Equal(captured, await RestoreWithStockToolsAsync(fixture, point));

        // A resume must not replace what the application has written since.
        await fixture.ShellAsync("echo newest >data/random");
        await fixture.RunAsync(0, $"dr-restore resume {report["run"]}");
        Assert.Equal("newest", await fixture.ShellAsync("cat data/random"));
        Assert.Equal(
            "",
            await fixture.ShellAsync(
                $"! grep -rlF -f <({Password(point)}) . && ls -A . node | sed -n '/^.dr-restore\\|^restic\\./p'"
            )
        );
    }

    [Fact]
    [Slow]
    public async Task The_old_files_of_a_mount_point_go_to_the_store()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("mv data disk; mkdir data; mount --bind disk data");
        try
        {
            await fixture.ShellAsync(Fill);
            var captured = await fixture.DigestAsync("data/deep");
            await fixture.BackUpAsync();
            await fixture.ShellAsync(
                """rm -r data/deep; echo later >data/.added; chown 0:0 data; python3 -c "import os; os.removexattr('data', 'user.kind')" """
            );

            var report = (await fixture.RestoreAsync(0, "data")).Json;
            await fixture.BackUpAsync();

            Assert.Equal(captured, await fixture.DigestAsync("data/deep"));
            Assert.Equal(
                "1234:2345 2750\nb'test'",
                await fixture.ShellAsync(
                    """stat -c '%u:%g %a' data; python3 -c "import os; print(os.getxattr('data', 'user.kind'))" """
                )
            );
            Assert.Empty(await fixture.ShellAsync("find data -name '.*'"));
            var notice = report["findings"]!
                .AsArray()
                .Single(finding => $"{finding!["code"]}" == Codes.Volumes.OldData);
            var get = $"{notice!["hint"]}".Split('`')[1];
            Assert.Equal(
                "later\n",
                (await fixture.RunAsync(0, get.Replace("/data ", "/data/.added ", StringComparison.Ordinal))).Out
            );
            Assert.Equal(
                6,
                (await fixture.RunAsync(0, $"dr-restore ls latest volumes:{fixture.Space}/data --json")).Json["items"]!
                    .AsArray()
                    .Count
            );
        }
        finally
        {
            await fixture.ShellAsync("umount data");
        }
    }

    [Fact]
    [Slow]
    public async Task After_the_signing_key_is_replaced_an_identity_lets_the_next_backup_open_the_repository()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        var captured = await fixture.DigestAsync("data");
        var first = await fixture.BackUpAsync();
        await fixture.ShellAsync(
            "openssl genpkey -algorithm ed25519 >signing.key; openssl pkey -in signing.key -pubout >new.pem"
        );
        fixture.Programs.Reconfigure("[signing.pub.pem]", "[signing.pub.pem, new.pem]");
        fixture.Programs.Reconfigure("[identity.age]", "[]");

        await fixture.RunAsync((int)ErrorCode.KeyMissing, "dr-service backup production");
        fixture.Programs.Reconfigure("identities: []", "identities: [identity.age]");
        var second = await fixture.BackUpAsync();

        Assert.NotEqual(await fixture.ShellAsync(Password(first)), await fixture.ShellAsync(Password(second)));
        Assert.Equal(captured, await RestoreWithStockToolsAsync(fixture, first));
        Assert.Equal(captured, await RestoreWithStockToolsAsync(fixture, second));
    }

    private static string Password(string point) =>
        $"age -d -i identity.age store/dr/production/points/{point}/volumes/password.zst.age | zstd -d";

    // The commands of docs/reference/volumes.md.
    private static async Task<string> RestoreWithStockToolsAsync(VolumeFixture fixture, string point)
    {
        var manifest = $"store/dr/production/points/{point}/manifest.json";
        var snapshot = JsonNode.Parse(await fixture.ShellAsync($"cat {manifest}"))!["sources"]!["volumes"]![
            "snapshots"
        ]![0]!;
        await fixture.ShellAsync(
            $"""
            restic --repo {fixture.Stored} --password-file <({Password(point)}) --no-lock --no-cache restore {snapshot[
                "snapshot"
            ]} --target {point} --verify
            """
        );
        return await fixture.DigestAsync($"{point}{snapshot["snapshotPath"]}");
    }
}
