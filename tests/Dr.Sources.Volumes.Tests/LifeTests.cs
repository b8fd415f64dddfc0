using System.Text.Json.Nodes;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class LifeTests(SharedApiServer servers)
{
    [Fact, Slow]
    public async Task A_backup_without_the_objects_of_its_moment_is_offered_for_its_files_only()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddObjects();
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("echo before-upgrade >data/text");
        await fixture.RunAsync(0, $"dr-service backup production --namespace {fixture.Space}");

        var status = await fixture.RunAsync(3, $"dr-restore status -n {fixture.Space} --json");
        var manual = status.Json["timeline"]!["backups"]![0]!;
        var file = await fixture.RunAsync(
            0,
            $"dr-restore get latest volumes:{fixture.Space}/data/text --at {manual["time"]}"
        );

        Assert.Equal(("manual", true), ($"{manual["kind"]}", (bool)manual["hasOnlyFiles"]!));
        Assert.Equal("before-upgrade\n", file.Out);
    }

    [Fact]
    public async Task The_last_backup_of_a_deleted_claim_is_listed_with_its_date_and_stays_until_then()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.AddAsync("invoices");
        await fixture.ShellAsync("echo paid >invoices/text");
        var point = await fixture.BackUpAsync();
        await DeleteAsync(fixture, "invoices");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.RunAsync(0, "dr-service prune production");

        var kept = Assert.Single((await StatusAsync(fixture, 0))["kept"]!.AsArray())!;
        var text = await fixture.RunAsync(0, "dr-restore status");
        var file = await fixture.RunAsync(0, $"dr-restore get {point} volumes:{fixture.Space}/invoices/text");
        fixture.Programs.Reconfigure("atLeast: 1,", "atLeast: 1, deleted: 0,");
        await fixture.RunAsync(0, "dr-service prune production");

        Assert.Equal(($"{fixture.Space}/invoices", point), ($"{kept["name"]}", $"{kept["backup"]!["point"]}"));
        Assert.InRange(((DateTimeOffset)kept["until"]! - DateTimeOffset.UtcNow).TotalDays, 29.9, 30);
        Assert.Matches($@"1 of 1 application protected[\s\S]*/invoices +deleted.*kept until 20", text.Out);
        Assert.Equal("paid\n", file.Out);
        Assert.Equal("proven", await fixture.StatesAsync());
    }

    [Fact, Slow]
    public async Task No_backup_and_no_restore_joins_the_claims_of_two_lives()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.AddAsync("media");
        await fixture.ShellAsync("echo old | tee data/text media/text");
        await fixture.BackUpAsync();
        await DeleteAsync(fixture, "data");
        await DeleteAsync(fixture, "media");
        await fixture.AddAsync("data");
        await fixture.ShellAsync("echo new >data/text");
        await fixture.RunAsync(0, $"dr-service backup production --namespace {fixture.Space}");

        var newest = await fixture.RunAsync(0, "dr-restore ls latest volumes: --at now");
        Assert.DoesNotContain("/media", newest.Out, StringComparison.Ordinal);

        await fixture.AddAsync("media");
        await fixture.RunAsync(0, "dr-service backup production");
        await DeleteAsync(fixture, "data");
        await DeleteAsync(fixture, "media");
        await fixture.AddAsync("data");
        await fixture.AddAsync("media");
        await fixture.ShellAsync("echo third >data/text; rm media/*");
        var backup = await fixture.RunAsync(3, "dr-service backup production --json");
        var hint = $"{backup.Json["findings"]![0]!["hint"]}".Split('`')[1];

        Assert.Equal([$"volumes.shrunk {fixture.Space}/media"], VolumeFixture.Codes(backup.Json));
        Assert.Contains($"/data --select PersistentVolumeClaim/{fixture.Space}/media", hint, StringComparison.Ordinal);
        Assert.Equal(
            "third\n",
            (await fixture.RunAsync(0, $"dr-restore get latest volumes:{fixture.Space}/data/text")).Out
        );
    }

    [Fact]
    public async Task A_replaced_cluster_stays_and_its_application_is_not_protected_until_it_is_restored()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        var lost = await ReplaceClusterAsync(fixture);

        var before = await StatusAsync(fixture, 3);
        await fixture.RestoreAsync(0, "data", lost);
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.RunAsync(0, "dr-service prune production");
        var after = await StatusAsync(fixture, 0);

        Assert.Equal([$"volumes.not-restored {fixture.Space}/*"], VolumeFixture.Codes(before));
        Assert.Contains(
            $"restore namespace/{fixture.Space} --data-only`",
            $"{before["findings"]![0]!["hint"]}",
            StringComparison.Ordinal
        );
        Assert.Null(Assert.Single(before["kept"]!.AsArray())!["until"]);
        Assert.Equal("orders", await fixture.ShellAsync("cat data/text"));
        Assert.NotNull(Assert.Single(after["kept"]!.AsArray())!["until"]);
        Assert.Equal("proven stored", await fixture.StatesAsync());
    }

    [Fact, Slow]
    public async Task A_replaced_cluster_stays_in_a_copy_until_it_is_released_and_gets_no_capture_of_the_new_one()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddCopy();
        var lost = await ReplaceClusterAsync(fixture);
        await fixture.RunAsync(0, "dr-service copy production");
        await fixture.RunAsync(0, "dr-service prune production --store far");
        var file = await fixture.RunAsync(
            0,
            $"dr-restore get {lost} volumes:{fixture.Space}/data/text --at now --store far"
        );
        await fixture.RunAsync(0, $"dr-service hold production {lost} --because audit");

        await fixture.RunAsync(0, $"dr-service release production {lost}");
        await fixture.RunAsync(2, $"dr-service release production {lost}");
        var status = await fixture.RunAsync(3, "dr-restore status");
        await fixture.RunAsync(0, status.Out.Split("kept until it")[1].Split('`')[1].ReplaceLineEndings(" "));
        await fixture.RunAsync(0, "dr-service prune production");
        var released = await StatusAsync(fixture, 0);
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.RunAsync(0, "dr-service prune production");
        await fixture.RunAsync(0, "dr-service copy production");
        await fixture.RunAsync(0, "dr-service prune production --store far");

        Assert.Equal("orders\n", file.Out);
        Assert.Empty(released["kept"]!.AsArray());
        Assert.Equal(("proven", "proven"), (await fixture.StatesAsync(), await fixture.StatesAsync("--store far")));
    }

    [Fact, Slow]
    public async Task A_restore_of_the_new_clusters_own_files_takes_the_mark_away()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        var lost = await ReplaceClusterAsync(fixture);

        await fixture.RestoreAsync(0, "data", lost);
        await fixture.RestoreAsync(0, "data");
        await fixture.BackUpAsync();

        Assert.Equal([$"volumes.not-restored {fixture.Space}/*"], VolumeFixture.Codes(await StatusAsync(fixture, 3)));
    }

    [Fact, Slow]
    public async Task The_proof_of_a_claim_does_not_count_for_its_successor()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await DeleteAsync(fixture, "data");
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();

        await fixture.RunAsync(3, $"dr-restore status -n {fixture.Space}");
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.RunAsync(0, $"dr-restore status -n {fixture.Space}");
    }

    private static async Task DeleteAsync(VolumeFixture fixture, string claim)
    {
        await fixture.DeleteAsync($"pvc/{claim}");
        await fixture.DeleteAsync($"pv/{fixture.Space}-{claim}");
        await fixture.ShellAsync($"rm -r {claim}");
    }

    private static async Task<JsonNode> StatusAsync(VolumeFixture fixture, int exitCode) =>
        (await fixture.RunAsync(exitCode, "dr-restore status --json")).Json["clusters"]![0]!;

    /// <summary>The tests share one API server, so the first point is made that of another cluster.</summary>
    /// <returns>That point.</returns>
    private static async Task<string> ReplaceClusterAsync(VolumeFixture fixture)
    {
        await fixture.AddAsync("data");
        await fixture.ShellAsync("echo orders >data/text");
        var lost = await fixture.BackUpAsync();
        await fixture.ShellAsync(
            $$"""
            key=$PWD/signing.key; cd store/dr/production; rm -r proofs volumes/captures; cd points/{{lost}}
            jq '(.sources.volumes.clusterUid, .lives[0].uid) = "lost"' manifest.json >old
            mv old manifest.json; openssl pkeyutl -sign -inkey $key -rawin -in manifest.json -out manifest.json.sig
            """
        );
        await DeleteAsync(fixture, "data");
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        // Without its own rule, the point would go now.
        fixture.Programs.Reconfigure("atLeast: 1,", "atLeast: 1, deleted: 0,");
        await fixture.RunAsync(0, "dr-service prune production");
        fixture.Programs.Reconfigure("deleted: 0,", "");
        return lost;
    }
}
