using Dr.Segments;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Logs;

[Slow]
public sealed class LogStoreTests(SharedApiServer servers) : LogSite(servers)
{
    // About 12 segments of WAL.
    private const string Load = "INSERT INTO item SELECT generate_series(1, 10000), repeat('x', 1100)";

    [Fact]
    public async Task The_predicted_restore_time_includes_the_stored_WAL_at_the_rate_of_the_proof()
    {
        await using var server = await StartFollowedAsync();
        // With checksums, a vacuum logs every page again, which doubles the WAL.
        await SqlAsync(server, "ALTER TABLE item SET (autovacuum_enabled = false)");
        await SqlAsync(server, string.Join(';', Enumerable.Repeat(Load, 4)));
        await CatchUpAsync();
        await KillServiceAsync();

        var proof = (await Fixture.ProveAsync(0)).Json;
        var status = (await Fixture.RunAsync(0, "dr-restore status --json")).Json["clusters"]![0]!;

        var files = (double)proof["trial"]!["restore"]!["volumes"]!["times"]!["applications"]![0]!["seconds"]!;
        var replay = (double)status["restoreSeconds"]! - (double)status["controlPlaneSeconds"]! - files;
        Assert.InRange(replay * (double)proof["changes"]!["logBytesPerSecond"]!, 44e6, 60e6);
    }

    [Fact]
    public async Task Damaged_or_missing_WAL_is_never_a_success_and_changes_nothing()
    {
        await using var server = await StartFollowedAsync();
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        var early = await CatchUpAsync();
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        await CatchUpAsync();
        await SqlAsync(server, Load);
        await CatchUpAsync();
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        var late = await CatchUpAsync();
        await KillServiceAsync();
        await server.KillAsync();
        Assert.Contains(
            "of its log",
            $"{(await Fixture.ProveAsync(0)).Json["changes"]!["covered"]}",
            StringComparison.Ordinal
        );
        var status = $"dr-restore status -n {Fixture.Space} --all";
        Assert.Matches("data:/pg .*loss: the last .*continuous", (await Fixture.RunAsync(0, status)).Out);
        var digest = await Fixture.DigestAsync("data");
        var largest = Segments.MaxBy(file => new FileInfo(file).Length)!;
        await Fixture.ShellAsync("cp -a store intact");

        string[] damages =
        [
            $"rm {largest}",
            $"rm {string.Join(' ', Segments.SkipWhile(file => file != largest))}",
            "rm -r store/dr/production/streams",
            $"echo damage | dd of={largest} bs=1 seek=5000 conv=notrunc",
        ];
        foreach (var damage in damages)
        {
            await Fixture.ShellAsync($"rm -r store; cp -a intact store; {damage}");
            await Fixture.RunAsync(4, RestoreAt(late));
            await Fixture.RunAsync(4, RestoreAt("now"));
            await Fixture.RunAsync(damage == damages[^1] ? 0 : 3, "dr-restore status");
            await Fixture.RunAsync(damage == damages[^1] ? 0 : 3, status);
            Assert.Equal(digest, await Fixture.DigestAsync("data"));
        }

        await Fixture.ProveAsync(4);
        await Fixture.RunAsync(3, "dr-restore status");
        Assert.Contains("may not be restorable", (await Fixture.RunAsync(3, status)).Out, StringComparison.Ordinal);
        Assert.Equal("1", await QueryAtAsync(server, early));
    }

    [Fact]
    public async Task WAL_that_the_server_cannot_replay_to_its_end_fails_although_it_is_signed()
    {
        await using var server = await StartFollowedAsync();
        await SqlAsync(server, Load);
        await CatchUpAsync();
        await KillServiceAsync();
        await server.KillAsync();
        var digest = await Fixture.DigestAsync("data");
        var file = Segments.First(file =>
            LogFacts.Of(HeaderOf(file)).LastCommit == LogFacts.Of(HeaderOf(Segments[^1])).LastCommit
        );
        var header = HeaderOf(file);
        await Fixture.ShellAsync(
            $"tail -n +3 {file} | age -d -i identity.age | zstd -d >plain; rm -r store/dr/production/segments {string.Join(' ', Segments.SkipWhile(other => other != file))}"
        );
        await Fixture.DamageAsync("plain", 100);
        var points = Fixture.Programs.Points;
        await using var plain = File.OpenRead(Fixture.PathOf("plain"));
        await new SegmentSigner(
            points.Store,
            points.Layout,
            points.SigningKey,
            [points.Identity.Recipient],
            points.Random,
            () => new MemoryStream()
        ).PutAsync(header, plain, Cancellation);

        var run = await Fixture.RunAsync(1, RestoreAt("now"));

        Assert.True(run.Error.Contains("WAL has ended", StringComparison.Ordinal), run.Error);
        Assert.Equal(digest, await Fixture.DigestAsync("data"));
    }

    [Fact]
    public async Task An_idle_database_costs_no_segment_and_a_copy_and_a_pruned_store_restore_it()
    {
        Fixture.AddCopy();
        await AddClaimAsync("wal");
        await using var server = await StartFollowedAsync(wal: "wal");
        await SqlAsync(server, Load);
        var loaded = await CatchUpAsync();
        var count = Segments.Length;
        await PauseAsync(10);
        Assert.InRange(Segments.Length, count, count + 3);
        await Fixture.BackUpAsync();
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        var late = await CatchUpAsync();
        var indexes = SegmentsIn("store/dr/production/segments").Length;
        await UntilAsync(
            "the copy has that index",
            () => SegmentsIn("far").Count(file => file.Contains("/databases/", StringComparison.Ordinal)) >= indexes
        );
        await KillServiceAsync();
        await Fixture.BackUpAsync();
        await Fixture.RunAsync(0, "dr-service prune production");
        await Fixture.RunAsync(0, RestoreAt(loaded).Replace(" run ", " plan ").Replace(" --yes", ""));

        Fixture.Programs.Reconfigure("every: 1s", "every: 1s, keep: 30s");
        StartService();
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        await PauseAsync(30);
        var newest = await CatchUpAsync();
        await Fixture.RunAsync(0, "dr-service prune production");
        await KillServiceAsync();

        Assert.True(HeaderOf(Segments[0]).Number > count);
        await Fixture.RunAsync(10, RestoreAt(loaded));
        Assert.Equal("10002", await QueryAtAsync(server, newest));
        Assert.Equal("10001", await QueryAtAsync(server, $"{late} --store far"));
        Assert.Equal("10000", await QueryAtAsync(server, $"{loaded} --store far"));
        Assert.Equal("", await Fixture.ShellAsync("find wal/ data/ -name '.dr-*'"));
    }

    /// <summary>A backup switches to a new WAL file, so a segment ends exactly where the replay starts, but after the backup's moment.</summary>
    [Fact]
    public async Task A_log_that_was_pruned_up_to_the_newest_backup_is_not_reported_as_damaged()
    {
        Fixture.Programs.Reconfigure("every: 1s", "every: 1s, keep: 10s");
        await using var server = await StartFollowedAsync();
        await Fixture.BackUpAsync();
        await PauseAsync(10);
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        await CatchUpAsync();

        await Fixture.RunAsync(0, "dr-service prune production");

        var cluster = (await Fixture.RunAsync(3, "dr-restore status --json")).Json["clusters"]![0]!;
        Assert.True(HeaderOf(Segments[0]).Number > 1);
        Assert.DoesNotContain(cluster["findings"]!.AsArray(), finding => $"{finding!["code"]}" == "continuous.damaged");
    }

    [Fact]
    public async Task The_documented_script_restores_the_log_across_a_promotion_with_stock_tools()
    {
        await using var server = await StartFollowedAsync();
        await Fixture.BackUpAsync();
        await SqlAsync(server, Load);
        await CatchUpAsync();
        await server.RunAsync("touch /srv/data/pg/standby.signal");
        await server.DockerAsync("restart");
        await server.UntilAsync("psql -c 'SELECT pg_promote()'");
        await CatchUpAsync();
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        await CatchUpAsync();
        await KillServiceAsync();
        await server.KillAsync();
        var snapshot = (await Applications.SnapshotsAsync(Fixture))[0]!;
        var files = $"{snapshot["snapshot"]}:{snapshot["snapshotPath"]}";
        var end = snapshot["databases"]![0]!["member"]!["logEnd"];
        var script = (await File.ReadAllTextAsync($"{Lab.Root}/docs/databases/postgresql.md", Cancellation))
            .Split("```sh")[^1]
            .Split("```")[0];

        await Fixture.ShellAsync(
            $"""
            export RESTIC_PASSWORD=$(age -d -i identity.age $(find store -name 'password*' | head -n 1) | zstd -d)
            rm -r data/pg; restic -r {Fixture.Stored} --no-cache restore {files} --target data
            CHAIN={Path.GetDirectoryName(Segments[0])} IDENTITY=$PWD/identity.age LOG_END={end}
            cd data/pg/pg_wal
            {script}
            touch ../recovery.signal; echo "restore_command = 'false'" >>../postgresql.conf
            """
        );

        await server.DockerAsync("start");
        await server.UntilAsync("psql -c 'CREATE TABLE promoted ()'");
        Assert.Equal("10001", await SqlAsync(server, "SELECT count(*) FROM item"));
    }

    [Fact]
    public async Task With_older_files_the_plan_offers_the_moment_at_which_both_agreed()
    {
        await Fixture.AddAsync("files");
        await using var server = await StartFollowedAsync();
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        var agreed = RestoreMoment.Text(
            (DateTimeOffset)
                (await Fixture.RunAsync(0, $"dr-service backup production --namespace {Fixture.Space} --json")).Json[
                    "at"
                ]!
        );
        await SqlAsync(server, "INSERT INTO item VALUES (0)");
        var later = await CatchUpAsync();
        await Fixture.ShellAsync("echo upload >data/beside");
        await Fixture.BackUpAsync();
        var shared = await CatchUpAsync();
        await KillServiceAsync();
        await server.KillAsync();

        var run = await Fixture.RunAsync(3, RestoreAt(later));

        Assert.Equal([$"{Fixture.Space}/data reached", $"{Fixture.Space}/files older"], VolumeFixture.Rows(run));
        Assert.Contains($"`--at {agreed}`", run.Out, StringComparison.Ordinal);
        Assert.Contains(
            $"{Fixture.Space}/data older",
            VolumeFixture.Rows(await Fixture.RunAsync(3, RestoreAt(shared)))
        );
        Assert.Equal("1", await QueryAtAsync(server, agreed));
    }
}
