using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>What a newcomer runs first.</summary>
[Collection(Lanes.Objects)]
public sealed class QuickstartTests
{
    private const string Page = "http://127.0.0.1:8420";
    private static readonly string s_script = Path.Combine(Lab.Root, "quickstart.sh");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task The_quickstart_backs_up_destroys_restores_compares_and_proves()
    {
        var run = await StockTools.RunAsync(s_script, [], cancellationToken: Cancellation);

        run.Succeeded();
        Assert.Contains("── done in ", run.Error, StringComparison.Ordinal);
        // there is no terminal, so it has already exited
        Assert.DoesNotContain(Page, run.Error, StringComparison.Ordinal);
    }

    [Fact, Slow]
    public async Task On_a_terminal_the_web_page_stays_available_until_the_user_presses_Enter()
    {
        const string Offer =
            "source eng/lib.sh; source eng/quickstart/service.sh; await_page() { :; }; offer_page; say \"read: $REPLY\"";
        using var typed = new MemoryStream("enough\n"u8.ToArray());

        // script gives it a terminal
        string[] arguments = ["--quiet", "--return", "--command", $"bash -c '{Offer}'", "/dev/null"];
        var run = await StockTools.RunAsync(
            "script",
            arguments,
            typed,
            folder: Lab.Root,
            cancellationToken: Cancellation
        );

        var shown = run.Succeeded().Output;
        Assert.Contains(Page, shown, StringComparison.Ordinal);
        Assert.Contains("read: enough", shown, StringComparison.Ordinal);
    }

    [Fact]
    public async Task If_it_cannot_build_the_quickstart_fails_before_it_downloads_anything()
    {
        using var folder = TestFolder.Create("quickstart");

        var run = await RunWithoutAsync("dotnet", folder, programs: "", cache: folder.File("cache"));

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("this machine has no .NET SDK 10.", run.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(folder.File("cache")), "it has begun to download");
    }

    [Fact]
    public async Task The_logs_named_in_a_failure_are_kept_until_cleanup()
    {
        using var folder = TestFolder.Create("quickstart");
        var programs = folder.SubFolder("programs");
        File.CreateSymbolicLink(Path.Combine(programs, "dr-service"), ProgramCall.Service);
        var log = Path.Combine(Lab.Root, ".quickstart", "source", "etcd-1", "log");

        var run = await RunWithoutAsync("openssl", folder, programs, TestCache.Folder);

        Assert.Equal(1, run.ExitCode);
        Assert.True(File.Exists(log), run.Error);
        (await StockTools.RunAsync(s_script, ["--clean"], cancellationToken: Cancellation)).Succeeded();
        Assert.False(File.Exists(log));
    }

    /// <summary>Simulates a machine on which one program does not work.</summary>
    private static Task<ToolResult> RunWithoutAsync(string program, TestFolder folder, string programs, string cache)
    {
        File.CreateSymbolicLink(folder.File(program), "/bin/false");
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = $"{folder.Path}:{Environment.GetEnvironmentVariable("PATH")}",
            ["DR_PROGRAMS"] = programs,
            ["DR_CACHE"] = cache,
        };
        return StockTools.RunAsync(s_script, [], environment: environment, cancellationToken: Cancellation);
    }
}
