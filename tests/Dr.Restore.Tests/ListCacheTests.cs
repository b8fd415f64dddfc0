using System.Text;
using Dr.Manifests;
using Dr.Signing;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Restore.Tests;

/// <summary>The cache of <c>list</c>, over a real store of files.</summary>
public sealed class ListCacheTests : IAsyncLifetime
{
    private readonly ProgramFixture _fixture = new("restore-list-cache");
    private RecoveryPoint _oldest = null!;

    private string Cache => _fixture.PathOf("state/list-cache/production.cache");

    private string Manifest => _fixture.PathOf($"store/{_fixture.Points.Layout.Manifest(_oldest.Id)}");

    private string Snapshot => Path.Join(Path.GetDirectoryName(Manifest), "etcd/snapshot.db.zst.age");

    public async ValueTask InitializeAsync()
    {
        var etcd = ("etcd/snapshot.db", new byte[] { 1 });
        _oldest = await _fixture.Points.PointAsync(new BytesSource("etcd", etcd), new BytesSource("keys"));
        _fixture.Points.Clock.Advance(TimeSpan.FromHours(1));
        await _fixture.Points.PointAsync(new BytesSource("etcd", etcd), new FailingSource("mysql"));
        _fixture.Points.Clock.Advance(TimeSpan.FromHours(1));
        await _fixture.Points.PointAsync(new BytesSource("etcd", etcd));
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Only_list_uses_the_cache_and_only_for_a_week()
    {
        var (text, json) = (await RunAsync("list"), await ListAsync());

        Rot(Manifest);

        Assert.Equal(json, await ListAsync());
        Assert.Equal(text.Out, (await RunAsync("list")).Out);
        Assert.Equal(4, (await RunAsync("show", "20261122T02")).ExitCode);
        Assert.Equal(4, (await RunAsync("fetch", "20261122T02", "--to", "fetched")).ExitCode);
        _fixture.Points.Clock.Advance(TimeSpan.FromDays(7));
        Assert.Equal(4, (await ListAsync()).ExitCode);
    }

    [Fact]
    public async Task The_newest_point_is_always_read()
    {
        await ListAsync();

        Rot(Directory.GetFiles(_fixture.PathOf("store"), "manifest.json", SearchOption.AllDirectories).Max()!);

        Assert.Equal(4, (await ListAsync()).ExitCode);
    }

    [Theory]
    [InlineData("new proof")]
    [InlineData("new hold")]
    [InlineData("replaced manifest")]
    [InlineData("replaced proof")]
    [InlineData("removed manifest")]
    [InlineData("removed signature")]
    [InlineData("removed artifact")]
    [InlineData("removed point")]
    [InlineData("other trusted key")]
    public async Task A_change_shows_as_it_does_without_the_cache(string change)
    {
        if (change == "replaced proof")
        {
            await ChangeAsync("new proof");
        }

        var before = await ListAsync();

        await ChangeAsync(change);

        var (first, second) = (await ListAsync(), await ListAsync());
        File.Delete(Cache);
        var uncached = await ListAsync();
        Assert.NotEqual(before, uncached);
        Assert.Equal(uncached, first);
        Assert.Equal(uncached, second);
    }

    [Theory]
    [InlineData("edited")]
    [InlineData("truncated")]
    [InlineData("empty")]
    [InlineData("a folder")]
    [InlineData("unwritable")]
    public async Task An_unusable_cache_changes_nothing(string fault)
    {
        var before = await ListAsync();
        var content = await File.ReadAllTextAsync(Cache, Encoding.Latin1);
        Assert.Contains("\"stored\"", content, StringComparison.Ordinal);
        File.Delete(Cache);
        if (fault == "a folder")
        {
            Directory.CreateDirectory(Cache);
        }
        else if (fault == "unwritable")
        {
            Directory.Delete(_fixture.PathOf("state"), recursive: true);
            _fixture.Write("state", "not a folder");
        }
        else
        {
            var damaged = fault == "edited" ? content.Replace("\"stored\"", "\"proven\"") : content[..^20];
            await File.WriteAllTextAsync(Cache, fault == "empty" ? "" : damaged, Encoding.Latin1);
        }

        Assert.Equal(before, await ListAsync());
    }

    [Fact]
    public async Task The_cache_of_another_store_is_ignored()
    {
        await ListAsync();
        Rot(Manifest);

        Directory.Move(_fixture.PathOf("store"), _fixture.PathOf("copy"));
        _fixture.Reconfigure("directory: store", "directory: copy");

        Assert.Equal(4, (await ListAsync()).ExitCode);
    }

    [Fact]
    public async Task The_table_is_aligned_and_wraps_on_a_narrow_terminal()
    {
        var lines = (await RunAsync("list")).Out.TrimEnd().Split('\n');
        Assert.Matches("^POINT +AGE   STATE +SIZE   HOLDS   NOTES$", lines[0]);
        Assert.All(
            lines[1..],
            line =>
                Assert.Equal(
                    lines[0].IndexOf("HOLDS", StringComparison.Ordinal),
                    line.IndexOf("etcd", StringComparison.Ordinal)
                )
        );

        (_fixture.IsTerminal, _fixture.Width, _fixture.Variables["TERM"]) = (true, 70, "dumb");

        Assert.All((await RunAsync("list")).Out.Split('\n'), line => Assert.InRange(line.Length, 0, 70));
    }

    /// <summary>Changes a file's content, but neither its size nor its time.</summary>
    private static void Rot(string file)
    {
        var (time, bytes) = (File.GetLastWriteTimeUtc(file), File.ReadAllBytes(file));
        bytes[^1] ^= 1;
        File.WriteAllBytes(file, bytes);
        File.SetLastWriteTimeUtc(file, time);
    }

    private static void Replace(string file)
    {
        Rot(file);
        File.SetLastWriteTimeUtc(file, File.GetLastWriteTimeUtc(file).AddSeconds(1));
    }

    private async Task ChangeAsync(string change)
    {
        switch (change)
        {
            case "new proof":
                await RunAsync("verify", $"{_oldest.Id}", "--depth", "opened", "--record");
                break;
            case "new hold":
                await _fixture.Points.Holds().HoldAsync(_oldest.Id, "audit", "ada", CancellationToken.None);
                break;
            case "replaced manifest":
                Replace(Manifest);
                break;
            case "replaced proof":
                Replace(
                    Directory
                        .GetFiles(_fixture.PathOf($"store/dr/production/proofs/{_oldest.Id}"), "*-opened.json")
                        .Single()
                );
                break;
            case "removed manifest":
                File.Delete(Manifest);
                break;
            case "removed signature":
                File.Delete($"{Manifest}.sig");
                break;
            case "removed artifact":
                File.Delete(Snapshot);
                break;
            case "removed point":
                Directory.Delete(Path.GetDirectoryName(Manifest)!, recursive: true);
                break;
            default:
                using (var other = SigningKey.New(_fixture.Points.Random))
                {
                    _fixture.Write("signing.pub.pem", other.Public.ToPem());
                    _fixture.Reconfigure("  key: signing.key\n", "");
                }

                break;
        }
    }

    private async Task<(int ExitCode, string Out, string Error)> ListAsync()
    {
        var run = await RunAsync("list", "--json");
        return (run.ExitCode, run.Out, run.Error);
    }

    private Task<ProgramRun> RunAsync(params string[] arguments) =>
        _fixture.RunAsync(RestoreProgram.RunAsync, arguments);
}
