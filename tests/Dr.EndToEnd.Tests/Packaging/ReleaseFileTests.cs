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
        await BuiltRelease.BuildAsync(Cancellation);

        var version = (await RunAsync(Path.Combine(BuiltRelease.Folder, "dr", "dr-restore"), "--version")).Split('+')[
            0
        ];

        Assert.Equal(
            [
                "dr-linux-x64.deb: OK",
                "dr-linux-x64.tar.gz: OK",
                $"dr-restore.{version}.nupkg: OK",
                $"dr-service.{version}.nupkg: OK",
            ],
            (await RunAsync("sha256sum", "--check", "SHA256SUMS")).Split('\n').Order(StringComparer.Ordinal)
        );
        Assert.Equal(version.Replace('-', '~'), await RunAsync("dpkg-deb", "--field", BuiltRelease.Deb, "Version"));
    }

    [Fact]
    public async Task Lintian_finds_no_error_and_no_warning_in_the_Debian_package()
    {
        await BuiltRelease.BuildAsync(Cancellation);
        await RunAsync(Path.Combine(Lab.Root, "eng", "packages.sh"), "lintian");

        Assert.Equal("", await RunAsync("lintian", "--allow-root", "--fail-on", "error,warning", BuiltRelease.Deb));
    }

    private static async Task<string> RunAsync(string program, params string[] arguments) =>
        (await StockTools.RunAsync(program, arguments, folder: BuiltRelease.Folder, cancellationToken: Cancellation))
            .Succeeded()
            .Output.Trim();
}
