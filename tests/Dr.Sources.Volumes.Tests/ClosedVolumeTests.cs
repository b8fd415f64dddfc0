using Dr.Infrastructure.Hosts;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Sources.Volumes.Recovery;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class ClosedVolumeTests : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("closed");
    private readonly LocalHost _host = new("node", TimeProvider.System);
    private readonly RunId _run = RunId.New(TimeProvider.System, new SystemRandomSource());

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private NodeVolume Volume =>
        new(
            _run,
            new(PlanningTests.Snapshot("data", "node"), "data", _folder.File("data"), "node", "node"),
            _folder.File("dr")
        );

    [Theory]
    [InlineData("true", "data")]
    [InlineData("mkdir -p data/sub", "data")]
    [InlineData("mkdir 'a b*'; ln -s 'a b*' data", "a b*")]
    public async Task An_empty_directory_cannot_be_used_or_created_until_it_has_its_files(
        string before,
        string directory
    )
    {
        await ShellAsync(before);

        Assert.Equal([GateState.Closed, GateState.Closed], [await CloseAsync(), await CloseAsync()]);
        await ShellAsync("! mkdir -p data/ && ! ls data/");

        await StageAndPlaceAsync(directory);
        Assert.Equal(GateState.Filled, await CloseAsync());
        Assert.Equal("restored\n", await ShellAsync("ls data/; find . -name '*closed*'"));
    }

    [Fact]
    public async Task Files_that_appear_after_the_start_are_neither_taken_for_survivors_nor_replaced()
    {
        await CloseAsync();
        await ShellAsync("rm data; mkdir data; touch data/new");

        Assert.Equal(GateState.Taken, await CloseAsync());
        await Assert.ThrowsAsync<HostException>(() => StageAndPlaceAsync("data"));
        Assert.Equal("new\n", await ShellAsync("ls data"));
    }

    [Fact]
    public async Task A_volume_that_a_later_run_has_restored_is_left_to_its_application()
    {
        await CloseAsync();
        await ShellAsync(
            "rm data; mkdir data dr/restored-volumes/later; touch -d tomorrow data/new dr/restored-volumes/later/data"
        );

        Assert.Equal(GateState.Filled, await CloseAsync());
    }

    [Fact]
    public async Task Files_that_were_put_in_place_count_only_while_their_directory_is_there()
    {
        await StageAndPlaceAsync("data");
        await Volume.RequirePlacedAsync(_host, Cancellation);
        await ShellAsync("mv data elsewhere");

        await Assert.ThrowsAsync<HostException>(() => Volume.RequirePlacedAsync(_host, Cancellation));
    }

    [Fact]
    public async Task Surviving_files_stay_available()
    {
        await ShellAsync("mkdir data; touch data/newer");

        Assert.Equal(GateState.Filled, await CloseAsync());
        Assert.Equal("newer\n", await ShellAsync("ls data"));
    }

    [Theory]
    [Slow]
    [InlineData("true")]
    [InlineData("mount -t tmpfs disk data")]
    public async Task An_empty_directory_that_a_container_uses_is_not_replaced(string before)
    {
        await ShellAsync(
            $"""
            mkdir data inside; {before}
            unshare --mount sh -c 'mount --bind data inside && echo $$ >pid && exec sleep 60' >/dev/null 2>&1 &
            until [ -s pid ]; do sleep 0.05; done
            """
        );
        try
        {
            Assert.Equal(GateState.Taken, await CloseAsync());
            await Assert.ThrowsAsync<HostException>(() => StageAndPlaceAsync("data"));

            await ShellAsync("nsenter --mount --target $(cat pid) umount $PWD/inside");
            Assert.NotEqual(GateState.Taken, await CloseAsync());
        }
        finally
        {
            await ShellAsync("kill $(cat pid); umount data; true");
        }
    }

    public void Dispose() => _folder.Dispose();

    private async Task<GateState> CloseAsync() =>
        (await Volume.CloseAsync(_host, keep: true, onlySurveys: false, Cancellation)).State;

    private async Task StageAndPlaceAsync(string directory)
    {
        await ShellAsync(
            $"stage='.dr-restore-{_run}-{directory}'; mkdir -p \"$stage/files/data\"; cd \"$stage\"; touch staged files/data/restored"
        );
        await Volume.PlaceAsync(_host, isStored: false, undone: null, Cancellation);
    }

    private Task<string> ShellAsync(string script) =>
        _host.RequireAsync(
            "run a script",
            HostCommand.Shell($"cd \"$1\" || exit; {script}", _folder.Path),
            Cancellation
        );
}
