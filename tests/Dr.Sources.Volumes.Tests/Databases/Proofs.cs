using System.Text.Json.Nodes;
using Dr.Testing.CommandLine;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>Proves the newest point, and reads what the proof says about databases.</summary>
internal static class Proofs
{
    public static Task<ProgramRun> ProveAsync(this VolumeFixture lab, int exitCode) =>
        lab.RunAsync(exitCode, "dr-service prove production --json");

    public static IEnumerable<JsonNode> DatabaseRows(this ProgramRun proof) =>
        proof.Json["rows"]!.AsArray().Where(row => row!["database"] is not null)!;

    /// <summary>Each row as <c>CLAIM:/PATH STATE</c>.</summary>
    public static void AssertDatabases(this ProgramRun proof, params string[] expected) =>
        Assert.True(
            expected.SequenceEqual(
                proof.DatabaseRows().Select(row => $"{$"{row["source"]}".Split('/', 2)[1]} {row["state"]}")
            ),
            $"expected {string.Join(", ", expected)}: {proof.Json["rows"]} {proof.Json["trial"]!["findings"]}"
        );

    /// <summary>The message and the hint of the one finding about a database.</summary>
    public static string FindingAbout(this ProgramRun proof, string name) =>
        proof.Json["trial"]!["findings"]!
            .AsArray()
            .Where(finding => $"{finding!["subject"]}".EndsWith($"/{name}", StringComparison.Ordinal))
            .Select(finding => $"{finding!["message"]}\n{finding["hint"]}")
            .Single();

    /// <summary>Overwrites some bytes of a file in the lab, as a failing disk would.</summary>
    public static Task DamageAsync(this VolumeFixture lab, string file, long offset) =>
        lab.ShellAsync(
            $"head -c 600 /dev/zero | tr '\\0' X | dd of='{file}' bs=1 seek={offset} conv=notrunc status=none"
        );
}
