using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary><c>init</c> on a store that has points.</summary>
public sealed class NewMachineTests(SharedApiServer servers)
{
    [Fact]
    public async Task A_kit_continues_the_protection_and_new_keys_are_refused()
    {
        using var fixture = await VolumeFixture.StartAsync(servers);
        fixture.Programs.Reconfigure("state: state", "state: state  # the owner's comment");
        fixture.Programs.Variables["PATH"] = Path.GetDirectoryName(StockTools.Restic) + ":/usr/bin";
        await fixture.AddAsync("data");
        var digest = await fixture.DigestAsync("data");
        var old = await fixture.BackUpAsync();
        await fixture.RunAsync(0, "dr-service kit --to safe.tar");
        await fixture.ShellAsync("rm -r dr.yaml signing.* identity.age state; mv store moved; mkdir store");

        var refused = await fixture.RunAsync(2, "dr-service init --discover --store-directory moved --yes");
        Assert.Contains("init --kit", refused.Error, StringComparison.Ordinal);
        refused = await fixture.RunAsync(
            2,
            "dr-service init --discover --store-directory moved --name production --yes"
        );
        Assert.Contains("init --kit", refused.Error, StringComparison.Ordinal);
        await fixture.RunAsync(2, "dr-service init --kit safe.tar");
        Assert.False(Directory.Exists(fixture.PathOf("keys")));

        await fixture.RunAsync(0, "dr-service init --kit safe.tar --store-directory moved");
        var files = await fixture.ShellAsync("rm keys/recovery.age; sha256sum dr.yaml keys/*");
        await fixture.RunAsync(0, "dr-service init --kit safe.tar");
        Assert.Equal(files, await fixture.ShellAsync("grep -q 'comment$' dr.yaml; sha256sum dr.yaml keys/*"));

        var next = await fixture.BackUpAsync();
        Assert.Equal("1", await fixture.ShellAsync("find moved -size +900k | wc -l"));
        await fixture.RunAsync(0, "dr-service prove");

        await fixture.ShellAsync("rm -r dr.yaml keys state");
        fixture.Programs.Variables["XDG_STATE_HOME"] = fixture.PathOf("state");
        foreach (var point in new[] { old, next })
        {
            fixture.Change("data");
            await fixture.RestoreAsync(0, "data", $"{point} --kit rescue-kit.tar");
            Assert.Equal(digest, await fixture.DigestAsync("data"));
        }

        var outdated = await fixture.RunAsync(
            3,
            "dr-service init --kit safe.tar --store-directory moved --to other/dr.yaml"
        );
        Assert.Contains("does not open every backup", outdated.Out, StringComparison.Ordinal);
    }
}
