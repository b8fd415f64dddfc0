using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Packaging;

/// <summary>Checks the files of a release with stock tools.</summary>
[Slow]
public sealed class ReleaseFileTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_checksums_cover_every_package_and_all_packages_have_the_version_of_the_programs()
    {
        await BuiltRelease.BuildImageAsync(Cancellation);
        var version = (await RunAsync(Path.Combine(BuiltRelease.Folder, "dr", "dr-restore"), "--version")).Split('+')[
            0
        ];

        Assert.Equal(
            [
                "dr-chart.tgz: OK",
                "dr-image-linux-x64.tar.gz: OK",
                "dr-linux-x64.deb: OK",
                "dr-linux-x64.tar.gz: OK",
                $"dr-restore.{version}.nupkg: OK",
                $"dr-service.{version}.nupkg: OK",
            ],
            (await RunAsync("sha256sum", "--check", "SHA256SUMS")).Split('\n').Order(StringComparer.Ordinal)
        );
        Assert.Equal(version.Replace('-', '~'), await RunAsync("dpkg-deb", "--field", BuiltRelease.Deb, "Version"));
    }

    [Theory]
    [InlineData("tar -xOf dr-linux-x64.tar.gz --wildcards")]
    [InlineData("dpkg-deb --fsys-tarfile dr-linux-x64.deb | tar -xO --wildcards")]
    [InlineData("unzip -p dr-service.*.nupkg")]
    [InlineData("unzip -p dr-restore.*.nupkg")]
    public async Task Every_package_has_the_node_program_for_both_CPUs_and_its_notice(string extract)
    {
        await BuiltRelease.BuildAsync(Cancellation);
        using var folder = TestFolder.Create("package");

        await RunAsync("sh", "-c", $"{extract} '*/Dr.Modules.dll' >{folder.File("modules")}");

        var assembly = await File.ReadAllBytesAsync(folder.File("modules"), Cancellation);
        foreach (var cpu in (string[])["x86_64", "aarch64"])
        {
            var program = await File.ReadAllBytesAsync($"{Lab.Root}/artifacts/node/dr-node-{cpu}", Cancellation);
            Assert.True(assembly.AsSpan().IndexOf(program) >= 0, $"the package lacks dr-node for {cpu}");
        }

        var notice = await RunAsync("sh", "-c", $"{extract} '*dr-node/NOTICE.txt'");
        Assert.Contains("GNU C Library", notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lintian_finds_no_error_and_no_warning_in_the_Debian_package()
    {
        await BuiltRelease.BuildAsync(Cancellation);
        await RunAsync(Path.Combine(Lab.Root, "eng", "packages.sh"), "lintian");

        Assert.Equal("", await RunAsync("lintian", "--allow-root", "--fail-on", "error,warning", BuiltRelease.Deb));
    }

    [Fact]
    public async Task A_point_of_etcd_is_proven_on_a_machine_that_has_only_the_package()
    {
        await BuiltRelease.BuildAsync(Cancellation);
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1 }, Cancellation);
        await etcd.Gateway.PutAsync("/key", "value", Cancellation);
        await using var stage = Stage.Create(etcd.Endpoints);
        await RunAsync("dpkg-deb", "--extract", BuiltRelease.Deb, stage.File("root"));
        stage.Environment["PATH"] = "/usr/bin:/bin";
        Task<ProgramResult> ServiceAsync(params string[] arguments) =>
            (stage.Service(arguments) with { Program = stage.File("root/usr/lib/dr/dr-service") }).RunAsync(
                Cancellation
            );

        (await ServiceAsync("backup")).AssertExitCode(0);
        var proof = (await ServiceAsync("prove")).AssertExitCode(0);

        Assert.Contains("on etcd 3.5.16", proof.Output, StringComparison.Ordinal);
        var programs = (await ServiceAsync("tools", "--json")).AssertExitCode(0).Json["programs"]!.AsArray();
        Assert.Equal(stage.File("root/usr/lib/dr/etcd/etcdutl"), $"{programs[1]!["path"]}");
    }

    private static async Task<string> RunAsync(string program, params string[] arguments) =>
        (await StockTools.RunAsync(program, arguments, folder: BuiltRelease.Folder, cancellationToken: Cancellation))
            .Succeeded()
            .Output.Trim();
}
