using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Restore.Tests;

public sealed class PointNameCommandTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("restore-names");

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData("show")]
    [InlineData("verify")]
    public async Task A_command_takes_a_date_or_part_of_an_id_and_suggests_ids(string command)
    {
        var id = $"{(await _fixture.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1])))).Id}";
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(1));
        await _fixture.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [2])));

        foreach (
            var (text, code) in new[]
            {
                ("2026-11-22", 0),
                (id[..8], 0),
                (id[^6..], 0),
                ("202611", 2),
                ("2026-11-21", 2),
                ($"2025{id[4..]}", 10),
            }
        )
        {
            var run = await _fixture.RunAsync(RestoreProgram.RunAsync, command, text);
            Assert.Equal(code, run.ExitCode);
            Assert.Contains(id, code == 0 ? run.Out : run.Error, StringComparison.Ordinal);
        }
    }
}
