using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Packaging;

/// <summary>The release for arm64, under qemu.</summary>
[Slow]
public sealed class Arm64Tests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_backup_flushes_its_directories_and_opens_on_x64()
    {
        var folder = $"{BuiltRelease.Folder}-arm64";
        await RunAsync(Path.Combine(Lab.Root, "eng", "release.sh"), "--arm64", "--no-image");
        var qemu = await RunAsync(
            "bash",
            "-c",
            $"cd {Lab.Root}; eng/qemu.sh >&2; source eng/lib.sh; echo $DR_CACHE/qemu"
        );
        string[] emulator = [$"{qemu}/qemu-aarch64", "-L", $"{qemu}/root"];
        await using var cluster = await SourceClusters.StartAsync(Cancellation);
        await using var stage = Stage.Create(cluster.Endpoints);

        var backup = new ProgramCall($"{folder}/dr/dr-service", stage.Folder, ["backup"])
        {
            Prefix = [.. emulator, "-d", "strace", "-D", stage.File("calls")],
        };
        (await backup.RunAsync(Cancellation)).AssertExitCode(0);

        var calls = await File.ReadAllTextAsync(stage.File("calls"), Cancellation);
        Assert.Matches("/points/[^/]+\",O_RDONLY.O_DIRECTORY", calls);
        Assert.DoesNotMatch(@"O_DIRECT\b", calls);
        (await stage.Restore("verify", "latest", "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(0);
        Assert.EndsWith(
            "linux/arm64",
            await RunAsync(emulator[0], [.. emulator[1..], $"{folder}/dr/restic/restic-aarch64", "version"]),
            StringComparison.Ordinal
        );
        Assert.Equal("arm64", await RunAsync("dpkg-deb", "--field", $"{folder}/dr-linux-arm64.deb", "Architecture"));
    }

    private static async Task<string> RunAsync(string program, params string[] arguments) =>
        (await StockTools.RunAsync(program, arguments, cancellationToken: Cancellation)).Succeeded().Output.Trim();
}
