using System.IO.MemoryMappedFiles;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using static Dr.Node.Tests.NodeFixture;

namespace Dr.Node.Tests;

/// <summary>Which changes between two rounds spoil the state that was set aside.</summary>
public sealed class RoundTests : IAsyncLifetime
{
    private const string Name = "data";

    private NodeFixture _node = null!;
    private NodeSession _session = null!;

    public async ValueTask InitializeAsync() => _node = await StartAsync();

    [Theory]
    [InlineData("cat dir/file; touch ignored/x .skipped", false)]
    [InlineData("echo 2 >dir/file", true)]
    [InlineData("touch lock; rm lock", true)]
    [InlineData("mv dir other; mv other dir", true)]
    [InlineData("chmod 700 .", true)]
    public async Task A_check_notices_a_change_even_if_it_was_undone(string change, bool isChange)
    {
        await TrackAsync("mkdir dir ignored; echo 1 >dir/file");
        await _node.ShellAsync("touch volume/new");
        await ConvergeAsync();

        await _node.ShellAsync($"cd volume; {change}");

        Assert.Equal(isChange, (await RunAsync(RoundKind.Check)).Changed.Count > 0);
    }

    [Theory]
    [InlineData("echo 2 >>volume/dir/file; mv volume/dir volume/moved", true)]
    [InlineData("echo 2 >>volume/dir/file", true)]
    [InlineData("echo 2 >>outside/link", false)]
    public async Task A_confirmation_accepts_only_changes_that_events_show_to_be_later(string change, bool isAccepted)
    {
        await TrackAsync("mkdir dir; echo 1 >dir/file; ln dir/file ../outside/link");

        await _node.ShellAsync(change);

        Assert.Equal(isAccepted ? [] : ["dir/file"], (await RunAsync(RoundKind.Confirm)).Changed);
        await ConvergeAsync();
        Assert.Empty((await RunAsync(RoundKind.Confirm)).Changed);
        Assert.Equal(4, (await OnlyFileAsync()).Metadata.Size);
    }

    [Theory]
    [InlineData("true", true)]
    [InlineData("echo x 1<>volume/log", false)]
    public async Task A_growing_file_keeps_its_length_and_must_keep_its_start(string change, bool isAccepted)
    {
        await TrackAsync("truncate -s 1000000 log");
        for (var line = 0; line < 3; line++)
        {
            await _node.ShellAsync("echo >>volume/log");
            await ConvergeAsync();
        }

        await _node.ShellAsync($"{change}; echo later >>volume/log");

        Assert.True(await RunAsync(RoundKind.Check) is { Changed: [], HasGrown: true });
        Assert.Equal(isAccepted ? [] : ["log"], (await RunAsync(RoundKind.Confirm)).Changed);
        Assert.Equal(1_000_003, (await OnlyFileAsync()).Metadata.Size);
    }

    [Fact]
    public async Task Two_writes_within_one_tick_are_both_noticed_without_events()
    {
        await _node.ShellAsync(
            "truncate -s 8M disk; mkfs.ext4 -q -I 128 disk; mkdir full; mount -o loop disk full; bindfs full volume"
        );
        await TrackAsync("true");

        for (var value = 0; value < 10; value++)
        {
            await File.WriteAllTextAsync(_node.PathOf("volume/file"), $"{value}", Cancellation);

            Assert.Contains("file", (await RunAsync(RoundKind.Check)).Changed);
        }
    }

    [Fact]
    public async Task A_write_to_a_dirty_page_of_a_new_mapping_is_noticed()
    {
        await TrackAsync("echo 0 >file");
        using var mapping = MemoryMappedFile.CreateFromFile(_node.PathOf("volume/file"));
        using var view = mapping.CreateViewAccessor();
        view.Write(0, (byte)1);
        Assert.Equal(["file"], (await RunAsync(RoundKind.Confirm)).Changed);

        for (byte value = 2; value < 5; value++)
        {
            await _node.ShellAsync("sleep 0.05");
            await ConvergeAsync();
            view.Write(0, value);

            Assert.Equal(["file"], (await RunAsync(RoundKind.Check)).Changed);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _session.DisposeAsync();
        await _node.DisposeAsync();
    }

    private async Task TrackAsync(string setUp)
    {
        await _node.ShellAsync($"cd volume; {setUp}");
        _session = await _node.OpenAsync();
        await ListAsync(_session);
        await _session.RequestAsync(new SettleFiles([]), Cancellation);
        using var baseline = new MemoryStream();
        await _session.RequestAsync(new SendBaseline(), baseline, Cancellation);
        await _session.RequestAsync(new ReserveSpace(null, _node.PathOf("node"), 0), Cancellation);
        await _session.RequestAsync(
            new TrackVolume(Name, new(_node.PathOf("volume"), false), [".skipped"], IsQuiet: false),
            Cancellation
        );
        await _session.RequestAsync(new AddBaseline(Name, baseline.ToArray()), Cancellation);
        await _session.RequestAsync(new IgnorePaths(Name, ["ignored/"]), Cancellation);
        Assert.False((await RunAsync(RoundKind.Converge)).WasChanged);
    }

    private async Task ConvergeAsync() => Assert.Empty((await RunAsync(RoundKind.Converge)).Changed);

    private async Task<VolumeRound> RunAsync(RoundKind kind)
    {
        var round = Assert.Single((await _session.RequestAsync(new RunRound(kind, [Name]), Cancellation)).Volumes);
        Assert.Null(round.Failure);
        return round;
    }

    private async Task<ChangedFile> OnlyFileAsync() =>
        Assert.Single(
            (await _session.RequestAsync(new ReadChanges(Name), Cancellation)).Directories.SelectMany(directory =>
                directory.Files
            )
        );
}
