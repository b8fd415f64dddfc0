using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Compatibility;

namespace Dr.EndToEnd.Tests;

/// <summary>The captures between points and the log of PostgreSQL that a release wrote (<c>tests/released/README.md</c>).</summary>
public sealed class ReleasedLogTests : IAsyncDisposable
{
    private const string Point = "20270104T013944Z-8bf053";
    private const string Capture = "2027-01-04T01:40:03.802Z";

    private readonly ReleasedStage _released = new(Release.Fifth);

    public ValueTask DisposeAsync() => _released.DisposeAsync();

    [Theory]
    [InlineData("list")]
    [InlineData("show", "latest")]
    [InlineData("history", "namespace/bank", "--since", "2027-01-04T01:38:50Z")]
    public Task Every_value_that_the_release_printed_is_still_printed(params string[] command) =>
        _released.AssertStillPrintedAsync(command);

    [Fact]
    public async Task The_points_are_verified_and_a_capture_between_them_has_its_own_files()
    {
        await _released.RestoreAsync("verify", "latest", "--depth", "opened");
        await _released.AssertSameFetchAsync();

        var ofPoint = await _released.RestoreAsync("get", Point, "volumes:bank/files/state");
        var ofCapture = await _released.RestoreAsync("get", "latest", "volumes:bank/files/state", "--at", Capture);

        Assert.Equal(("point\n", "capture\n"), (ofPoint.Output, ofCapture.Output));
    }

    /// <summary>The last moment is in the second chain, after the first rollback.</summary>
    [Theory, Slow]
    [InlineData("2027-01-04T01:40:09Z", "capture\nlog\npoint\n")]
    [InlineData("2027-01-04T01:40:20Z", "upgrade\n")]
    [InlineData("2027-01-04T01:42:00Z", "capture\nlater\npoint\n")]
    public async Task The_log_is_replayed_to_a_moment_that_no_backup_has(string moment, string rows)
    {
        string[] query = ["--", "-Atc", "SELECT name FROM event ORDER BY name"];

        var result = await _released.RestoreAsync(["sql", "latest", "bank", "--at", moment, .. query]);

        Assert.Equal(rows, result.Output);
    }
}
