using System.Text.Json.Nodes;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class ApplicationStatusTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_row_follows_the_backups_of_its_namespace_and_its_commands_work()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.AddAsync("released");
        await fixture.AddOtherAsync("media");
        await fixture.ShellAsync("sqlite3 'data/my app.db' 'CREATE TABLE note AS SELECT 1 AS id'");
        var point = await fixture.BackUpAsync();
        Assert.Equal("not proven yet", $"{(await DetailsAsync(3))["application"]!["problem"]}");
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.DeleteAsync("pvc/released");
        await fixture.ShellAsync(
            "sqlite3 'data/my app.db' 'UPDATE note SET id = 2'; ls -d $PWD/store/dr/*/*/*/*/*/snapshots/* >before"
        );
        await fixture.RunAsync(0, $"dr-service backup production --namespace {fixture.Space}");

        var details = await DetailsAsync(0);

        Assert.Equal([$"{fixture.Other} protected", $"{fixture.Space} protected"], await RowsAsync(0));
        Assert.Single(details["application"]!["claims"]!.AsArray());
        Assert.True((double)details["application"]!["restoreSeconds"]! > 0);
        Assert.Equal(
            ["manual ", $"proven {point}"],
            details["timeline"]!["backups"]!.AsArray().Select(backup => $"{backup!["kind"]} {backup["point"]}")
        );
        var commands = details["commands"]!.AsArray().Select(command => $"{command!["commandLine"]}").ToList();
        Assert.Equal(
            "2\nmy app.db\nrandom",
            await fixture.ShellWithDrAsync(
                $"echo 'SELECT id FROM note' | {commands[^2]}; {commands[^1]}; tar -tf data.tar"
            )
        );

        await fixture.ShellAsync($"ls -d {fixture.Stored}/snapshots/* | grep -vxFf before | xargs rm");
        Assert.Equal([$"{fixture.Space} attention", $"{fixture.Other} protected"], await RowsAsync(3));

        await fixture.ShellAsync($"rm -r {fixture.Stored}/data");
        Assert.Equal("unprotected", $"{(await DetailsAsync(3))["application"]!["state"]}");
        await fixture.RunAsync(2, "dr-restore status -n mistyped");

        async Task<JsonNode> DetailsAsync(int exitCode) =>
            (await fixture.RunAsync(exitCode, $"dr-restore status -n {fixture.Space} --json")).Json;

        async Task<IEnumerable<string>> RowsAsync(int exitCode) =>
            (await fixture.RunAsync(exitCode, "dr-restore status --json")).Json["clusters"]![0]!["applications"]!
                .AsArray()
                .Select(row => $"{row!["name"]} {row["state"]}");
    }

    [Fact]
    public async Task A_cluster_needs_attention_until_one_of_its_applications_is_proven()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.AddAsync("later");
        await fixture.BackUpAsync();

        var unproven = await fixture.RunAsync(3, "dr-restore status");
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.AddOtherAsync("media");
        await fixture.BackUpAsync();
        var proven = await fixture.RunAsync(0, "dr-restore status");

        Assert.Contains("production: needs attention; 0 of 1", unproven.Out, StringComparison.Ordinal);
        Assert.Contains("production: protected; 1 of 2", proven.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_application_is_shown_as_deleted_before_a_backup_has_recorded_that()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.AddOtherAsync("media");
        var point = await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service prove production");
        await fixture.DeleteAsync("pvc/data");

        var status = await fixture.RunAsync(0, "dr-restore status");
        var details = await fixture.RunAsync(3, $"dr-restore status -n {fixture.Space}");

        var restore = $"kept until 20.*\ndr-restore restore namespace/{fixture.Space} --from {point}";
        Assert.Matches($"(?s)1 of 1 application protected.*Deleted applications.*{restore}", status.Out);
        Assert.Matches($"(?s)DELETED.*{restore}", details.Out);

        await fixture.DeleteAsync($"pv/{fixture.Space}-data");
        await fixture.BackUpAsync();
        await fixture.AddAsync("data");
        var restored = (await fixture.RunAsync(0, "dr-restore status --json")).Json["clusters"]![0]!;
        Assert.Empty(restored["deleted"]!.AsArray());
        Assert.True((bool)Assert.Single(restored["kept"]!.AsArray())!["exists"]!);
    }

    [Fact]
    public async Task A_directory_is_a_tar_stream_with_its_owner_and_an_outdated_one_is_reported()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.AddAsync("data");
        await fixture.ShellAsync(
            "mkdir -p 'data/a/up [1]/empty' out; ln -s a data/link; cd data/a/up*; echo text >ü; ln -s ü link; chown -hR 1234:2345 .; chmod 2750 ."
        );
        await fixture.BackUpAsync();

        await fixture.ShellWithDrAsync($"dr-restore get latest 'volumes:{fixture.Space}/data/a/up [1]/' | tar -xC out");

        const string List = "find . -printf '%p %y %U:%G %m %l\\n' | sort; cat ü";
        Assert.Equal(
            await fixture.ShellAsync($"cd data/a/up*; {List}"),
            await fixture.ShellAsync($"cd out/a/up*; {List}")
        );
        await fixture.RunAsync(2, $"dr-restore get latest volumes:{fixture.Space}/data/a --json");
        Assert.Contains(
            "is a symbolic link",
            $"{await fixture.RunAsync(2, $"dr-restore get latest volumes:{fixture.Space}/data/link")}",
            StringComparison.Ordinal
        );
        Assert.Contains(
            "volumes were not fetched",
            $"{await fixture.RunAsync(0, "dr-restore fetch latest --to point")}",
            StringComparison.Ordinal
        );
        await fixture.ShellAsync("rm -r data");
        await fixture.RunAsync(3, "dr-service backup production");
        await fixture.RunAsync(3, $"dr-restore get latest volumes:{fixture.Space}/data/a");
        await fixture.RunAsync(3, $"dr-restore get latest volumes:{fixture.Space}/data/random");
    }
}
