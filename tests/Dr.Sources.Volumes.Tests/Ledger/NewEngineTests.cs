using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Ledger;

public sealed class NewEngineTests(SharedApiServer servers)
{
    [Fact]
    public async Task An_engine_needs_only_its_folder_and_its_registration()
    {
        var engines = new EngineCatalog([.. BuiltInEngines.Catalog.All, new LedgerEngine()]);
        using var lab = await VolumeFixture.StartAsync(servers, engines: engines);
        await lab.AddAsync("data");
        await lab.ShellAsync(
            "mkdir data/good; cd data/good; echo 1 >page; sha256sum page >LEDGER; cp -r . ../bad; echo 2 >../bad/page"
        );

        var check = await lab.RunAsync(0, "dr-service check");
        await lab.BackUpAsync();
        var proof = await lab.ProveAsync(3);

        Assert.Contains("Ledger is copied", check.Out, StringComparison.Ordinal);
        Assert.Equal(
            ["data unchanged", "Ledger bad unchanged", "Ledger good unchanged"],
            await Applications.ConsistencyAsync(lab)
        );
        proof.AssertDatabases("data:/bad failed", "data:/good compared");
    }
}
