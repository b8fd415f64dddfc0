using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;

namespace Dr.EndToEnd.Tests;

/// <summary>A point that the first release wrote. Every later one lists, verifies, opens and restores it (<c>frozen/v1/README.md</c>).</summary>
public sealed class FrozenPointTests
{
    private static readonly string s_frozen = Path.Combine(Here(), "frozen", "v1");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_point_of_format_1_0_is_listed_shown_verified_opened_and_restored()
    {
        await using var stage = Stage.OfFrozen(s_frozen);
        var id = (await File.ReadAllTextAsync(Path.Combine(s_frozen, "point"), Cancellation)).Trim();

        var list = (await stage.Restore("list", "--json").RunAsync(Cancellation)).AssertExitCode(0).Json;
        Assert.Equal(id, (string?)Assert.Single(list["points"]!.AsArray())!["id"]);
        (await stage.Restore("verify", id, "--depth", "opened").RunAsync(Cancellation)).AssertExitCode(0);
        var show = (await stage.Restore("show", id, "--json").RunAsync(Cancellation)).AssertExitCode(0).Json;
        Assert.Equal("1.0", (string?)show["manifest"]!["version"]);
        (await stage.Restore("fetch", id, "--to", "fetched").RunAsync(Cancellation)).AssertExitCode(0);
        var plain = await File.ReadAllBytesAsync(stage.File("fetched/etcd/snapshot.db"), Cancellation);
        var expected = (await File.ReadAllTextAsync(Path.Combine(s_frozen, "snapshot.sha256"), Cancellation)).Trim();
        Assert.Equal(expected, Convert.ToHexStringLower(SHA256.HashData(plain)));

        (await stage.RunOf(id).RunAsync(Cancellation)).AssertExitCode(0);
        var lines = await File.ReadAllLinesAsync(Path.Combine(s_frozen, "keys.jsonl"), Cancellation);
        var keys = lines.Select(line => JsonNode.Parse(line)!.ToJsonString()).ToList();
        await RestoredProof.HoldsAsync(new Keyspace(stage.Machines.Endpoints), keys, Cancellation);
    }

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
