using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

public sealed class RescueKitTests(SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_kit_and_a_moved_store_are_enough_to_read_a_point_and_its_status()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        using var rescue = TestFolder.Create("rescue");
        var kit = rescue.File("kit.tar");
        (await stage.Service("kit", "--to", kit).RunAsync(Cancellation)).AssertExitCode(0);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(kit));
        Assert.Equal(
            "README.txt dr.yaml keys/signing.pub.pem keys/recovery.age origin.txt",
            (await StockTools.RunAsync("tar", ["-tf", kit], cancellationToken: Cancellation))
                .Succeeded()
                .Output.Trim()
                .Replace('\n', ' ')
        );
        Assert.Equal("attention", await StateAsync(stage.Service("status", "--json"), 3));
        await LastNight.ProveAsync(stage, Cancellation);
        Directory.Move(stage.Store, rescue.File("moved"));
        Directory.Delete(stage.File("keys"), recursive: true);

        ProgramCall Call(string line) =>
            new(ProgramCall.Restore, rescue.Path, [.. line.Split(' '), "--kit", "kit.tar"])
            {
                Environment = new Dictionary<string, string> { ["XDG_STATE_HOME"] = rescue.File("state") },
            };
        Assert.Equal("unknown", await StateAsync(Call("status --json"), 3));
        Assert.Equal("protected", await StateAsync(Call("status --json --store-directory moved"), 0));
        (await Call("verify latest --depth opened --store-directory moved").RunAsync(Cancellation)).AssertExitCode(0);
        Assert.Contains(
            "production (with the prefix 'moved')",
            (await Call("show latest --store-directory .").RunAsync(Cancellation)).Error,
            StringComparison.Ordinal
        );

        await File.WriteAllBytesAsync(kit, (await File.ReadAllBytesAsync(kit, Cancellation))[..4000], Cancellation);
        (await Call("list").RunAsync(Cancellation)).AssertError(2, "kit.tar");
    }

    [Fact, Slow]
    public async Task A_kit_is_written_only_if_it_opens_the_points_and_keeps_the_identities_of_the_one_that_it_replaces()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        (await stage.Service("kit").RunAsync(Cancellation)).AssertExitCode(0);
        stage.MakeKeys("other");
        stage.Configure(settings =>
            settings with
            {
                Identity = "other/identity.age",
                Rest = "optionalIdentities: [keys/recovery.age]",
            }
        );

        (await stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertError(
            12,
            "keys/recovery.age"
        );
        (await stage.Service("kit", "--to", "new.tar").RunAsync(Cancellation)).AssertError(
            12,
            "cannot open the points",
            "--from"
        );
        (await stage.Service("kit", "--to", "dr.yaml").RunAsync(Cancellation)).AssertError(2, "rescue kit");
        (await stage.Service("kit").RunAsync(Cancellation)).AssertExitCode(0);

        (
            await stage
                .Restore("verify", "latest", "--depth", "opened", "--kit", "rescue-kit.tar")
                .RunAsync(Cancellation)
        ).AssertExitCode(0);
    }

    [Fact, Slow]
    public async Task A_kit_with_only_new_identities_is_reported_as_incomplete()
    {
        await using var stage = (await point.GetAsync()).Stage.Copy();
        await LastNight.ProveAsync(stage, Cancellation);
        var recipient = stage.MakeKeys("other");
        stage.Configure(settings => settings with { Identity = "other/identity.age", Recipients = [recipient] });

        (await stage.Service("kit").RunAsync(Cancellation)).AssertExitCode(3);

        Assert.Equal("unprotected", await StateAsync(stage.Restore("status", "--kit", "rescue-kit.tar", "--json"), 3));
    }

    [Fact, Slow]
    public async Task With_one_cluster_its_name_is_optional()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();

        foreach (
            var line in (string[])
                [
                    "hold latest --because test",
                    "prune",
                    $"release {lost.Point}",
                    "hold production latest --because test",
                ]
        )
        {
            (await stage.Service(line.Split(' ')).RunAsync(Cancellation)).AssertExitCode(0);
        }

        (await stage.Service("hold", "production", "--because", "test").RunAsync(Cancellation)).AssertError(2, "POINT");
        (await stage.Service("prove", "prodution").RunAsync(Cancellation)).AssertError(2, "did you mean 'production'");
    }

    private static async Task<string> StateAsync(ProgramCall call, int exitCode) =>
        $"{(await call.RunAsync(Cancellation)).AssertExitCode(exitCode).Json["clusters"]![0]!["state"]}";
}
