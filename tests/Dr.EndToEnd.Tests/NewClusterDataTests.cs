using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>Applications that a new cluster has installed get their data.</summary>
[Slow]
public sealed class NewClusterDataTests : TwoClusters
{
    private const string Installed = "new new new.example newx1";
    private const string Restored = "old old new.example newx1";
    private const string All = "--all-namespaces --data-only";
    private const string Copied =
        "ownerReferences: [{apiVersion: external-secrets.io/v1, kind: ExternalSecret, name: vault, uid: any}]";
    private const string Shop = "namespace/shop --data-only";

    [Fact]
    public async Task Files_and_passwords_come_together_without_a_write_to_the_store_and_can_be_undone()
    {
        await InstallBothAsync();
        await ApplyAsync(New, Claim("shop", "cache"));
        var stored = ListStore();

        (await RunAsync("rollback namespace/shop --from latest --yes")).AssertError(
            1,
            "restore namespace/shop --data-only --from"
        );
        (await RestoreAsync("pvc/shop/data --overwrite")).AssertError(
            1,
            "Secret db",
            "restore namespace/shop --data-only"
        );
        var plan = (await RunAsync($"restore {Shop} --dry-run")).AssertExitCode(0);
        Assert.Equal(Installed, await StateAsync("shop"));
        var report = (await RestoreAsync($"{Shop} --json")).AssertExitCode(3).Json;

        Assert.Contains("Secret db: gets the stored password", plan.Output, StringComparison.Ordinal);
        Assert.Equal(Restored, await StateAsync("shop"));
        Assert.Equal(
            ["PersistentVolumeClaim/shop/cache"],
            report["rows"]!.AsArray().Where(row => $"{row!["state"]}" != "reached").Select(row => $"{row!["name"]}")
        );
        Assert.DoesNotContain(
            "dr-restore",
            await KubectlAsync(New, "-n shop get secret,statefulset -o yaml --show-managed-fields"),
            StringComparison.Ordinal
        );
        Assert.Equal(["new-shop"], Directory.GetDirectories(Stage.Folder, "*new-shop*").Select(Path.GetFileName));

        await RunAsync($"{$"{report["undo"]}"["dr-restore ".Length..]} --wait 0 --yes");
        Assert.Equal(Installed, await StateAsync("shop"));
        Assert.DoesNotContain(
            "restored-from",
            await KubectlAsync(New, "-n shop get pvc data -o yaml"),
            StringComparison.Ordinal
        );
        Assert.Equal(stored, ListStore());
    }

    [Fact]
    public async Task A_Secret_with_a_source_needs_its_controller_suspended_or_is_kept()
    {
        await InstallBothAsync(Copied);

        (await RestoreAsync(Shop)).AssertError(1, "source of the ExternalSecret vault", "--suspended");
        (await RestoreAsync($"{Shop} --keep-secret none")).AssertError(2, "has no 'none'");
        Assert.Equal(Installed, await StateAsync("shop"));
        (await RestoreAsync($"{Shop} --keep-secret db/password")).AssertExitCode(0);
        Assert.Equal("old new new.example newx1", await StateAsync("shop"));
        var report = (await RestoreAsync($"{Shop} --suspended")).AssertExitCode(3);

        Assert.Equal(Restored, await StateAsync("shop"));
        Assert.Contains(
            "copy password from secrets shop/db into its source",
            report.Output.ReplaceLineEndings(" "),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_storage_of_the_old_cluster_is_not_written()
    {
        await InstallAsync(Old, "shop");
        await BackUpAsync();
        await InstallAsync(New, "shop", folder: "old-shop");
        await File.WriteAllTextAsync(Stage.File("old-shop/password"), "newer", Cancellation);

        (await RestoreAsync($"{Shop} --overwrite")).AssertError(1, "which still runs");
        Stage.Configure(settings => settings with { Objects = ["kubeconfig: lost"] });
        (await RestoreAsync(Shop)).AssertError(1, "may have newer files", "--no-files");
        (await RestoreAsync($"{Shop} --no-files")).AssertExitCode(0);

        Assert.Equal("newer old new.example newx1", await StateAsync("shop"));
    }

    [Fact]
    public async Task One_failure_costs_only_its_application_and_the_batch_is_resumed()
    {
        foreach (var space in (string[])["blog", "shop", "wiki"])
        {
            await InstallAsync(Old, space);
            await InstallAsync(New, space);
        }

        await File.WriteAllBytesAsync(Stage.File("old-blog/large"), new byte[100_000], Cancellation);
        await BackUpAsync();

        // The run of shop fails after its stop, and the later ones use the same node.
        await File.WriteAllTextAsync(Stage.File("new-shop/.dr-restore-unknown"), "", Cancellation);
        await File.WriteAllTextAsync(Stage.File("new-shop/more"), "", Cancellation);
        var first = (await RestoreAsync("--all-namespaces --data-only --json")).AssertExitCode(3).Json;
        await File.WriteAllTextAsync(Stage.File("new-wiki/password"), "since", Cancellation);
        File.Delete(Stage.File("new-shop/.dr-restore-unknown"));
        (await RunAsync($"resume {first["run"]}")).AssertExitCode(0);
        (await RestoreAsync("--all-namespaces --data-only")).AssertExitCode(0);

        Assert.Equal(["shop notRestored", "wiki reached", "blog reached"], RowsOf(first));
        Assert.Equal(
            [Restored, Restored, "since old new.example newx1"],
            await Task.WhenAll(StateAsync("blog"), StateAsync("shop"), StateAsync("wiki"))
        );
    }

    [Fact]
    public async Task A_batch_neither_overwrites_nor_claims_what_has_changed_since()
    {
        await InstallAsync(Old, "wiki");
        await InstallAsync(New, "wiki", Copied);
        await InstallBothAsync();
        var first = (await RestoreAsync($"{All} --json")).AssertExitCode(3).Json;
        (await RestoreAsync("namespace/wiki --data-only --keep-secret db")).AssertExitCode(0);
        await File.WriteAllTextAsync(Stage.File("new-wiki/password"), "since", Cancellation);
        var undo = first["applications"]!.AsArray().Single(result => $"{result!["name"]}" == "shop")!["report"]![
            "undo"
        ];
        await RunAsync($"{$"{undo}"["dr-restore ".Length..]} --wait 0 --yes");

        var resumed = (await RunAsync($"resume {first["run"]} --json")).AssertExitCode(3).Json;
        await File.WriteAllTextAsync(Stage.File("old-wiki/password"), "final", Cancellation);
        await BackUpAsync();
        var cutover = (await RestoreAsync($"{All} --json")).AssertExitCode(3).Json;

        Assert.Equal(["shop notChecked", "wiki reached"], RowsOf(resumed).Order());
        Assert.Equal(["shop reached", "wiki notRestored"], RowsOf(cutover).Order());
        Assert.Equal("since new new.example newx1", await StateAsync("wiki"));
    }

    [Fact]
    public async Task What_the_data_may_lack_is_a_row()
    {
        await InstallAsync(Old, "shop");
        await InstallAsync(New, "shop");
        await InstallAsync(Old, "wiki");
        await InstallAsync(New, "wiki");
        await KubectlAsync(
            Old,
            """-n shop patch secret db -p {"stringData":{"encryption-key":"old","url":"pg://u:old@db/x"}}"""
        );
        await KubectlAsync(
            New,
            """-n shop patch secret db -p {"stringData":{"encryptionKey":"new","url":"pg://u:new@db.shop/x"}}"""
        );
        Directory.Delete(Stage.File("old-wiki"), recursive: true);
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(3);

        var data = (await RestoreAsync($"{All} --json")).AssertExitCode(3).Json;
        var objects = (await RestoreAsync("--all-namespaces --json")).AssertExitCode(3).Json;

        Assert.Equal(["wiki notRestored", "shop notChecked"], RowsOf(data));
        Assert.Contains("wiki notRestored", RowsOf(objects));
        var rows = $"{data["applications"]![1]!["report"]!["rows"]}";
        Assert.Contains("its encryption-key, which the target lacks", rows, StringComparison.Ordinal);
        Assert.Contains("its url stays, and contains a value", rows, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_backups_of_the_new_cluster_do_not_take_the_place_of_the_awaited_ones()
    {
        await InstallBothAsync();
        Stage.Configure(settings =>
            settings with
            {
                Endpoints = New.Etcd.Endpoints,
                Objects = [$"kubeconfig: {New.Kubeconfig}"],
            }
        );
        await Stage.BackUpAsync(Cancellation);

        (await RestoreAsync($"{Shop} --from latest")).AssertExitCode(0);

        Assert.Equal(Restored, await StateAsync("shop"));
        Assert.Equal("old", (await RunAsync("get latest volumes:shop/data/password --at now")).Output);
        (await RestoreAsync(Shop)).AssertError(2, "--from or --at");
    }

    private static IEnumerable<string> RowsOf(JsonNode batch) =>
        batch["applications"]!.AsArray().Select(result => $"{result!["name"]} {result["row"]!["state"]}");

    private async Task InstallBothAsync(string secret = "")
    {
        await InstallAsync(Old, "shop");
        await InstallAsync(New, "shop", secret);
        await BackUpAsync();
    }

    private List<string> ListStore() =>
        [.. Directory.GetFiles(Path.Combine(Stage.Store, Stage.Cluster), "*", SearchOption.AllDirectories).Order()];
}
