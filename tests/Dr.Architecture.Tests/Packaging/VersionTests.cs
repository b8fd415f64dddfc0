using System.Reflection;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Architecture.Tests.Packaging;

/// <summary>src/Program.props takes the version of the programs from git.</summary>
public sealed class VersionTests
{
    [Theory]
    [InlineData("Dr.Service", "dr-service")]
    [InlineData("Dr.Restore", "dr-restore")]
    public async Task A_program_prints_its_version_and_a_commit_of_this_repository(string project, string name)
    {
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        var program = Path.Combine(Solution.Root, "artifacts/bin", project, configuration, name);

        var printed = await RunAsync(Solution.Root, program, "--version");

        Assert.Matches(@"^\d+\.\d+\.\d+(-[0-9a-z.]+)?\+[0-9a-f]{40}$", printed);
        Assert.Equal("commit", await GitAsync(Solution.Root, "cat-file", "-t", printed.Split('+')[1]));
    }

    [Fact]
    public void No_library_records_the_commit_so_a_commit_recompiles_none() =>
        Assert.All(
            Solution.Assemblies.Except([Solution.Service, Solution.Restore]),
            library =>
                Assert.Equal(
                    "1.0.0",
                    library.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion
                )
        );

    [Fact, Slow]
    public async Task Every_kind_of_checkout_builds_without_warnings_and_has_a_version()
    {
        using var folder = TestFolder.Create("version");
        var (origin, shallow) = (folder.SubFolder("origin"), folder.File("shallow"));
        WriteProgram(origin);
        await GitAsync(origin, "init");
        await GitAsync(origin, "add", ".");
        await CommitAsync(origin);
        var commit = await CommitAsync(origin);
        await GitAsync(origin, "clone", "--depth=1", $"file://{origin}", shallow);

        Assert.Equal($"0.2.0-alpha.0.1+{commit}", await BuildAsync(origin));
        Assert.Equal($"0.2.0-alpha.0+{commit}", await BuildAsync(shallow));
        await GitAsync(origin, "tag", "v1.2.3");
        Assert.Equal($"1.2.3+{commit}", await BuildAsync(origin));
        commit = await CommitAsync(origin);
        Assert.Equal($"1.2.4-alpha.0.1+{commit}", await BuildAsync(origin));
        // A source archive that is unpacked inside another repository.
        WriteProgram(Path.Combine(origin, "archive"));
        Assert.Equal("0.2.0-alpha.0", await BuildAsync(Path.Combine(origin, "archive")));
    }

    /// <summary>A program with the build settings of the real ones, and without their compile time.</summary>
    private static void WriteProgram(string root)
    {
        var project = Directory.CreateDirectory(Path.Combine(root, "src/Sample")).FullName;
        foreach (var file in new[] { "Directory.Build.props", "Directory.Packages.props", "src/Program.props" })
        {
            File.Copy(Path.Combine(Solution.Root, file), Path.Combine(root, file));
        }

        File.WriteAllText(
            Path.Combine(project, "Sample.csproj"),
            """<Project Sdk="Microsoft.NET.Sdk"><Import Project="../Program.props" /></Project>"""
        );
        File.WriteAllText(
            Path.Combine(project, "Program.cs"),
            "Console.Write(System.Diagnostics.FileVersionInfo.GetVersionInfo(typeof(Program).Assembly.Location).ProductVersion);"
        );
    }

    private static async Task<string> BuildAsync(string root)
    {
        await RunAsync(
            root,
            "dotnet",
            "build",
            "src/Sample",
            "-warnaserror",
            "-p:RunAnalyzers=false",
            "--disable-build-servers"
        );
        return await RunAsync(root, "dotnet", "artifacts/bin/Sample/debug/Sample.dll");
    }

    private static async Task<string> CommitAsync(string root)
    {
        await GitAsync(
            root,
            "-c",
            "user.name=test",
            "-c",
            "user.email=test@localhost",
            "commit",
            "--allow-empty",
            "-m",
            "test"
        );
        return await GitAsync(root, "rev-parse", "HEAD");
    }

    private static Task<string> GitAsync(string root, params string[] arguments) => RunAsync(root, "git", arguments);

    private static async Task<string> RunAsync(string folder, string program, params string[] arguments) =>
        (await StockTools.RunAsync(program, arguments, folder: folder)).Succeeded().Output.Trim();
}
