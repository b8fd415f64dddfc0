using System.Text.Json.Nodes;
using Dr.Segments;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>The service captures a followed database and its uploads every few seconds.</summary>
[Slow]
public sealed class LoggedCaptureTests(SharedApiServer servers) : LogSite(servers)
{
    private const string Load =
        "INSERT INTO item SELECT -generate_series(1, 20000), md5(random()::text) || md5(random()::text)";

    // The uploads are beside the data directory. Each precedes its row.
    private const string Uploads =
        "for n in $(seq 99999); do touch /srv/data/$n.upload; psql -qc \"INSERT INTO item VALUES ($n)\"; sleep 0.05; done";

    [Fact]
    public async Task A_capture_stores_no_data_file_and_restores_the_database_with_its_files_after_the_log_has_expired()
    {
        Fixture.Programs.Reconfigure("every: 1s", "every: 1s, keep: 5s");
        await using var server = await StartCapturedAsync();
        await SqlAsync(server, Load);
        await server.SpawnAsync(Uploads);
        await server.UntilAsync("test -e /srv/data/3.upload");

        var snapshot = await NextLoggedAsync();

        Assert.InRange((long)snapshot["addedBytes"]!, 1, 200_000);
        await KillServiceAsync();
        await PauseAsync(6);
        await Fixture.BackUpAsync();
        await Fixture.RunAsync(0, "dr-service prune production");
        Assert.Equal("20000", await QueryAtAsync(server, MomentOf(snapshot), "SELECT count(*) FROM item WHERE id < 0"));
        var files = await server.RunAsync("ls /srv/data/*.upload | wc -l");
        Assert.Matches("^[01]$", await SqlAsync(server, $"SELECT {files} - count(*) FROM item WHERE id > 0"));
    }

    [Fact]
    public async Task Without_its_log_a_capture_is_no_success_and_a_point_does_not_use_it()
    {
        await using var server = await StartCapturedAsync();
        await SqlAsync(server, Load);
        var moment = MomentOf(await NextLoggedAsync());
        await KillServiceAsync();
        var point = await Fixture.BackUpAsync();
        var get = await Fixture.RunAsync(
            3,
            $"dr-restore get latest volumes:{Fixture.Space}/data/pg/PG_VERSION --at {moment}"
        );
        Assert.Contains("replay its log", get.Error, StringComparison.Ordinal);
        await server.KillAsync();
        var digest = await Fixture.DigestAsync("data");

        File.Delete(Segments.MaxBy(file => new FileInfo(file).Length)!);

        await Fixture.RunAsync(4, RestoreAt(moment));
        Assert.Equal(digest, await Fixture.DigestAsync("data"));
        Assert.Contains(
            "the log of its database is missing",
            (await Fixture.RunAsync(3, $"dr-restore status -n {Fixture.Space} --all")).Out,
            StringComparison.Ordinal
        );
        await Fixture.RestoreAsync(0, "data", point);
        await server.DockerAsync("start");
        await server.UntilAsync("pg_isready");
        Assert.Equal("20000", await SqlAsync(server, "SELECT count(*) FROM item"));
    }

    [Theory]
    [InlineData("ALTER SYSTEM SET work_mem = '5MB'")]
    [InlineData("\\! mkdir /srv/data/space\nCREATE TABLESPACE space LOCATION '/srv/data/space'")]
    public async Task After_a_change_that_the_log_lacks_the_database_is_copied_once(string change)
    {
        await using var server = await StartCapturedAsync();
        var before = (await NextLoggedAsync())["databases"]![0]!;

        var changedAt = Now;
        await SqlAsync(server, change);
        await CatchUpAsync();

        var after = (await NextLoggedAsync())["databases"]![0]!;
        Assert.InRange(changedAt, (DateTimeOffset)before["copiedAt"]!, (DateTimeOffset)after["copiedAt"]!);
    }

    [Fact]
    public async Task The_nightly_point_copies_the_database_although_a_capture_is_due_with_it()
    {
        await using var server = await StartCapturedAsync();
        await NextLoggedAsync();
        await KillServiceAsync();
        var since = Now;
        Fixture.Programs.Reconfigure("backup: never", "backup: '* * * * *'");

        StartService();

        await UntilAsync(
            "a point has a later snapshot",
            () => NewestSnapshot()["moment"]!.GetValue<DateTimeOffset>() > since
        );
        Assert.Null(NewestSnapshot()["databases"]![0]!["logged"]);
        Assert.Null(NewestSnapshot()["databases"]![0]!["copiedAt"]);

        JsonNode NewestSnapshot() =>
            JsonNode.Parse(
                File.ReadAllText(
                    Directory
                        .GetFiles(
                            Fixture.PathOf("store/dr/production/points"),
                            "manifest.json",
                            SearchOption.AllDirectories
                        )
                        .Max()!
                )
            )!["sources"]!["volumes"]!["snapshots"]![0]!;
    }

    private static string MomentOf(JsonNode snapshot) => RestoreMoment.Text((DateTimeOffset)snapshot["moment"]!);

    private async Task<Workload> StartCapturedAsync()
    {
        Fixture.Programs.Reconfigure("drill: never", "drill: never, volumes: '0/15 * * * * ?'");
        var server = await StartFollowedAsync();
        await Fixture.BackUpAsync();
        return server;
    }

    /// <returns>The snapshot of the first such capture that begins from now on.</returns>
    private async Task<JsonNode> NextLoggedAsync()
    {
        var since = Now;
        JsonNode? Find() =>
            Directory
                .GetFiles(
                    Fixture.PathOf("store/dr/production/volumes/captures"),
                    "*_logged_*.jsonl",
                    SearchOption.AllDirectories
                )
                .Select(file => JsonNode.Parse(File.ReadLines(file).First())!)
                .FirstOrDefault(capture => (DateTimeOffset)capture["startedAt"]! > since);
        await UntilAsync("a capture relies on the log", () => Find() is not null);
        return Find()!["volumes"]![0]!["snapshot"]!;
    }
}
