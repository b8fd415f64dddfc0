using Dr.Testing;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>The programs of the releases, built from their commits, beside the current ones.</summary>
public sealed class EarlierReleaseTests(SharedApiServer servers)
{
    private const string OnlyNewest = "retention: {atLeast: 1, daily: 0, weekly: 0, monthly: 0, yearly: 0}";
    private const string Files = "find . -type f -not -path '*/leases/*' | sort";

    public static TheoryData<string> Releases =>
        [Release.First, Release.Second, Release.Third, Release.Fourth, Release.Fifth];

    [Theory, Slow]
    [MemberData(nameof(Releases))]
    public async Task A_release_prunes_nothing_of_a_newer_store_and_still_reads_it_and_backs_up(string release)
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddCopy();
        await fixture.AddAsync("data");
        await fixture.AddAsync("invoices");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, $"dr-service backup production --namespace {fixture.Space}");
        await fixture.DeleteAsync("pvc/invoices");
        await fixture.DeleteAsync($"pv/{fixture.Space}-invoices");
        await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service copy production");
        var programs = await ProgramsAsync(release);
        var server = await servers.GetAsync();
        var recipient = await fixture.ShellAsync("grep -oh 'age1[a-z0-9]*' dr.yaml | head -n 1");
        var identities = await fixture.ShellAsync("grep ^identities: dr.yaml");

        foreach (var store in new[] { "store/dr", "far" })
        {
            fixture.Programs.Write(
                "old.yaml",
                $$"""
                clusters: [{name: production, recipients: [{{recipient}}], objects: {kubeconfig: {{server.Kubeconfig}}}, {{OnlyNewest}} }]
                store: {file: {directory: {{store}}} }
                signing: {key: signing.key, trusted: [signing.pub.pem]}
                {{identities}}
                state: old-state
                """
            );
            var before = await fixture.ShellAsync($"cd {store}; {Files}");
            var output = await fixture.ShellAsync(
                $"{programs}/dr-service prune production --config old.yaml 2>&1 || true"
            );

            Assert.Equal(before, await fixture.ShellAsync($"cd {store}; {Files}"));
            Assert.Contains(
                release == Release.First ? "prune-with-a-newer-release" : "has format version 2.0",
                output.Replace("\n", "", StringComparison.Ordinal).Replace("  ", "", StringComparison.Ordinal),
                StringComparison.Ordinal
            );
        }
        await fixture.ShellAsync($"{programs}/dr-restore list --config old.yaml");
        await fixture.ShellAsync($"{programs}/dr-service backup production --config old.yaml || [ $? = 3 ]");
        await fixture.ShellAsync(
            $"{programs}/dr-restore fetch latest --to fetched --config old.yaml {(release == Release.First ? "" : "--at now")}"
        );

        // The way back, from docs/guides/upgrade.md.
        await fixture.ShellAsync(
            "rm -r far/production/segments/retention-rules far/production/holds/*/*-prune-with-a-newer-release.json"
        );
        var unguarded = await fixture.ShellAsync(
            $"{programs}/dr-service prune production --config old.yaml 2>&1 || [ $? = 3 ]"
        );
        Assert.DoesNotMatch("newer-release|format version", unguarded);
    }

    [Theory, Slow]
    [MemberData(nameof(Releases))]
    public async Task The_first_prune_removes_nothing_that_the_release_would_have_kept(string release)
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        foreach (var (folder, retention) in new[] { ("default", ""), ("strict", OnlyNewest) })
        {
            await fixture.ShellAsync(
                $"mkdir {folder}; cd {folder}; cp -r {Release.Site(release)} old; chmod -R go= old/keys; cp -a old new"
            );
            var cluster = await fixture.ShellAsync($"basename $(dirname $(find {folder}/old/store -name proofs))");
            foreach (var site in new[] { "old", "new" })
            {
                fixture.Programs.Write(
                    $"{folder}/{site}/prune.yaml",
                    $$"""
                    clusters: [{name: {{cluster}}, {{retention}} }]
                    store: {file: {directory: store} }
                    signing: {trusted: [keys/signing.pub.pem]}
                    identities: [keys/identity.age]
                    state: prune-state
                    """
                );
            }

            await fixture.ShellAsync(
                $"{await ProgramsAsync(release)}/dr-service prune {cluster} --config {folder}/old/prune.yaml"
            );
            await fixture.RunAsync(0, $"dr-service prune {cluster} --config {folder}/new/prune.yaml");

            // restic gives the packs and indexes that it rewrites new names.
            const string Named = $"{Files} | grep -vE '/(data|index)/'";
            var kept = (await fixture.ShellAsync($"cd {folder}/new/store; {Named}")).Split('\n');
            Assert.Empty((await fixture.ShellAsync($"cd {folder}/old/store; {Named}")).Split('\n').Except(kept));
            await fixture.RunAsync(0, $"dr-restore verify latest --config {folder}/new/prune.yaml");
        }
    }

    [Fact]
    public async Task A_prune_refuses_a_store_with_the_rules_of_a_newer_release()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        await fixture.ShellAsync(
            "mkdir -p store/dr/production/segments/retention-rules/20000101T000000Z-000000; touch $_/000000000003.seg"
        );

        var refused = await fixture.RunAsync(1, "dr-service prune production");

        Assert.Contains("newer release", refused.Error.ReplaceLineEndings(" "), StringComparison.Ordinal);
    }

    private static async Task<string> ProgramsAsync(string release) =>
        (
            await StockTools.RunAsync(
                Path.Combine(Lab.Root, "eng", "released.sh"),
                [release],
                cancellationToken: VolumeFixture.Cancellation
            )
        )
            .Succeeded()
            .Output.Trim();
}
