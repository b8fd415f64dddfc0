using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>Damage that Dr has seen is not forgotten, and costs no intact backup.</summary>
public sealed class KnownDamageTests(SharedApiServer servers)
{
    [Theory, Slow]
    [InlineData("dr-service prove production")]
    [InlineData("dr-restore verify latest --record")]
    public async Task A_rotten_pack_fails_each_later_backup_until_it_is_replaced(string check)
    {
        using var restic = TestFolder.Create("restic");
        using var fixture = await VolumeFixture.StartAsync(servers, restic.Path);
        // Once the file exists, a proof reads no pack, as if it were the turn of another part of the data.
        await fixture.ShellAsync(
            $$"""
            cat >{{restic.File("restic")}} <<'END'
            #!/bin/bash
            [ ! -e {{fixture.PathOf("other-day")}} ] || set -- "${@/--read-data-subset=*/--with-cache}"
            exec {{TestCache.Folder}}/restic/bin/restic "$@"
            END
            chmod +x {{restic.File("restic")}}
            """
        );
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        var pack = await RotAsync(fixture, fixture.Stored);
        await fixture.RunAsync(4, check);
        await fixture.ShellAsync("touch other-day; rm data/random; echo new >data/text");

        await fixture.BackUpAsync();
        var unproven = await fixture.StatesAsync();
        await fixture.RunAsync(4, "dr-service prove production");
        await fixture.ShellAsync($"cp intact {pack}");
        await fixture.RunAsync(0, "dr-service prove production");

        Assert.Equal(("suspect suspect", "proven suspect"), (unproven, await fixture.StatesAsync()));
    }

    [Fact, Slow]
    public async Task The_loss_of_an_index_with_its_packs_keeps_the_backups_from_before()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("echo first >data/text");
        var intact = await fixture.BackUpAsync();
        await fixture.ShellAsync($"find {fixture.Stored} -type f | sort >before; echo second >data/text");
        await fixture.BackUpAsync();
        await fixture.ShellAsync(
            $"find {fixture.Stored} -type f | sort | comm -13 before - | grep -vE 'snapshots|packs$' | xargs rm"
        );

        await fixture.RunAsync(3, "dr-service prune production");

        Assert.Contains(intact, await fixture.ShellAsync("ls store/dr/production/points"), StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task Damage_in_a_copy_stays_on_record_there_and_costs_no_other_application_its_proof()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddCopy();
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service copy production");
        await RotAsync(fixture, $"far/production/{fixture.Repository}");
        await fixture.RunAsync(4, "dr-restore verify latest --record --store far");

        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.RunAsync(4, "dr-service copy production");
        await fixture.RunAsync(0, $"dr-restore status -n {fixture.Other} --store far");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.RunAsync(0, "dr-service prune production");
        await fixture.RunAsync(0, "dr-service copy production");
        await fixture.RunAsync(0, "dr-service prune production --store far");

        await fixture.RunAsync(3, $"dr-restore status -n {fixture.Space} --store far");
    }

    /// <returns>The path of the pack. Its earlier bytes are in the file <c>intact</c>.</returns>
    private static Task<string> RotAsync(VolumeFixture fixture, string repository) =>
        fixture.ShellAsync(
            $"pack=$(find {repository}/data -type f -size +500k | head -n 1); cp $pack intact; chmod u+w $pack; printf XXXXXXXX | dd of=$pack bs=1 seek=9000 conv=notrunc status=none; echo $pack"
        );
}
