using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Service.Proving;
using Dr.Testing.CommandLine;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests;

public sealed class SandboxCleanupTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("proving-sweep");

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_sandbox_that_cannot_be_removed_does_not_end_the_service()
    {
        var configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        var sandbox = PointProof.FolderOf(configuration, configuration.Clusters[0]);
        // deeper than the maximum path length, so listing the files fails even for root
        var folders = string.Join('/', Enumerable.Repeat(new string('x', 200), 12));
        var (upper, lower) = (Path.Combine(sandbox, folders), _fixture.PathOf("lower"));
        Directory.CreateDirectory(upper);
        Directory.CreateDirectory(Path.Combine(lower, folders));
        Directory.Move(lower, Path.Combine(upper, "lower"));
        // why: each read of the clock finds that the timeout has expired
        using var sweep = Sweep(configuration, new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromHours(1) });

        await sweep.StartAsync(CancellationToken.None);
        var swept = sweep.ExecuteTask!;
        await Task.WhenAny(swept);

        // why: removing the test's folder would fail as well
        Directory.Move(Path.Combine(upper, "lower"), lower);
        Assert.Null(swept.Exception);
    }

    [Theory]
    [InlineData("state/proof", "rereadEvery: 3d")]
    [InlineData("fast", "directory: fast")]
    public async Task Only_leftovers_of_a_killed_proof_are_removed_even_if_its_cluster_is_no_longer_configured(
        string folder,
        string proof
    )
    {
        _fixture.Reconfigure("    recipients:", $"    proof: {{ {proof} }}\n    recipients:");
        var configuration = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);
        var (left, living) = (_fixture.PathOf($"{folder}/former.sandbox"), _fixture.PathOf($"{folder}/living.sandbox"));
        var foreign = _fixture.PathOf($"{folder}/foreign.sandbox");
        Directory.CreateDirectory(Path.Combine(left, "node-1"));
        await File.WriteAllTextAsync($"{left}.lock", "");
        Directory.CreateDirectory(living);
        Directory.CreateDirectory(foreign);
        using var alone = new FileStream($"{living}.lock", FileMode.Create, FileAccess.ReadWrite, FileShare.None);
        using var sweep = Sweep(configuration, TimeProvider.System);

        await sweep.StartAsync(CancellationToken.None);
        await sweep.ExecuteTask!;

        Assert.Equal(
            [foreign, living],
            Directory.GetDirectories(_fixture.PathOf(folder)).Order(StringComparer.Ordinal)
        );
    }

    private SandboxCleanup Sweep(DrConfiguration configuration, TimeProvider clock)
    {
        var environment = Unattended.At(_fixture.Folder, clock);
        return new SandboxCleanup(configuration, environment, NullLogger<SandboxCleanup>.Instance);
    }
}
