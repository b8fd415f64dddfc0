using Dr.EndToEnd.Tests.Kit;
using Dr.Sources.Kubernetes.Capture;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>The account for an export: one command prints it, and another checks it.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class ObjectAccountTests(SharedObjects shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_printed_account_passes_the_check_exports_everything_and_is_denied_secrets()
    {
        var server = await shared.GetAsync();
        await using var stage = ObjectStage.Create(server);
        var all = await stage.ExportAsync(Cancellation);
        var printed = (await stage.Stage.Service("rbac", Stage.Cluster).RunAsync(Cancellation)).AssertExitCode(0);
        await server.ApplyAsync(printed.Output, Cancellation);
        stage.Read(await server.KubeconfigOfAccountAsync(ExportRole.Namespace, ExportRole.Name, Cancellation));

        var check = (await stage.Stage.Service("check", "--json").RunAsync(Cancellation)).AssertExitCode(0);
        var export = await stage.ExportAsync(Cancellation);

        Assert.DoesNotContain("objects.may-read-secrets", check.Output, StringComparison.Ordinal);
        // why: the account itself was added to the cluster in between
        Assert.Equal(Names(all), Names(export).Where(name => !name.Contains("dr-", StringComparison.Ordinal)));
        string[] secrets = ["auth", "can-i", "list", "secrets", "-A", $"--as=system:serviceaccount:{Account}"];
        Assert.Equal("no", (await server.KubectlAsync(secrets, Cancellation)).Output.Trim());
    }

    [Fact]
    public async Task An_account_that_may_list_nothing_fails_the_check_and_the_backup()
    {
        var server = await shared.GetAsync();
        await using var stage = ObjectStage.Create(server);
        stage.Read(server.KubeconfigOf("somebody"));

        var check = (await stage.Stage.Service("check", "--json").RunAsync(Cancellation)).AssertExitCode(1);
        Assert.Contains("403", check.Output, StringComparison.Ordinal);
        Assert.Contains("dr-service rbac", check.Output, StringComparison.Ordinal);
        (await stage.Stage.BackUpAsync(Cancellation)).AssertError(1, "cannot list", "403", "dr-service rbac");
    }

    [Fact]
    public async Task The_check_reports_an_account_that_can_read_secrets()
    {
        await using var stage = ObjectStage.Create(await shared.GetAsync());

        var check = (await stage.Stage.Service("check", "--json").RunAsync(Cancellation)).AssertExitCode(0);

        Assert.Contains("objects.may-read-secrets", check.Output, StringComparison.Ordinal);
    }

    private static string Account => $"{ExportRole.Namespace}:{ExportRole.Name}";

    private static IEnumerable<string> Names(ObjectExport export) =>
        export
            .Index.Select(entry => $"{entry.Type} {entry.Namespace}/{entry.Name}")
            .Where(name => !name.Contains("dr-", StringComparison.Ordinal));
}
