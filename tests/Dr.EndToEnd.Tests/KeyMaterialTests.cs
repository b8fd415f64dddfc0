using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>Key material that is not in any snapshot is captured, encrypted to its own recipients, and restored completely.</summary>
public sealed class KeyMaterialTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Key_material_is_restored_unchanged_opens_only_with_its_own_identity_and_is_never_in_plaintext()
    {
        await using var stage = KeyStage.Create();
        var captured = stage.Files();

        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        // the identity for the data cannot decrypt the keys, and Dr reports that before it changes anything
        stage.Identities("keys/identity.age");
        var refused = await stage.RestoreAsync(Cancellation);
        refused.AssertError(12, "keys/pki.tar", "identities in dr.yaml");
        Assert.Empty(stage.Restored());
        var verified = (
            await stage.Stage.Restore("verify", "latest", "--depth", "opened", "--json").RunAsync(Cancellation)
        ).AssertExitCode(0);
        Assert.Contains("point.not-opened", verified.Output, StringComparison.Ordinal);
        (
            await stage.Stage.Restore("fetch", "latest", "--to", "without", "--json").RunAsync(Cancellation)
        ).AssertExitCode(3);

        stage.Identities("keys/identity.age", "escrow/identity.age");
        var run = (await stage.RestoreAsync(Cancellation)).AssertExitCode(0);

        Assert.Equal(captured, stage.Restored());
        Assert.Contains("GroupExecute", captured[0], StringComparison.Ordinal);
        Assert.Equal(3, (int)run.Json["keys"]!["files"]!);
        (await stage.Stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(0);
        await StandsNowhereAsync(File.ReadAllLines(stage.Source("pki/ca.key"))[1], stage.Stage, run);
    }

    [Fact, Slow]
    public async Task A_preflight_reports_keys_that_will_not_fit_the_new_machines_and_restores_none()
    {
        await using var stage = KeyStage.Create();
        stage.WriteCertificate("pki/server.crt", "old.example");
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        stage.Identities("keys/identity.age", "escrow/identity.age");
        stage.Move("old.example", "new.example");

        var report = (await stage.PreflightAsync(Cancellation)).AssertExitCode(3).Json;

        var finding = Assert.Single(
            report["findings"]!.AsArray(),
            finding => (string)finding!["code"]! == "keys.not-renewed"
        );
        Assert.Equal(stage.Source("pki/server.crt"), (string)finding!["subject"]!);
        Assert.Empty(stage.Restored());
    }

    [Fact]
    public async Task Stock_tools_alone_open_a_bundle()
    {
        await using var stage = KeyStage.Create();
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        var sealedFile = Assert.Single(
            Directory.GetFiles(stage.Stage.Store, "pki.tar.zst.age", SearchOption.AllDirectories)
        );

        var opened = await StockTools.RunAsync(
            "bash",
            ["-c", $"age -d -i {stage.Stage.File("escrow/identity.age")} {sealedFile} | zstd -d | tar -tv"],
            cancellationToken: Cancellation
        );

        opened.Succeeded();
        Assert.Contains("ca.key", opened.Output, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task Missing_or_expiring_key_material_degrades_the_backup_and_is_reported()
    {
        await using var stage = KeyStage.Create();
        File.Delete(stage.Source("pki/ca.key"));
        stage.WriteExpiring("pki/old.crt");
        stage.WriteExpiring("pki/older.crt.before-run-20261122T031000Z-7f3a9c");

        var report = (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(3);

        Assert.Contains("keys.missing", report.Output, StringComparison.Ordinal);
        Assert.Contains("keys.expiring", report.Output, StringComparison.Ordinal);
        Assert.Contains("old.crt", report.Output, StringComparison.Ordinal);
        // files that a restore has moved aside need no renewal
        Assert.DoesNotContain("older.crt", report.Output, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_file_whose_key_changed_since_the_last_backup_is_reported_once()
    {
        await using var stage = KeyStage.Create();
        stage.WriteCertificate("pki/server.crt", "one.example");
        (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        stage.WriteCertificate("pki/server.crt", "one.example");

        var changed = await stage.Stage.BackUpAsync(Cancellation);
        var same = await stage.Stage.BackUpAsync(Cancellation);

        var finding = Assert.Single(
            changed.Json["findings"]!.AsArray(),
            finding => (string)finding!["code"]! == "keys.changed"
        );
        Assert.Contains("pki/server.crt", $"{finding!["message"]}", StringComparison.Ordinal);
        Assert.DoesNotContain("keys.changed", same.AssertExitCode(0).Output, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task An_escrowed_key_is_listed_with_its_last_proof_and_its_location_is_encrypted()
    {
        await using var stage = KeyStage.Create();

        var backup = (await stage.Stage.Service("backup", Stage.Cluster).RunAsync(Cancellation)).AssertExitCode(0);
        var shown = (await stage.Stage.Restore("show", "latest").RunAsync(Cancellation)).AssertExitCode(0);

        Assert.Matches("left out +the root key: kept elsewhere, last proven on 2026-10-01", backup.Output);
        Assert.Matches("the root key +kept elsewhere, last proven on 2026-10-01", shown.Output);
        Assert.DoesNotContain(KeyStage.Safe, backup.Output + backup.Error + shown.Output, StringComparison.Ordinal);
        var contents = Assert.Single(
            Directory.GetFiles(stage.Stage.Store, "contents.json*", SearchOption.AllDirectories)
        );
        var open = $"age -d -i {stage.Stage.Identity} {contents} | zstd -d";
        var opened = await StockTools.RunAsync("bash", ["-c", open], cancellationToken: Cancellation);
        Assert.Contains(KeyStage.Safe, opened.Succeeded().Output, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task An_unreadable_host_fails_only_its_own_bundle_and_not_the_point()
    {
        await using var stage = KeyStage.Create("{name: far, address: 127.0.0.1, ssh: {port: 1}}");
        stage.RefuseLogins();

        var report = (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(3);

        Assert.Contains("keys.not-collected", report.Output, StringComparison.Ordinal);
        var checkedUp = await stage.Stage.Service("check", "--json").RunAsync(Cancellation);
        Assert.NotEqual(0, checkedUp.ExitCode);
        var shown = (await stage.Stage.Restore("show", "latest", "--json").RunAsync(Cancellation)).AssertExitCode(0);
        Assert.Contains("keys/far.tar", shown.Output, StringComparison.Ordinal);
        Assert.Contains("keys/pki.tar.zst.age", shown.Output, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task A_container_image_is_shown_and_its_options_are_restored_only_with_the_keys()
    {
        const string Image = "dr-test/mariadb:10.11";
        var name = $"dr-test-{Guid.NewGuid():n}";
        string[] options = ["create", "--name", name, "--env", "CATTLE_DB_CATTLE_PASSWORD=a-canary", Image];
        (await StockTools.RunAsync("docker", options, cancellationToken: Cancellation)).Succeeded();
        try
        {
            await using var stage = KeyStage.Create(container: name);

            var backup = (await stage.Stage.BackUpAsync(Cancellation)).AssertExitCode(3);
            var shown = (await stage.Stage.Restore("show", "latest").RunAsync(Cancellation)).AssertExitCode(0);
            stage.Identities("keys/identity.age", "escrow/identity.age");
            var restore = (await stage.RestoreAsync(Cancellation)).AssertExitCode(3);

            Assert.Contains("container gone", backup.Output, StringComparison.Ordinal);
            var finding = Assert.Single(restore.Json["findings"]!.AsArray())!;
            Assert.Equal("keys.missing rancher: container gone", $"{finding["code"]} {finding["subject"]}");
            Assert.Matches($"{name} +{Image} on here", shown.Output);
            Assert.DoesNotContain("a-canary", backup.Output + backup.Error + shown.Output, StringComparison.Ordinal);
            var restored = await File.ReadAllTextAsync(stage.OnHost($"/etc/dr/containers/{name}.json"), Cancellation);
            Assert.Contains("CATTLE_DB_CATTLE_PASSWORD=a-canary", restored, StringComparison.Ordinal);
        }
        finally
        {
            await StockTools.RunAsync("docker", ["rm", name], cancellationToken: CancellationToken.None);
        }
    }

    /// <summary>Asserts that no unencrypted data contains a line of a private key.</summary>
    private static async Task StandsNowhereAsync(string secret, Stage stage, ProgramResult run)
    {
        Assert.DoesNotContain(secret, run.Output + run.Error, StringComparison.Ordinal);
        foreach (var folder in new[] { stage.Store, stage.File("state") })
        {
            foreach (var file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            {
                Assert.DoesNotContain(
                    secret,
                    await File.ReadAllTextAsync(file, Cancellation),
                    StringComparison.Ordinal
                );
            }
        }
    }
}
