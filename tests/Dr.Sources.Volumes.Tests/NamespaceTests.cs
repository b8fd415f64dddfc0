using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class NamespaceTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_namespace_is_backed_up_without_a_point_and_a_moment_takes_the_newest_files_before_it()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddCopy();
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        await fixture.ShellAsync("echo night | tee data/text media/text");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("echo noon | tee data/text media/text");
        var noon = await CaptureAsync(fixture);
        await fixture.ShellAsync("echo evening >data/text");
        await CaptureAsync(fixture);
        await fixture.RunAsync(0, "dr-service copy production");

        Assert.Equal("stored", await fixture.StatesAsync());
        Assert.Equal("night", await RestoreAsync(fixture, 0, "latest"));
        Assert.Equal("noon", await RestoreAsync(fixture, 0, $"latest --at {noon:O}"));
        Assert.Equal("noon", await RestoreAsync(fixture, 3, $"latest --at {noon.AddMilliseconds(1):O}"));
        Assert.Equal("night", await RestoreAsync(fixture, 3, $"latest --at {noon.AddMilliseconds(-1):O}"));
        await fixture.RunAsync(0, "dr-service prune production --store far");
        Assert.Equal("evening", await RestoreAsync(fixture, 0, "latest --at now --store far"));
        Assert.Equal(
            "night\n",
            (await fixture.RunAsync(0, $"dr-restore get latest volumes:{fixture.Other}/media/text --at now")).Out
        );
        await fixture.RunAsync(2, "dr-service backup production --namespace mistyped");
    }

    [Fact, Slow]
    public async Task A_named_point_with_the_newest_state_reports_the_newer_files_of_a_claim_that_was_created_again()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("echo night >data/text");
        var point = await fixture.BackUpAsync();
        await fixture.DeleteAsync("pvc/data");
        await fixture.DeleteAsync($"pv/{fixture.Space}-data");
        await fixture.AddAsync("data");
        await fixture.ShellAsync("echo noon >data/text");
        await CaptureAsync(fixture);

        Assert.Equal("night", await RestoreAsync(fixture, 3, $"{point} --at now"));
        Assert.Equal("noon", await RestoreAsync(fixture, 0, "latest --at now"));
    }

    [Fact, Slow]
    public async Task A_capture_keeps_the_point_that_it_is_restored_with_and_a_changed_one_is_not_used()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("echo night >data/text");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("echo noon >data/text");
        var noon = await CaptureAsync(fixture);
        await fixture.ShellAsync("echo evening >data/text");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prune production");

        Assert.Equal("noon", await RestoreAsync(fixture, 0, $"latest --at {noon:O}"));
        await fixture.ShellAsync(
            "sed -i 's/\"files\":2/\"files\":3/' store/dr/production/volumes/captures/points/*/*manual*"
        );
        Assert.Equal("night", await RestoreAsync(fixture, 3, $"latest --at {noon:O}"));
        await fixture.RunAsync(3, "dr-service prune production");
    }

    [Fact]
    public async Task Restic_runs_with_a_low_priority_and_only_for_what_has_changed()
    {
        using var restic = new WatchedRestic();
        using var fixture = await VolumeFixture.StartAsync(servers, restic.Folder);
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        await fixture.ShellAsync(
            "echo old >data/text; for n in 1 2 3 4; do sqlite3 media/$n.db 'create table t(a)'; done"
        );
        await fixture.BackUpAsync();

        await fixture.ShellAsync("touch -r data/text time; echo new >data/text; touch -r time data/text");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prune production");
        var proof = await fixture.RunAsync(0, "dr-service prove production --json");

        Assert.Equal(3, restic.RunsOf("backup").Length);
        Assert.All(restic.RunsOf("backup"), run => Assert.Matches("^nice 1[0-9], best-effort: prio 7, oom 1000:", run));
        Assert.Single(restic.RunsOf("prune"));
        // A sample of each volume, and all databases together.
        Assert.Equal(3, restic.RunsOf("restore").Length);
        Assert.Equal(4, VolumeFixture.Rows(proof).Count(row => row.EndsWith(".db compared", StringComparison.Ordinal)));
        Assert.Equal("new", await RestoreAsync(fixture, 0, "latest"));
    }

    [Fact, Slow]
    public async Task A_copy_continues_after_a_timeout_and_a_prune_and_uploads_only_a_damaged_pack_again()
    {
        using var restic = new WatchedRestic();
        using var fixture = await VolumeFixture.StartAsync(servers, restic.Folder);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        fixture.Change("data");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("head -c 100M /dev/urandom >data/large");
        fixture.Configure("timeout: 25s");
        fixture.Programs.Reconfigure("  prefix: dr", "  prefix: dr\n  bandwidth: 2MiB");

        var late = await fixture.RunAsync(3, "dr-service backup production");
        var uploaded = fixture.Packs();
        await fixture.RunAsync(0, "dr-service prune production");
        Assert.Equal(uploaded, fixture.Packs());
        var (damaged, size) = uploaded.MaxBy(pack => pack.Value);
        await fixture.ShellAsync($"echo damaged | dd of={fixture.Stored}/data/{damaged[..2]}/{damaged} conv=notrunc");
        fixture.Programs.Reconfigure("bandwidth: 2MiB", "bandwidth: 1GiB");
        fixture.Programs.Reconfigure("timeout: 25s", "timeout: 1h");
        await fixture.BackUpAsync();

        Assert.Matches(@"of 101.*MiB, .*/s, .* left", late.Error);
        Assert.InRange(uploaded.Values.Sum() >> 20, 12, 60);
        Assert.Equal(102, (fixture.Packs().Values.Sum() - size) >> 20);
        await fixture.RunAsync(0, "dr-service prune production");
        Assert.Equal(101, fixture.Packs().Values.Sum() >> 20);
        await fixture.RunAsync(0, "dr-service prove production");
    }

    [Fact, Slow]
    public async Task A_copy_without_progress_is_stopped_and_a_longer_one_with_progress_is_not()
    {
        using var restic = new WatchedRestic();
        using var fixture = await VolumeFixture.StartAsync(servers, restic.Folder, TimeSpan.FromSeconds(15));
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        await fixture.ShellAsync("head -c 160M /dev/urandom >data/large");
        fixture.Programs.Reconfigure("  prefix: dr", "  prefix: dr\n  bandwidth: 4MiB");
        restic.Hang("media");

        var backup = await fixture.RunAsync(3, "dr-service backup production --json");

        Assert.Equal([$"volumes.not-captured {fixture.Other}/media"], VolumeFixture.Codes(backup.Json));
    }

    [Fact, Slow]
    public async Task A_lost_repository_costs_only_its_namespace_and_is_not_replaced_while_a_copy_may_have_it()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddCopy();
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        await fixture.BackUpAsync();
        Directory.Delete(fixture.Stored, recursive: true);

        await fixture.RunAsync(3, "dr-service backup production");
        var again = await fixture.RunAsync(3, "dr-service backup production --json");
        await fixture.RunAsync(0, "dr-service prove production");

        Assert.Equal([$"volumes.not-captured {fixture.Space}/data"], VolumeFixture.Codes(again.Json));
        Assert.Equal("proven stored suspect", await fixture.StatesAsync());
    }

    [Fact, Slow]
    public async Task Namespaces_stay_in_the_repository_of_an_earlier_release_and_its_prune_waits_for_their_captures()
    {
        using var restic = new WatchedRestic();
        using var fixture = await VolumeFixture.StartAsync(servers, restic.Folder);
        await fixture.AddAsync("data");
        var point = await fixture.BackUpAsync();
        await fixture.ShellAsync(
            $$"""
            key=$PWD/signing.key; cd store/dr/production
            mv {{fixture.Repository}}/* volumes; rm -r volumes/namespaces volumes/captures scopes proofs; cd points/{{point}}
            jq 'del(.sources.volumes | .captures, .oldestCapture, (.snapshots[] | .repository, .listingDigest))' manifest.json >old
            mv old manifest.json; openssl pkeyutl -sign -inkey $key -rawin -in manifest.json -out manifest.json.sig
            """
        );
        await fixture.ShellAsync("echo one >data/text");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("echo two >data/text");
        restic.Hang("data");

        var capture = CaptureAsync(fixture);
        await Waiting.UntilAsync(
            "restic runs",
            Waiting.WaitTimeout,
            _ => Task.FromResult(restic.RunsOf("backup").Length == 3),
            VolumeFixture.Cancellation
        );
        await fixture.RunAsync(0, "dr-service prune production");
        Assert.Empty(restic.RunsOf("prune"));
        restic.Release("data");
        await capture;
        await fixture.RunAsync(0, "dr-service prune production");

        Assert.Single(restic.RunsOf("prune"));
        Assert.False(Directory.Exists(fixture.Stored));
        Assert.Equal("1", await fixture.ShellAsync("find store -size +500k | wc -l"));
        Assert.Equal("two", await RestoreAsync(fixture, 0, "latest --at now"));
    }

    [Fact, Slow]
    public async Task A_namespace_that_is_in_no_point_continues_after_the_signing_key_was_replaced()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.RunAsync(3, $"dr-service backup production --namespace {fixture.Space}");
        await fixture.ShellAsync(
            "mv signing.pub.pem old.pem; openssl genpkey -algorithm ed25519 >signing.key; openssl pkey -in signing.key -pubout >signing.pub.pem"
        );
        fixture.Programs.Reconfigure("trusted: [", "trusted: [old.pem, ");

        await fixture.BackUpAsync();

        await fixture.RunAsync(0, "dr-service prove production");
    }

    [Fact, Slow]
    public async Task A_lost_pack_stops_only_the_copy_of_its_namespace()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddCopy();
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service copy production");
        var copied = fixture.Packs();
        fixture.Change("data");
        await CaptureAsync(fixture);
        var lost = fixture.Packs().Except(copied).MaxBy(pack => pack.Value).Key;
        File.Delete($"{fixture.Stored}/data/{lost[..2]}/{lost}");
        await fixture.ShellAsync("echo noon >media/text");

        await fixture.RunAsync(0, $"dr-service backup production -n {fixture.Other}");
        await fixture.RunAsync(4, "dr-service copy production");
        var text = await fixture.RunAsync(
            0,
            $"dr-restore get latest volumes:{fixture.Other}/media/text --at now --store far"
        );
        Assert.Equal("noon\n", text.Out);
    }

    private static async Task<DateTimeOffset> CaptureAsync(VolumeFixture fixture) =>
        (DateTimeOffset)
            (await fixture.RunAsync(0, $"dr-service backup production --namespace {fixture.Space} --json")).Json["at"]!;

    private static async Task<string> RestoreAsync(VolumeFixture fixture, int exitCode, string point)
    {
        await fixture.ShellAsync("echo lost >data/text");
        await fixture.RestoreAsync(exitCode, "data", point);
        return await fixture.ShellAsync("cat data/text");
    }
}
