using System.IO.MemoryMappedFiles;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Testing.Servers;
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

    [Theory]
    [InlineData("ln inbox/b archive/2; rm inbox/twin", true)]
    [InlineData("chown 7 ../outside/b", false)]
    [InlineData("echo 3 >../outside/b; ln inbox/b archive/2", false)]
    public async Task A_file_that_only_gains_or_loses_a_hard_link_is_unchanged(string change, bool isAccepted)
    {
        await TrackAsync(
            "mkdir inbox archive; echo 1 | tee inbox/{a,b,twin}; ln inbox/b ../outside; ln inbox/twin archive"
        );
        await _node.ShellAsync("cd volume; ln inbox/a archive/1");
        await ConvergeAsync();

        await _node.ShellAsync($"cd volume; {change}");

        Assert.Equal(isAccepted ? [] : ["inbox/b"], (await RunAsync(RoundKind.Confirm)).Changed);
        Assert.Equal("1", (await OnlyFileAsync()).Name);
        Assert.Equal(["inbox/a"], (await _session.RequestAsync(new ReadChanges(Name), Cancellation)).Linked.Keys);
    }

    [Fact]
    public async Task Without_enough_watches_only_the_confirmation_lists_the_other_directories()
    {
        await TrackFewAsync();

        await _node.ShellAsync("cd volume; echo 2 | tee */file");

        Assert.InRange((await RunAsync(RoundKind.Check)).Changed.Count, 1, 15);
        Assert.NotEmpty((await RunAsync(RoundKind.Confirm)).Changed);
        await ConvergeAsync();
        Assert.Empty((await RunAsync(RoundKind.Confirm)).Changed);
        Assert.Equal(60, (await ChangedFilesAsync()).Count);
    }

    [Fact]
    public async Task A_pause_lists_the_directories_without_a_watch_so_that_later_changes_do_not_count()
    {
        await TrackFewAsync();
        await _node.ShellAsync("cd volume; echo 2 | tee *[02468]/file");
        Assert.NotEmpty((await RunAsync(RoundKind.Confirm)).Changed);
        await _node.ShellAsync("cd volume; echo 2 | tee *1/file");

        await ConvergeAsync(isFrozen: true);
        await _node.ShellAsync("cd volume; echo 3 | tee */file");

        Assert.Empty((await RunAsync(RoundKind.Confirm)).Changed);
        Assert.Equal(36, (await ChangedFilesAsync()).Count);
    }

    [Fact]
    public async Task A_large_file_that_never_rests_is_not_read_again_until_a_pause()
    {
        const long Size = 300 << 20;
        await TrackAsync($"truncate -s {Size} file");
        var writer = _node.Spawn(
            """
            exec python3 -c 'import os, time
            file = os.open("volume/file", os.O_RDWR)
            for n in range(10**6): os.pwrite(file, b"%d" % n, 0); time.sleep(0.002)'
            """
        );
        await using (writer)
        {
            await Waiting.UntilAsync(
                "the node gives up",
                TimeSpan.FromMinutes(1),
                async _ => (await RunAsync(RoundKind.Converge)).CannotConverge,
                Cancellation
            );
        }

        var read = await _node.ShellAsync(
            $"awk '/rchar/ {{print $2}}' /proc/$(pgrep -nf '^{_node.PathOf("node")}/')/io"
        );
        Assert.InRange(long.Parse(read, provider: null), Size, 6 * Size);
        await ConvergeAsync(isFrozen: true);
        await _node.ShellAsync($"cmp volume/file node/.dr-copy-*/{(await OnlyFileAsync()).Copy}");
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

    // A user namespace has a limit of its own, so that other processes keep their watches.
    private Task TrackFewAsync()
    {
        const string Limit = "echo 40 >/proc/sys/user/max_inotify_watches && exec \"$@\"";
        _node.Program = _node.Program with
        {
            Command = ["unshare", "--map-root-user", "sh", "-c", Limit, "sh", .. _node.Program.Command],
        };
        return TrackAsync("mkdir {1..60}; echo 1 | tee {1..60}/file");
    }

    private Task ConvergeAsync(bool isFrozen = false) =>
        Waiting.UntilAsync(
            "a round finds no change",
            TimeSpan.FromSeconds(10),
            async _ => (await RunAsync(RoundKind.Converge, isFrozen)).Changed.Count == 0,
            Cancellation
        );

    private async Task<VolumeRound> RunAsync(RoundKind kind, bool isFrozen = false)
    {
        var request = new RunRound(kind, [Name]) { IsFrozen = isFrozen };
        var round = Assert.Single((await _session.RequestAsync(request, Cancellation)).Volumes);
        Assert.Null(round.Failure);
        return round;
    }

    private async Task<ChangedFile> OnlyFileAsync() => Assert.Single(await ChangedFilesAsync());

    private async Task<List<ChangedFile>> ChangedFilesAsync() =>
        [
            .. (await _session.RequestAsync(new ReadChanges(Name), Cancellation)).Directories.SelectMany(directory =>
                directory.Files
            ),
        ];
}
