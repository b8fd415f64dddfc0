using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>What happens to one application costs no other.</summary>
public sealed class IndependenceTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_lost_pack_leaves_the_other_application_proven_restorable_and_pruned()
    {
        using var fixture = await StartAsync();
        await NightAsync(fixture, "first", 0);
        await fixture.ShellAsync($"find {fixture.Stored}/data -type f -size +500k -delete");
        await NightAsync(fixture, "second", 4);
        await NightAsync(fixture, "third", 4);

        await fixture.RunAsync(3, "dr-service prune production");
        var status = (await fixture.RunAsync(3, "dr-restore status --json")).Json["clusters"]![0]!;
        await fixture.RunAsync(0, $"dr-restore status -n {fixture.Other}");
        await fixture.RestoreAsync(4, "data");
        await fixture.ShellAsync("rm media/text");
        await fixture.RunAsync(
            0,
            $"dr-restore run latest-proven --inventory inventory.yaml --only volumes --select namespace/{fixture.Other} --yes"
        );

        Assert.Equal("attention", $"{status["state"]}");
        Assert.Equal([$"volumes.damaged {fixture.Space}/*"], VolumeFixture.Codes(status));
        Assert.Equal("third", await fixture.ShellAsync("cat media/text"));
        // The first point may have the last intact backup of the damaged application.
        Assert.Equal(
            "2",
            await fixture.ShellAsync(
                $"ls store/dr/production/volumes/namespaces/{fixture.Other}/volumes/snapshots | wc -l"
            )
        );
    }

    [Fact]
    public async Task Only_the_application_without_backups_misses_the_objective()
    {
        using var fixture = await StartAsync();
        var clock = new ShiftedClock();
        fixture.Programs.Clock = clock;
        await NightAsync(fixture, "first", 0);
        await fixture.ShellAsync("mv data away");
        clock.Offset = TimeSpan.FromDays(3);
        await fixture.RunAsync(3, "dr-service backup production");
        await fixture.RunAsync(0, "dr-service prove production");

        var status = (await fixture.RunAsync(3, "dr-restore status --json")).Json["clusters"]![0]!;

        Assert.Equal("attention", $"{status["state"]}");
        Assert.Equal(
            [$"protection.rpo-missed {fixture.Space}/*"],
            VolumeFixture.Codes(status).Where(code => code.StartsWith("protection.", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Latest_proven_takes_only_the_application_with_a_damaged_database_from_an_older_point()
    {
        using var fixture = await StartAsync();
        await fixture.ShellAsync("sqlite3 data/app.db 'CREATE TABLE note AS SELECT randomblob(9000) AS body'");
        await NightAsync(fixture, "first", 0);
        await fixture.ShellAsync(
            "head -c 4096 /dev/urandom | dd of=data/app.db bs=4096 seek=1 conv=notrunc; echo second | tee data/text media/text"
        );
        await fixture.BackUpAsync();
        await fixture.RunAsync(3, "dr-service prove production");
        await fixture.RunAsync(0, "dr-service prune production");
        await fixture.ShellAsync("rm data/text media/text");

        var restore = await fixture.RunAsync(
            3,
            "dr-restore run latest-proven --inventory inventory.yaml --only volumes --yes --json"
        );

        Assert.Equal(
            [$"{fixture.Other}/media reached", $"{fixture.Space}/data older"],
            VolumeFixture.Rows(restore).Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            "first\nsecond\nok",
            await fixture.ShellAsync("cat data/text media/text; sqlite3 data/app.db 'PRAGMA integrity_check'")
        );
    }

    [Fact, Slow]
    public async Task A_copy_has_the_point_before_the_volumes_and_does_not_inherit_damage_of_the_primary()
    {
        using var fixture = await StartAsync();
        fixture.AddCopy();
        await NightAsync(fixture, "first", 0);
        await fixture.RunAsync(0, "dr-service copy production");
        await NightAsync(fixture, "second", 0);
        // A file in the place of a folder stops the copy at the volumes.
        var snapshots = $"far/production/{fixture.Repository}/snapshots";
        await fixture.ShellAsync($"mv {snapshots} aside; touch {snapshots}");
        await fixture.RunAsync(1, "dr-service copy production");
        await fixture.ShellAsync($"rm {snapshots}; mv aside {snapshots}");
        await fixture.RunAsync(3, "dr-service prune production --store far");

        Assert.Equal("suspect proven", await fixture.StatesAsync("--store far"));
        await fixture.RestoreAsync(3, "data", "latest-proven --store far");
        Assert.Equal("first", await fixture.ShellAsync("cat data/text"));

        await fixture.RunAsync(0, "dr-service copy production");
        await fixture.ShellAsync(
            $"echo rot | dd of=$(find {fixture.Stored}/data -type f -size +500k) bs=1 seek=999 conv=notrunc"
        );
        await fixture.RunAsync(4, "dr-service prove production");
        await fixture.RunAsync(0, "dr-service copy production");

        Assert.Equal(
            ("suspect proven", "proven proven"),
            (await fixture.StatesAsync(), await fixture.StatesAsync("--store far"))
        );
        await fixture.RunAsync(0, $"dr-restore status -n {fixture.Other}");
        await fixture.RestoreAsync(0, "data", "latest --store far");
    }

    [Fact, Slow]
    public async Task An_unreadable_capture_stops_only_the_prune_of_its_own_repository()
    {
        using var fixture = await StartAsync();
        await NightAsync(fixture, "first", 0);
        await NightAsync(fixture, "second", 0);
        await fixture.ShellAsync(
            $"sed -i s/files/Files/ store/dr/production/volumes/captures/points/{fixture.Space}/*"
        );

        await fixture.RunAsync(3, "dr-service prune production");

        Assert.Equal(
            "2\n1",
            await fixture.ShellAsync(
                $"for name in {fixture.Space} {fixture.Other}; do ls store/dr/*/volumes/*/$name/volumes/snapshots | wc -l; done"
            )
        );
    }

    private static async Task NightAsync(VolumeFixture fixture, string text, int exitCode)
    {
        await fixture.ShellAsync($"echo {text} | tee data/text media/text");
        await fixture.RunAsync(exitCode, "dr-service backup production");
        await fixture.RunAsync(exitCode, "dr-service prove production");
    }

    private async Task<VolumeFixture> StartAsync()
    {
        var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        return fixture;
    }
}
