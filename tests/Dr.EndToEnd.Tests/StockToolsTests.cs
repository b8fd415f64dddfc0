using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A point is restorable without Dr.</summary>
[Slow]
public sealed class StockToolsTests(SharedPoint point)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_commands_of_the_format_page_restore_a_point_and_stock_etcd_serves_every_key()
    {
        var lost = await point.GetAsync();
        await using var stage = lost.Stage.Copy();
        using var subnet = LoopbackSubnet.Claim();
        var folder = Path.Combine(stage.Store, Stage.Cluster, "points", lost.Point);
        File.Copy(stage.TrustedKey, Path.Combine(folder, "trusted.pem"));
        File.Copy(stage.Identity, Path.Combine(folder, "recovery.age"));
        Assert.Equal(6, HandRestore.Commands.Count);

        var verified = await HandRestore.RunAsync(HandRestore.Commands[0], folder, Cancellation);
        Assert.Contains("Signature Verified Successfully", verified, StringComparison.Ordinal);
        var stored = await HandRestore.RunAsync(HandRestore.Commands[1], folder, Cancellation);
        var manifest = JsonNode.Parse(
            await File.ReadAllTextAsync(Path.Combine(folder, "manifest.json"), Cancellation)
        )!;
        Assert.Equal((string?)manifest["artifacts"]![0]!["storedDigest"], $"sha256:{stored[..64]}");
        await HandRestore.RunAsync(HandRestore.Commands[2], folder, Cancellation);
        var contents = JsonNode.Parse(await HandRestore.RunAsync(HandRestore.Commands[3], folder, Cancellation))!;
        Assert.Equal((string?)contents["artifacts"]![0]!["plainDigest"], DigestOf(Path.Combine(folder, "snapshot.db")));

        var peer = $"http://{subnet.Address(1)}:2380";
        var restore = HandRestore
            .Commands[4]
            .Replace("--data-dir …", "--data-dir data", StringComparison.Ordinal)
            .Replace("--name …", "--name hand", StringComparison.Ordinal)
            .Replace("--initial-cluster …", $"--initial-cluster hand={peer}", StringComparison.Ordinal)
            .Replace("--initial-cluster-token …", "--initial-cluster-token by-hand", StringComparison.Ordinal)
            .Replace(
                "--initial-advertise-peer-urls …",
                $"--initial-advertise-peer-urls {peer}",
                StringComparison.Ordinal
            );
        Assert.DoesNotContain("…", restore, StringComparison.Ordinal);
        await HandRestore.RunAsync(restore, folder, Cancellation);
        await using var member = new LoneMember(Path.Combine(folder, "data"), subnet.Address(1));
        await member.AwaitAsync(Cancellation);
        Assert.Equal(lost.Keys, await new Keyspace([member.Endpoint]).KeysAsync(Cancellation));
    }

    private static string DigestOf(string file) =>
        $"sha256:{Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file)))}";
}
