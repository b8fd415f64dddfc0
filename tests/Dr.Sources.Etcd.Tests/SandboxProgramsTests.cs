using Dr.Modules.Sandboxes;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

public sealed class SandboxProgramsTests
{
    [Theory]
    [InlineData("etcd etcdutl", false, false)]
    [InlineData("etcd etcdctl", false, false)]
    [InlineData("etcd", false, true)]
    [InlineData("etcd", true, false)]
    public async Task The_package_is_used_if_the_copied_programs_cannot_restore_and_no_folder_is_configured(
        string programs,
        bool isConfigured,
        bool usesPackage
    )
    {
        using var tools = TestFolder.Create("programs");
        var folder = tools.SubFolder("etcd");
        foreach (var name in programs.Split(' '))
        {
            File.CreateSymbolicLink(Path.Combine(folder, name), Path.Combine(EtcdVersion.V35.Folder, name));
        }

        var options = isConfigured
            ? new ProofOptions { Binaries = new Dictionary<string, string> { ["etcd"] = folder } }
            : new ProofOptions { Fetched = tools.Path };

        var chosen = await SandboxPrograms.FindFolderAsync(
            options,
            "/package",
            TimeProvider.System,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(usesPackage ? "/package" : folder, chosen);
    }
}
