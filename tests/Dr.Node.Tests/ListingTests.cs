using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using static Dr.Node.Tests.NodeFixture;

namespace Dr.Node.Tests;

public sealed class ListingTests : IAsyncLifetime
{
    private NodeFixture _node = null!;

    public async ValueTask InitializeAsync() => _node = await StartAsync();

    [Fact]
    public async Task Files_are_sampled_by_their_name_or_their_first_bytes_whatever_their_path()
    {
        await _node.ShellAsync(
            """
            cd volume; mkdir -p 'a b/ü' .skipped-1 sub/.skipped-2; echo 17 >'a b/ü/marker'; echo other >plain; touch empty
            echo MAGIC | tee $'line\nbreak' $'bad\377' .skipped-1/one sub/.skipped-2/two
            """
        );
        await using var session = await _node.OpenAsync();

        var (listing, samples) = await ListAsync(session);

        Assert.Equal(["a b/ü/marker", "bad\uFFFD", "line\nbreak"], samples.Select(sample => sample.Path));
        Assert.Equal("17\n"u8.ToArray(), samples[0].Head);
        Assert.Equal(5, listing.Files);
        Assert.Equal([".skipped-1", "sub/.skipped-2"], listing.Skipped);
        Assert.Null(listing.Changed);
    }

    [Theory]
    [InlineData("true", "")]
    [InlineData("echo MAGIC >>a/x", "a/x")]
    [InlineData("touch -r a/x ../time; echo CHANGE >a/x; touch -r ../time a/x", "a/x")]
    [InlineData("rm a/x", "a")]
    [InlineData("rm z", ".")]
    [InlineData("touch a/new", "a a/new")]
    [InlineData("mv a b", ". b b/x")]
    public async Task A_second_listing_names_exactly_what_changed(string change, string expected)
    {
        await _node.ShellAsync(
            "cd volume; mkdir a; echo BEFORE | tee a/x a-1 z; echo MAGIC >a.db; touch -d 2020-01-01 . a a/x"
        );
        await using var session = await _node.OpenAsync();
        var (first, _) = await ListAsync(session);
        await _node.UntilAsync("touch now; [ \"$(stat -c %z now)\" != \"$(stat -c %z volume/a/x)\" ]");

        await _node.ShellAsync($"cd volume; {change}");
        var (second, samples) = await ListAsync(session);

        Assert.Equal(expected, string.Join(' ', second.Changed!.Select(path => path == "" ? "." : path)));
        Assert.Equal(expected == "", first.Digest == second.Digest);
        Assert.Equal("a.db", Assert.Single(samples).Path);
    }

    [Fact]
    public async Task Links_pipes_and_devices_are_neither_followed_nor_opened()
    {
        await _node.ShellAsync(
            """
            echo MAGIC >outside/marker; cd volume; mkdir link pipe device
            ln -s ../outside directory; ln -s ../../outside/marker link/marker; mkfifo pipe/marker; mknod device/marker c 1 5
            """
        );
        await using var session = await _node.OpenAsync();

        var (listing, samples) = await ListAsync(session);

        Assert.Empty(samples);
        Assert.Equal(0, listing.Files);
        Assert.Empty((await session.RequestAsync(new FindFiles(["directory/marker"]), Cancellation)).Sizes);
    }

    [Fact]
    public async Task Entries_that_are_exchanged_during_the_listing_lead_to_nothing_outside_and_do_not_hang_it()
    {
        // RENAME_EXCHANGE swaps a directory with a link, a file with a link, and a file with a FIFO, many times between two calls.
        const string Exchange = """
            import ctypes, itertools
            for one, other in itertools.cycle([(b"d", b"d-link"), (b"a/marker", b"a/link"), (b"b/marker", b"b/pipe")]):
                ctypes.CDLL(None).renameat2(-100, one, -100, other, 2)
            """;
        await _node.ShellAsync(
            """
            echo MAGIC-OUTSIDE >outside/marker; cd volume; mkdir a b d; echo inside | tee {a,b,d}/marker
            ln -s ../outside d-link; ln -s ../../outside/marker a/link; mkfifo b/pipe
            """
        );
        await using var exchanging = _node.Spawn($"cd volume; exec python3 -c '{Exchange}'");
        await using var session = await _node.OpenAsync();

        // A directory that was replaced between its status and its opening makes a listing incomplete, and a file leaves an empty sample.
        var directoryRaces = 0;
        var fileRaces = 0;
        for (var round = 0; round < 200_000 && Math.Min(directoryRaces, fileRaces) < 10; round++)
        {
            var (listing, samples) = await ListAsync(session);
            Assert.DoesNotContain(samples, sample => sample.Head.AsSpan().StartsWith("MAGIC"u8));
            directoryRaces += listing.Digest is null ? 1 : 0;
            fileRaces += samples.Count(sample => sample.Head is []);
        }

        Assert.True(directoryRaces > 0 && fileRaces > 0, "no exchange has hit a listing");
    }

    [Fact]
    public async Task A_tree_that_is_too_deep_to_read_counts_as_changed()
    {
        await _node.ShellAsync(
            "cd volume; name=$(printf 'd%.0s' {1..200}); for n in {1..30}; do mkdir $name; cd $name; done"
        );
        await using var session = await _node.OpenAsync();
        await ListAsync(session);

        var (listing, _) = await ListAsync(session);

        Assert.Null(listing.Digest);
        Assert.Single(listing.Changed!);
    }

    [Fact]
    public async Task A_volume_that_was_unmounted_is_noticed_and_is_not_opened_again()
    {
        await _node.ShellAsync("mount --bind outside volume");
        await using var session = await _node.OpenAsync(isMount: true);

        await _node.ShellAsync("umount -l volume");

        Assert.Equal(
            FailureKind.NotMounted,
            await FailureOfAsync(session.RequestAsync(new CloseVolume(), Cancellation))
        );
        var again = session.RequestAsync(new OpenVolume(_node.PathOf("volume"), IsMount: true), Cancellation);
        Assert.Equal(FailureKind.NotMounted, await FailureOfAsync(again));
    }

    [Theory]
    [InlineData("true", "mv volume old; mkdir volume", true)]
    [InlineData("true", "mount --bind outside volume", true)]
    [InlineData("mount --bind outside volume", "umount -l volume", true)]
    [InlineData("mkdir volume/disk; mount --bind outside volume/disk", "umount -l volume/disk", false)]
    public async Task A_directory_of_the_node_that_loses_its_place_or_a_disk_is_noticed(
        string setUp,
        string change,
        bool isOther
    )
    {
        await _node.ShellAsync(setUp);
        await using var session = _node.Program.Start(new SessionOptions());
        var request = new OpenVolume(_node.PathOf("volume"), IsMount: false);
        var opened = await session.RequestAsync(request, Cancellation);

        await _node.ShellAsync(change);

        Assert.Equal(
            FailureKind.NotMounted,
            await FailureOfAsync(session.RequestAsync(new CloseVolume(), Cancellation))
        );
        var again = await Record.ExceptionAsync(() =>
            session.RequestAsync(request with { Identity = opened.Identity }, Cancellation)
        );
        Assert.Equal(isOther, again is NodeException { Kind: FailureKind.NotMounted });
    }

    [Fact]
    public async Task A_link_to_the_root_directory_is_not_a_volume()
    {
        await _node.ShellAsync("ln -s / root");

        var request = _node.Program.RequestAsync(new OpenVolume(_node.PathOf("root"), IsMount: false), Cancellation);

        Assert.Equal(FailureKind.NotFound, await FailureOfAsync(request));
    }

    [Fact]
    public async Task A_mount_that_hangs_delays_no_other_path_and_its_session_still_cleans_up()
    {
        await using var server = _node.Spawn(
            "echo $$ >pid; exec bindfs -f -o attr_timeout=0,entry_timeout=0 outside volume"
        );
        await _node.UntilAsync("mountpoint -q volume");
        await _node.ShellAsync("kill -STOP $(cat pid)");
        string[] paths = [_node.PathOf("volume/sub"), _node.PathOf("outside")];

        var resolved = await _node.Program.RequestAsync(new ResolvePaths(paths, TimeSpan.FromSeconds(3)), Cancellation);
        await using (var session = _node.Program.Start(new SessionOptions { ReplyTimeout = TimeSpan.FromSeconds(5) }))
        {
            await session.RequestAsync(new CreateWorkDirectory(_node.PathOf("node/work.")), Cancellation);
            var opening = session.RequestAsync(new OpenVolume(paths[0], IsMount: false), Cancellation);
            Assert.Equal(FailureKind.NoReply, await FailureOfAsync(opening));
        }

        Assert.Equal([paths[1]], resolved.Paths.Keys);
        await _node.ShellAsync("! ls -d node/work.*");
        await _node.ShellAsync("kill -CONT $(cat pid); umount volume");
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();
}
