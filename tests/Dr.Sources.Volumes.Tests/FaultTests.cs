using Dr.Sources.Volumes.Restic;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class FaultTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_dead_node_affects_no_other_volume_and_its_last_snapshot_outlives_its_point_and_restores_elsewhere()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("alive");
        await fixture.AddAsync("lost", "b");
        // Both nodes are this machine, and must not write the same file at once.
        await fixture.ShellAsync($"mkdir node; cp {StockTools.Restic} node");
        var captured = await fixture.DigestAsync("lost");
        // The first point is partial too, or it would be kept as the last complete one.
        await fixture.AddAsync("absent", source: $"local: {{path: {fixture.PathOf("nowhere")}}}");
        var first = $"{(await fixture.RunAsync(3, "dr-service backup production --json")).Json["id"]}";
        fixture.Configure("exclude: [{claim: absent}]");
        fixture.Down.Add($"{fixture.Space}-b");
        Directory.Delete(fixture.PathOf("lost"), recursive: true);
        fixture.Change("alive");

        var partial = (await fixture.RunAsync(3, "dr-service backup production --json")).Json;
        var pruned = (await fixture.RunAsync(0, "dr-service prune production --json")).Json;
        var restored = (await fixture.RestoreAsync(3, "lost")).Json;

        Assert.Equal([$"volumes.not-captured {fixture.Space}/lost"], VolumeFixture.Codes(partial));
        Assert.Equal("volumes", $"{Assert.Single(partial["gaps"]!.AsArray())}");
        Assert.Equal(first, $"{Assert.Single(pruned["removed"]!.AsArray())}");
        // Of three snapshots with 1 MiB each, the first one of the reachable volume is gone.
        Assert.Equal(2, Directory.GetFiles($"{fixture.Stored}/snapshots").Length);
        Assert.Equal(2, Packs(fixture).Sum(pack => pack.Length) >> 20);
        Assert.Equal(
            [$"volumes.partial {fixture.Space}/lost", $"volumes.not-captured {fixture.Space}/lost"],
            VolumeFixture.Codes(restored)
        );
        Assert.Equal(captured, await fixture.DigestAsync("lost"));
        Assert.Equal(
            $"{fixture.Space}-c lost",
            await fixture.KubectlAsync($"get pv {fixture.Space}-lost -o jsonpath={{..values[0]}}")
                + " "
                + await fixture.KubectlAsync($"get pv {fixture.Space}-lost -o jsonpath={{.spec.claimRef.name}}")
        );
    }

    [Fact]
    public async Task A_damaged_pack_fails_the_proof_and_a_restore_leaves_the_volume_as_it_is_and_its_host_unclaimed()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        var point = await fixture.BackUpAsync();
        Damage(fixture);
        fixture.Change("data");
        var current = await fixture.DigestAsync("data");

        var proof = await fixture.RunAsync(4, "dr-service prove production");
        await fixture.RestoreAsync(1, "data", point);
        await fixture.RunAsync(4, "dr-restore verify latest");

        Assert.Contains("volumes.damaged", $"{proof}", StringComparison.Ordinal);
        Assert.Equal(current, await fixture.DigestAsync("data"));
        Assert.Empty(Directory.GetDirectories(fixture.Programs.Folder, ".dr-restore-*"));
        Assert.Empty(Directory.GetFiles(fixture.Programs.Folder, "claim.json", SearchOption.AllDirectories));
    }

    // The commands of "Repair the repository" in docs/reference/volumes.md.
    [Fact]
    [Slow]
    public async Task After_a_repair_the_next_backup_stores_the_lost_data_again_and_the_old_point_is_proven()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        var point = await fixture.BackUpAsync();
        var pack = Damage(fixture);
        await fixture.RunAsync(4, "dr-service prove production");

        await fixture.ShellAsync(
            $"restic --repo {fixture.Stored} --no-cache --password-file <(age -d -i identity.age store/dr/production/points/{point}/volumes/password.zst.age | zstd -d) repair packs {pack}"
        );
        await fixture.BackUpAsync();

        await fixture.RunAsync(0, $"dr-service prove production {point}");
    }

    [Fact]
    [Slow]
    public async Task A_prune_keeps_the_snapshots_of_a_held_point_and_of_a_point_that_it_cannot_read_and_ignores_a_lock()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        var captured = await fixture.DigestAsync("data");
        var points = new List<string>();
        for (var night = 0; night < 3; night++)
        {
            points.Add(await fixture.BackUpAsync());
            fixture.Change("data");
        }

        await fixture.RunAsync(0, $"dr-service hold production {points[0]} --because audit");
        var manifest = $"store/dr/production/points/{points[0]}/manifest.json";
        await fixture.ShellAsync(
            $"mkdir -p {fixture.Stored}/locks; echo x >{fixture.Stored}/locks/{new string('a', 64)}; cp {manifest} intact; chmod u+w {manifest}; echo >>{manifest}"
        );
        var doubtful = await fixture.RunAsync(3, "dr-service prune production --json");
        var kept = Directory.GetFiles($"{fixture.Stored}/snapshots").Length;
        await fixture.ShellAsync($"cp intact {manifest}");
        await fixture.RunAsync(0, "dr-service prune production");
        await fixture.RestoreAsync(0, "data", points[0]);

        Assert.Contains("volumes.not-pruned production", VolumeFixture.Codes(doubtful.Json));
        Assert.Equal((3, 2), (kept, Directory.GetFiles($"{fixture.Stored}/snapshots").Length));
        Assert.Equal(captured, await fixture.DigestAsync("data"));
    }

    [Fact]
    [Slow]
    public async Task A_backup_fails_if_a_pack_that_it_may_share_is_removed_while_it_runs()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        var pack = Packs(fixture).MaxBy(file => file.Length)!;
        fixture.BeforeCopy = pack.Delete;

        var backup = await fixture.RunAsync(4, "dr-service backup production --json");

        Assert.Contains(pack.Name, backup.Out, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_copy_that_exceeds_its_timeout_is_stopped_leaves_nothing_on_the_node_and_does_not_block_the_next()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync("head -c 60M /dev/urandom >data/large");
        fixture.Configure("timeout: 3s");
        fixture.Programs.Reconfigure("  prefix: dr", "  prefix: dr\n  bandwidth: 1MiB");

        var late = await fixture.RunAsync(1, "dr-service backup production");

        Assert.Contains("volumes.timeout", late.Error, StringComparison.Ordinal);
        await fixture.ShellAsync(VolumeFixture.NodeHasOnlyPrograms);
        fixture.Programs.Reconfigure("timeout: 3s", "timeout: 1h");
        fixture.Programs.Reconfigure("bandwidth: 1MiB", "bandwidth: 1GiB");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
    }

    [Fact]
    public async Task Other_volumes_are_reported_until_they_are_acknowledged()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("cloud", source: "csi: {driver: disk.example.org, volumeHandle: one}");
        await fixture.AddAsync("share", source: "nfs: {server: files.invalid, path: /share}");
        fixture.Configure("acknowledgeUnprotected: [{claim: share}]");
        string[] expected = [$"volumes.not-protected {fixture.Space}/cloud"];

        var check = await fixture.RunAsync(3, "dr-service check --json");
        await fixture.RunAsync(3, "dr-service backup production");
        var shown = await fixture.RunAsync(0, "dr-restore show latest --json");
        fixture.Programs.Reconfigure("{claim: share}", $"{{namespace: {fixture.Space}}}");
        await fixture.BackUpAsync();
        var proof = await fixture.RunAsync(3, "dr-service prove production --json");

        Assert.Equal(["volumes empty"], VolumeFixture.Rows(proof));
        Assert.Equal(
            expected,
            VolumeFixture.Codes(check.Json).Where(code => code.StartsWith("volumes", StringComparison.Ordinal))
        );
        Assert.Equal(expected, VolumeFixture.Codes(shown.Json["manifest"]));
    }

    [Fact]
    public async Task Check_reports_where_to_get_restic_if_it_is_too_old()
    {
        using var folder = TestFolder.Create("restic");
        await File.WriteAllTextAsync(
            folder.File("restic"),
            "#!/bin/sh\necho restic 0.14.0 compiled with go1.19.8\n",
            VolumeFixture.Cancellation
        );
        File.SetUnixFileMode(folder.File("restic"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var fixture = await VolumeFixture.StartAsync(servers, folder.Path);
        await fixture.AddAsync("data");

        var check = await fixture.RunAsync(1, "dr-service check --json");

        var failed = Assert.Single(check.Json["items"]!.AsArray(), item => !(bool)item!["passed"]!)!;
        Assert.Equal(("restic", VolumeTools.InstallHint), ($"{failed["name"]}", $"{failed["hint"]}"));
    }

    [Fact]
    [Slow]
    public async Task A_volume_is_not_copied_without_its_hook_or_its_directory_and_the_objects_are_proven_beside_the_others()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        foreach (var claim in (string[])["data", "gone", "hooked"])
        {
            await fixture.AddAsync(claim);
        }

        Directory.Delete(fixture.PathOf("gone"), recursive: true);
        await fixture.UseAsync("hooked");
        fixture.Configure("hooks: [{claim: hooked, before: [sync]}, {claim: mistyped, after: [sync]}]");
        fixture.Programs.Reconfigure("    volumes:\n      kubeconfig:", "    objects:\n      kubeconfig:");
        fixture.Programs.Reconfigure("      directory: /", "    volumes:\n      directory: /");
        fixture.Programs.Variables["PATH"] = $"{EtcdVersion.V35.Folder}:{Path.GetDirectoryName(StockTools.Kubectl)}";

        var backup = await fixture.RunAsync(3, "dr-service backup production --json");
        await fixture.RunAsync(0, "dr-service prove production");

        Assert.Equal(
            [
                $"volumes.not-captured {fixture.Space}/gone",
                $"volumes.not-captured {fixture.Space}/hooked",
                "volumes.hook-unused clusters[0].volumes.hooks[1]",
            ],
            VolumeFixture.Codes(backup.Json).Where(code => code.StartsWith("volumes", StringComparison.Ordinal))
        );
        await fixture.RunAsync(0, "dr-restore ls latest-proven volumes");
    }

    private static IEnumerable<FileInfo> Packs(VolumeFixture fixture) =>
        new DirectoryInfo($"{fixture.Stored}/data").EnumerateFiles("*", SearchOption.AllDirectories);

    private static string Damage(VolumeFixture fixture)
    {
        var pack = Packs(fixture).MaxBy(file => file.Length)!;
        var bytes = File.ReadAllBytes(pack.FullName);
        bytes[1000] ^= 1;
        pack.IsReadOnly = false;
        File.WriteAllBytes(pack.FullName, bytes);
        return pack.Name;
    }
}
