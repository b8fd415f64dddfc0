using Dr.Sources.Volumes.Restic;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class FaultTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_dead_node_affects_no_other_volume_and_its_last_snapshot_outlives_its_point_and_restores_elsewhere()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("alive");
        await lab.AddAsync("lost", "b");
        // Both nodes are this machine, and must not write the same file at once.
        await lab.ShellAsync($"mkdir node; cp {StockTools.Restic} node");
        var captured = await lab.DigestAsync("lost");
        // The first point is partial too, or it would be kept as the last complete one.
        await lab.AddAsync("absent", source: $"local: {{path: {lab.PathOf("nowhere")}}}");
        var first = $"{(await lab.RunAsync(3, "dr-service backup production --json")).Json["id"]}";
        lab.Configure("exclude: [{claim: absent}]");
        lab.Down.Add($"{lab.Space}-b");
        Directory.Delete(lab.PathOf("lost"), recursive: true);
        lab.Change("alive");

        var partial = (await lab.RunAsync(3, "dr-service backup production --json")).Json;
        var pruned = (await lab.RunAsync(0, "dr-service prune production --json")).Json;
        var restored = (await lab.RestoreAsync(3, "lost")).Json;

        Assert.Equal([$"volumes.not-captured {lab.Space}/lost"], VolumeLab.Codes(partial));
        Assert.Equal("volumes", $"{Assert.Single(partial["gaps"]!.AsArray())}");
        Assert.Equal(first, $"{Assert.Single(pruned["removed"]!.AsArray())}");
        // Of three snapshots with 1 MiB each, the first one of the reachable volume is gone.
        Assert.Equal(2, Directory.GetFiles($"{lab.Stored}/snapshots").Length);
        Assert.Equal(2, Packs(lab).Sum(pack => pack.Length) >> 20);
        Assert.Equal([$"volumes.partial {lab.Space}/lost"], VolumeLab.Codes(restored));
        Assert.Equal(captured, await lab.DigestAsync("lost"));
        Assert.Equal(
            $"{lab.Space}-c lost",
            await lab.KubectlAsync($"get pv {lab.Space}-lost -o jsonpath={{..values[0]}}")
                + " "
                + await lab.KubectlAsync($"get pv {lab.Space}-lost -o jsonpath={{.spec.claimRef.name}}")
        );
    }

    [Fact]
    public async Task A_damaged_pack_fails_the_proof_and_a_restore_leaves_the_volume_as_it_is_and_its_host_unclaimed()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        var point = await lab.BackUpAsync();
        Damage(lab);
        lab.Change("data");
        var current = await lab.DigestAsync("data");

        var proof = await lab.RunAsync(4, "dr-service prove production");
        await lab.RestoreAsync(1, "data", point);
        await lab.RunAsync(4, "dr-restore verify latest");

        Assert.Contains("volumes.damaged", $"{proof}", StringComparison.Ordinal);
        Assert.Equal(current, await lab.DigestAsync("data"));
        Assert.Empty(Directory.GetDirectories(lab.Programs.Folder, ".dr-restore-*"));
        Assert.Empty(Directory.GetFiles(lab.Programs.Folder, "claim.json", SearchOption.AllDirectories));
    }

    // The commands of "Repair the repository" in docs/operations/volumes.md.
    [Fact]
    [Slow]
    public async Task After_a_repair_the_next_backup_stores_the_lost_data_again_and_the_old_point_is_proven()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        var point = await lab.BackUpAsync();
        var pack = Damage(lab);
        await lab.RunAsync(4, "dr-service prove production");

        await lab.ShellAsync(
            $"restic --repo {lab.Stored} --no-cache --password-file <(age -d -i identity.age store/dr/production/points/{point}/volumes/password.zst.age | zstd -d) repair packs {pack}"
        );
        await lab.BackUpAsync();

        await lab.RunAsync(0, $"dr-service prove production {point}");
    }

    [Fact]
    [Slow]
    public async Task A_prune_keeps_the_snapshots_of_a_held_point_and_of_a_point_that_it_cannot_read_and_ignores_a_lock()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        var captured = await lab.DigestAsync("data");
        var points = new List<string>();
        for (var night = 0; night < 3; night++)
        {
            points.Add(await lab.BackUpAsync());
            lab.Change("data");
        }

        await lab.RunAsync(0, $"dr-service hold production {points[0]} --because audit");
        var manifest = $"store/dr/production/points/{points[0]}/manifest.json";
        await lab.ShellAsync(
            $"mkdir -p {lab.Stored}/locks; echo x >{lab.Stored}/locks/{new string('a', 64)}; cp {manifest} intact; chmod u+w {manifest}; echo >>{manifest}"
        );
        var doubtful = await lab.RunAsync(3, "dr-service prune production --json");
        var kept = Directory.GetFiles($"{lab.Stored}/snapshots").Length;
        await lab.ShellAsync($"cp intact {manifest}");
        await lab.RunAsync(0, "dr-service prune production");
        await lab.RestoreAsync(0, "data", points[0]);

        Assert.Contains("volumes.not-pruned production", VolumeLab.Codes(doubtful.Json));
        Assert.Equal((3, 2), (kept, Directory.GetFiles($"{lab.Stored}/snapshots").Length));
        Assert.Equal(captured, await lab.DigestAsync("data"));
    }

    [Fact]
    [Slow]
    public async Task A_backup_fails_if_a_pack_that_it_may_share_is_removed_while_it_runs()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.BackUpAsync();
        var pack = Packs(lab).MaxBy(file => file.Length)!;
        lab.BeforeCopy = pack.Delete;

        var backup = await lab.RunAsync(1, "dr-service backup production");

        Assert.Contains(pack.Name, backup.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_copy_that_exceeds_its_timeout_is_stopped_leaves_nothing_on_the_node_and_does_not_block_the_next()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("data");
        await lab.ShellAsync("head -c 60M /dev/urandom >data/large");
        lab.Configure("timeout: 3s");
        lab.Programs.Reconfigure("  prefix: dr", "  prefix: dr\n  bandwidth: 1MiB");

        var late = await lab.RunAsync(1, "dr-service backup production");

        Assert.Contains("volumes.timeout", late.Error, StringComparison.Ordinal);
        Assert.Equal("restic", await lab.ShellAsync("ls -A node"));
        lab.Programs.Reconfigure("timeout: 3s", "timeout: 1h");
        lab.Programs.Reconfigure("bandwidth: 1MiB", "bandwidth: 1GiB");
        await lab.BackUpAsync();
        await lab.RunAsync(0, "dr-service prove production");
    }

    [Fact]
    public async Task Other_volumes_are_reported_until_they_are_acknowledged()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        await lab.AddAsync("cloud", source: "csi: {driver: disk.example.org, volumeHandle: one}");
        await lab.AddAsync("share", source: "nfs: {server: files.invalid, path: /share}");
        lab.Configure("acknowledgeUnprotected: [{claim: share}]");
        string[] expected = [$"volumes.not-protected {lab.Space}/cloud"];

        var check = await lab.RunAsync(3, "dr-service check --json");
        await lab.RunAsync(3, "dr-service backup production");
        var shown = await lab.RunAsync(0, "dr-restore show latest --json");
        lab.Programs.Reconfigure("{claim: share}", $"{{namespace: {lab.Space}}}");
        await lab.BackUpAsync();
        var proof = await lab.RunAsync(3, "dr-service prove production --json");

        Assert.Equal(["volumes empty"], VolumeLab.Rows(proof));
        Assert.Equal(
            expected,
            VolumeLab.Codes(check.Json).Where(code => code.StartsWith("volumes", StringComparison.Ordinal))
        );
        Assert.Equal(expected, VolumeLab.Codes(shown.Json["manifest"]));
    }

    [Fact]
    public async Task Check_reports_where_to_get_restic_if_it_is_too_old()
    {
        using var folder = TestFolder.Create("restic");
        await File.WriteAllTextAsync(
            folder.File("restic"),
            "#!/bin/sh\necho restic 0.14.0 compiled with go1.19.8\n",
            VolumeLab.Cancellation
        );
        File.SetUnixFileMode(folder.File("restic"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var lab = await VolumeLab.StartAsync(servers, folder.Path);
        await lab.AddAsync("data");

        var check = await lab.RunAsync(1, "dr-service check --json");

        var failed = Assert.Single(check.Json["items"]!.AsArray(), item => !(bool)item!["passed"]!)!;
        Assert.Equal(("restic", VolumeTools.InstallHint), ($"{failed["name"]}", $"{failed["hint"]}"));
    }

    [Fact]
    [Slow]
    public async Task A_volume_is_not_copied_without_its_hook_or_its_directory_and_the_objects_are_proven_beside_the_others()
    {
        using var lab = await VolumeLab.StartAsync(servers);
        foreach (var claim in (string[])["data", "gone", "hooked"])
        {
            await lab.AddAsync(claim);
        }

        Directory.Delete(lab.PathOf("gone"), recursive: true);
        await lab.UseAsync("hooked");
        lab.Configure("hooks: [{claim: hooked, before: [sync]}, {claim: mistyped, after: [sync]}]");
        lab.Programs.Reconfigure("    volumes:\n      kubeconfig:", "    objects:\n      kubeconfig:");
        lab.Programs.Reconfigure("      directory: /", "    volumes:\n      directory: /");
        lab.Programs.Variables["PATH"] = $"{EtcdVersion.V35.Folder}:{Path.GetDirectoryName(StockTools.Kubectl)}";

        var backup = await lab.RunAsync(3, "dr-service backup production --json");
        await lab.RunAsync(0, "dr-service prove production");

        Assert.Equal(
            [
                $"volumes.not-captured {lab.Space}/gone",
                $"volumes.not-captured {lab.Space}/hooked",
                "volumes.hook-unused clusters[0].volumes.hooks[1]",
            ],
            VolumeLab.Codes(backup.Json).Where(code => code.StartsWith("volumes", StringComparison.Ordinal))
        );
        await lab.RunAsync(0, "dr-restore ls latest-proven volumes");
    }

    private static IEnumerable<FileInfo> Packs(VolumeLab lab) =>
        new DirectoryInfo($"{lab.Stored}/data").EnumerateFiles("*", SearchOption.AllDirectories);

    private static string Damage(VolumeLab lab)
    {
        var pack = Packs(lab).MaxBy(file => file.Length)!;
        var bytes = File.ReadAllBytes(pack.FullName);
        bytes[1000] ^= 1;
        pack.IsReadOnly = false;
        File.WriteAllBytes(pack.FullName, bytes);
        return pack.Name;
    }
}
