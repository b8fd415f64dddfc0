using Dr.Findings;
using Dr.Manifests;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>list, show, verify and fetch on points of a real store of files.</summary>
public sealed class PointCommandTests : IDisposable
{
    private const string Snapshot = "etcd/snapshot.db";
    private readonly ProgramFixture _fixture = new("restore-points");
    private readonly byte[] _content = new byte[300_000];

    public PointCommandTests() => new Random(7).NextBytes(_content);

    private BytesSource Source => new("etcd", (Snapshot, _content), ("etcd/v2-keys.json", [7]));

    [Fact]
    public async Task List_shows_the_newest_point_first_and_the_state_of_each()
    {
        var old = await _fixture.Points.PointAsync(Source);
        _fixture.Points.Clock.Advance(TimeSpan.FromHours(3));
        var warning = new Finding(Severity.Warning, "etcd.member-down", "etcd-5", "does not answer");
        var young = await _fixture.Points.PointAsync(Source.Finding(warning));
        _fixture.Points.Clock.Advance(TimeSpan.FromMinutes(5));

        var text = await RunAsync("list");
        var json = (await RunAsync("list", "--json")).Json;

        Assert.Equal(0, text.ExitCode);
        var lines = text.Out.TrimEnd().Split('\n');
        Assert.Matches($"^{young.Id} +5 min +stored .* etcd +degraded at capture$", lines[1]);
        Assert.Matches($"^{old.Id} +3 h +stored .* etcd$", lines[2]);
        Assert.Equal($"{young.Id}", json["points"]![0]!["id"]!.GetValue<string>());
        Assert.True(json["points"]![0]!["degraded"]!.GetValue<bool>());
        Assert.Equal(2, json["points"]!.AsArray().Count);
    }

    [Fact]
    public async Task List_and_show_mark_partial_and_held_points()
    {
        var point = await _fixture.Points.PointAsync(Source, new FailingSource("mysql"));
        await _fixture.Points.Holds().HoldAsync(point.Id, "ticket-4711", "ada", CancellationToken.None);

        var listed = (await RunAsync("list", "--json")).Json["points"]![0]!;

        Assert.True((bool)listed["held"]!);
        Assert.Equal("mysql", (string)Assert.Single(listed["gaps"]!.AsArray())!);
        Assert.Matches("etcd +partial: no mysql; held", (await RunAsync("list")).Out);
        Assert.Matches(
            "(?s)partial: no mysql.*ticket-4711.*cannot reach mysql",
            (await RunAsync("show", "latest")).Out
        );
    }

    [Fact]
    public async Task Verify_reports_a_damaged_proof()
    {
        await _fixture.Points.PointAsync(Source);
        File.WriteAllText(
            Directory.GetFiles(_fixture.PathOf("store"), "*-stored.json", SearchOption.AllDirectories).Single(),
            "{"
        );

        var run = await RunAsync("verify", "latest");

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("point.proof-damaged", run.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Control_characters_are_printed_escaped(bool isTerminal)
    {
        await _fixture.Points.PointAsync(
            Source.Finding(new Finding(Severity.Warning, "etcd.member-down", "etcd\e]0;title\a", "is down"))
        );
        _fixture.IsTerminal = isTerminal;

        var shown = await RunAsync("show", "latest");
        _fixture.Reconfigure("state: state", "\"key\\e]0;title\\a\": 1");
        var refused = await RunAsync("list");

        Assert.Contains(@"etcd\x1b]0;title\x07", shown.Out, StringComparison.Ordinal);
        Assert.Contains(@"key\x1b]0;title\x07", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_shows_keys_only_for_a_point_that_contains_keys()
    {
        await _fixture.Points.PointAsync(Source, new BytesSource("keys", ("keys/pki.tar", [1])));
        _fixture.Points.Clock.Advance(TimeSpan.FromHours(1));
        await _fixture.Points.PointAsync(Source, new BytesSource("keys"));

        var lines = (await RunAsync("list")).Out.TrimEnd().Split('\n');

        Assert.EndsWith(" etcd", lines[1].TrimEnd(), StringComparison.Ordinal);
        Assert.EndsWith(" etcd, keys", lines[2].TrimEnd(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_narrow_terminal_does_not_truncate_ids()
    {
        var warning = new Finding(Severity.Warning, "etcd.member-down", "etcd-5", "does not answer");
        var point = await _fixture.Points.PointAsync(Source.Finding(warning));
        _fixture.Points.Clock.Advance(TimeSpan.FromMinutes(59));
        (_fixture.IsTerminal, _fixture.Width) = (true, 80);

        var run = await RunAsync("list");

        Assert.Contains($"{point.Id}", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task List_shows_the_age_of_a_point_even_after_one_dated_in_the_future()
    {
        var now = _fixture.Points.Clock.GetUtcNow();
        _fixture.Points.Clock.AdjustTime(now.AddYears(1));
        _fixture.Points.Recent = [await _fixture.Points.PointAsync(Source)];
        _fixture.Points.Clock.AdjustTime(now);
        var point = await _fixture.Points.PointAsync(Source);
        _fixture.Points.Clock.Advance(TimeSpan.FromMinutes(5));

        Assert.Matches($"(?m)^{point.Id} +5 min ", (await RunAsync("list")).Out);
    }

    [Fact]
    public async Task Listing_an_empty_store_succeeds()
    {
        var run = await RunAsync("list");

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("has no recovery points", run.Out, StringComparison.Ordinal);
        Assert.Contains($"under {_fixture.Points.Layout.PointsPrefix}", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_prints_objects_positions_proofs_and_omissions()
    {
        var point = await _fixture.Points.PointAsync(Source);

        var run = await RunAsync("show", $"{point.Id}");
        var json = (await RunAsync("show", "latest", "--json")).Json;

        foreach (var word in new[] { $"{point.Id}", Snapshot, "contents.json", "revision", "42", "stored", "nothing" })
        {
            Assert.Contains(word, run.Out, StringComparison.Ordinal);
        }

        Assert.Equal($"{point.Id}", json["manifest"]!["id"]!.GetValue<string>());
        Assert.Single(json["proofs"]!.AsArray());
    }

    [Fact]
    public async Task Verify_writes_nothing_unless_asked_to_record()
    {
        await _fixture.Points.PointAsync(Source);
        var before = Files();

        var stored = await RunAsync("verify", "latest");
        var opened = await RunAsync("verify", "latest", "--depth", "opened");
        Assert.Equal((0, 0), (stored.ExitCode, opened.ExitCode));
        Assert.Equal(before, Files());

        _fixture.Points.Clock.Advance(TimeSpan.FromSeconds(1));
        var recorded = await RunAsync("verify", "latest", "--depth", "opened", "--record", "--json");

        Assert.Equal(0, recorded.ExitCode);
        Assert.Equal($"{_fixture.Points.Identity.Recipient}", (string?)recorded.Json["proof"]!["openedBy"]);
        Assert.Equal(before.Count + 2, Files().Count);
        Assert.Contains("verified", (await RunAsync("list")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_bandwidth_limit_of_the_service_does_not_apply_to_restores()
    {
        await _fixture.Points.PointAsync(Source);
        _fixture.Reconfigure("  prefix: dr", "  prefix: dr\n  bandwidth: 1MiB");

        // the clock is frozen here, so any wait would last forever
        var run = await RunAsync("fetch", "latest", "--to", "out").WaitAsync(Waiting.WaitTimeout);

        Assert.Equal(0, run.ExitCode);
    }

    [Theory]
    [InlineData("stored")]
    [InlineData("opened")]
    public async Task One_flipped_bit_is_damage_and_a_recorded_one_makes_the_point_suspect(string depth)
    {
        var point = await _fixture.Points.PointAsync(Source);
        Flip(ObjectFile(point));
        _fixture.Points.Clock.Advance(TimeSpan.FromSeconds(1));

        var run = await RunAsync("verify", "latest", "--depth", depth, "--record", "--json");

        Assert.Equal(4, run.ExitCode);
        Assert.False(run.Json["passed"]!.GetValue<bool>());
        Assert.Contains("suspect", (await RunAsync("list")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fetch_writes_the_captured_bytes_for_their_owner_only()
    {
        await _fixture.Points.PointAsync(Source);

        var run = await RunAsync("fetch", "latest", "--to", "out", "--json");

        Assert.Equal(0, run.ExitCode);
        var file = _fixture.PathOf($"out/{Snapshot}");
        Assert.Equal(_content, await File.ReadAllBytesAsync(file));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        Assert.Equal(file, run.Json["files"]![0]!["path"]!.GetValue<string>());
        Assert.Equal(2, Directory.GetFiles(_fixture.PathOf("out"), "*", SearchOption.AllDirectories).Length);
    }

    [Fact]
    public async Task Fetch_never_overwrites()
    {
        await _fixture.Points.PointAsync(Source);
        Directory.CreateDirectory(_fixture.PathOf("out/etcd"));
        _fixture.Write($"out/{Snapshot}", "precious");

        var run = await RunAsync("fetch", "latest", "--to", "out");

        Assert.Equal(2, run.ExitCode);
        Assert.Equal("precious", await File.ReadAllTextAsync(_fixture.PathOf($"out/{Snapshot}")));
    }

    [Fact]
    public async Task Fetch_leaves_no_file_of_a_damaged_artifact()
    {
        var point = await _fixture.Points.PointAsync(Source);
        Flip(ObjectFile(point));

        var run = await RunAsync("fetch", "latest", "--to", "out");

        Assert.Equal(4, run.ExitCode);
        Assert.Empty(Directory.GetFiles(_fixture.PathOf("out"), "*", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData(false, null, "\e", false)]
    [InlineData(true, null, "\e[1m", true)]
    [InlineData(true, "NO_COLOR", "\e[31m", false)]
    [InlineData(true, "TERM", "\e", false)]
    public async Task Colours_are_used_only_on_terminals_that_allow_them(
        bool terminal,
        string? variable,
        string code,
        bool expected
    )
    {
        await _fixture.Points.PointAsync(Source);
        _fixture.IsTerminal = terminal;
        if (variable is not null)
        {
            _fixture.Variables[variable] = "dumb";
        }

        var run = await RunAsync("show", "latest");

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(expected, run.Out.Contains(code, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Progress_is_printed_as_lines_on_stderr_and_quiet_suppresses_it()
    {
        await _fixture.Points.PointAsync(Source);

        var reported = await RunAsync("verify", "latest");
        var quiet = await RunAsync("verify", "latest", "--quiet");

        Assert.Matches(@"(?m)^\d{4}-\d\d-\d\dT[\d:.]+Z begin verify/etcd/snapshot\.db ", reported.Error);
        Assert.Matches(@"(?m)^\d{4}-\d\d-\d\dT[\d:.]+Z end verify/etcd/snapshot\.db as recorded$", reported.Error);
        Assert.Empty(quiet.Error);
    }

    public void Dispose() => _fixture.Dispose();

    private static void Flip(string file)
    {
        var bytes = File.ReadAllBytes(file);
        bytes[bytes.Length / 2] ^= 1;
        File.WriteAllBytes(file, bytes);
    }

    private string ObjectFile(RecoveryPoint point) =>
        _fixture.PathOf($"store/{_fixture.Points.Layout.InPoint(point.Id, Snapshot + ".zst.age")}");

    private List<string> Files() =>
        [
            .. Directory
                .GetFiles(_fixture.PathOf("store"), "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal),
        ];

    private Task<ProgramRun> RunAsync(params string[] arguments) =>
        _fixture.RunAsync(RestoreProgram.RunAsync, arguments);
}
