using Dr.Infrastructure.Hosts;
using Xunit;

namespace Dr.Testing.Conformance;

/// <summary>The contract of <see cref="IHost"/>, including the file operations and measurements built on it.</summary>
public abstract class HostConformance
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>A host, and an absolute path of a folder on it that only this test uses.</summary>
    protected abstract (IHost Host, string Folder) Target { get; }

    private HostFiles Files => new(Target.Host);

    [Fact]
    public async Task A_command_reads_its_input_and_returns_its_exit_code_and_both_outputs()
    {
        var command = HostCommand.Shell("""cat; echo "$1 $2" >&2; exit 3""", "a b", "$(c)") with { Input = "in" };

        var result = await Target.Host.RunAsync(command, Cancellation);

        Assert.Equal((3, "in", "a b $(c)\n"), (result.ExitCode, result.Output, result.Error));
        Assert.Equal("a b $(c)", result.LastLine);
    }

    [Fact]
    public async Task Output_beyond_the_limit_is_dropped_and_does_not_stall_the_command()
    {
        var command = HostCommand.Shell("head -c 1000000 /dev/zero; echo done >&2") with { OutputLimit = 10 };

        var result = await Target.Host.RunAsync(command, Cancellation);

        Assert.Equal((0, 10, "done\n"), (result.ExitCode, result.Output.Length, result.Error));
    }

    [Fact]
    public async Task A_command_that_times_out_is_killed_with_its_child_processes()
    {
        var mark = $"{Target.Folder}/mark";
        await Files.MakeFolderAsync(Target.Folder, Cancellation);
        var command = HostCommand.Shell("""(sleep 5; touch "$1") & wait""", mark) with
        {
            Timeout = TimeSpan.FromMilliseconds(100),
        };

        await Assert.ThrowsAsync<HostException>(() => Target.Host.RunAsync(command, Cancellation));

        await Target.Host.RunAsync(HostCommand.Shell("sleep 6"), Cancellation);
        Assert.False(await Files.HoldsAsync(mark, Cancellation));
    }

    [Fact]
    public async Task A_missing_command_fails_with_an_error_that_names_it()
    {
        var error = await Assert.ThrowsAsync<HostException>(() =>
            Target.Host.RunAsync(new HostCommand(["/no/such/program"]), Cancellation)
        );

        Assert.Contains("/no/such/program", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_put_file_is_complete_and_accessible_only_to_its_owner()
    {
        var path = $"{Target.Folder}/deep/file";
        await Target.Host.PutAsync(path, new MemoryStream("old"u8.ToArray()), Cancellation);
        await Target.Host.PutAsync(path, new MemoryStream("new"u8.ToArray()), Cancellation);

        Assert.Equal("new", await Files.FindAsync(path, Cancellation));
        Assert.Equal(["file"], await Files.ListAsync($"{Target.Folder}/deep", Cancellation));
        Assert.Equal(
            "600\n",
            (await Target.Host.RunAsync(HostCommand.Shell("""stat -c %a "$1" """, path), Cancellation)).Output
        );
    }

    [Fact]
    public async Task A_put_program_runs_once_it_is_executable()
    {
        var path = $"{Target.Folder}/program";
        await Target.Host.PutAsync(path, new MemoryStream("#!/bin/sh\necho ran\n"u8.ToArray()), Cancellation);

        await Files.MakeExecutableAsync([path], Cancellation);

        Assert.Equal(new HostResult(0, "ran\n", ""), await Target.Host.RunAsync(new HostCommand([path]), Cancellation));
        Assert.Equal(["program"], await Files.ListAsync(Target.Folder, Cancellation));
    }

    [Fact]
    public async Task A_put_that_fails_half_way_keeps_the_previous_file()
    {
        var path = $"{Target.Folder}/file";
        await Target.Host.PutAsync(path, new MemoryStream("old"u8.ToArray()), Cancellation);

        await Assert.ThrowsAnyAsync<Exception>(() => Target.Host.PutAsync(path, new BrokenStream(), Cancellation));

        Assert.Equal("old", await Files.FindAsync(path, Cancellation));
        Assert.Equal(["file"], await Files.ListAsync(Target.Folder, Cancellation));
    }

    [Fact]
    public async Task Exactly_one_concurrent_creation_of_a_file_succeeds()
    {
        var path = $"{Target.Folder}/claim";

        var created = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(number => Files.TryCreateAsync(path, $"{number}", Cancellation))
        );

        Assert.Equal(1, created.Count(did => did));
        Assert.Equal($"{Array.IndexOf(created, true)}", await Files.FindAsync(path, Cancellation));
        Assert.Equal(["claim"], await Files.ListAsync(Target.Folder, Cancellation));
    }

    [Fact]
    public async Task A_folder_can_be_renamed_only_to_an_unused_name()
    {
        await Target.Host.PutAsync($"{Target.Folder}/a/file", new MemoryStream([1]), Cancellation);
        await Target.Host.PutAsync($"{Target.Folder}/taken/file", new MemoryStream([2]), Cancellation);

        await Assert.ThrowsAsync<HostException>(() =>
            Files.RenameAsync($"{Target.Folder}/a", $"{Target.Folder}/taken", Cancellation)
        );
        await Files.RenameAsync($"{Target.Folder}/a", $"{Target.Folder}/b", Cancellation);

        Assert.Equal(["b", "taken"], await Files.ListAsync(Target.Folder, Cancellation));
        Assert.Equal(["file"], await Files.ListAsync($"{Target.Folder}/taken", Cancellation));
    }

    [Fact]
    public async Task A_missing_path_is_not_found_has_no_content_or_entries_and_is_removed_without_error()
    {
        var path = $"{Target.Folder}/nothing";

        await Files.RemoveAsync(path, Cancellation);

        Assert.Null(await Files.FindAsync(path, Cancellation));
        Assert.False(await Files.HoldsAsync(path, Cancellation));
        Assert.Empty(await Files.ListAsync(path, Cancellation));
    }

    [Fact]
    public async Task Only_a_non_empty_folder_a_link_to_one_or_a_file_has_content()
    {
        await Files.MakeFolderAsync($"{Target.Folder}/empty", Cancellation);
        Assert.False(await Files.HoldsAsync($"{Target.Folder}/empty", Cancellation));

        await Files.MakeFolderAsync($"{Target.Folder}/empty/inner", Cancellation);
        Assert.True(await Files.HoldsAsync($"{Target.Folder}/empty", Cancellation));

        var link = HostCommand.Shell("""ln -s "$1/empty" "$1/link"; : >"$1/file" """, Target.Folder);
        await Target.Host.RunAsync(link, Cancellation);
        Assert.True(await Files.HoldsAsync($"{Target.Folder}/link", Cancellation));
        Assert.True(await Files.HoldsAsync($"{Target.Folder}/file", Cancellation));
    }

    [Fact]
    public async Task The_measured_host_has_cores_memory_space_and_a_clock_near_ours()
    {
        var facts = await new HostProbe(Target.Host).InspectAsync($"{Target.Folder}/not/yet", Cancellation);

        Assert.True(facts is { Cores: > 0, MemoryBytes: > 1 << 20, FreeBytes: > 1 << 20 });
        var (offset, uncertainty) = await new ClockProbe(Target.Host, TimeProvider.System).CompareAsync(Cancellation);
        Assert.True(offset.Duration() < TimeSpan.FromSeconds(5));
        Assert.True(uncertainty < TimeSpan.FromSeconds(5));
        Assert.NotEmpty(facts.FileSystem);
    }

    [Fact]
    public async Task Syncs_are_measured_one_by_one_and_leave_nothing_behind()
    {
        var times = await Target.Host.MeasureSyncAsync(
            Target.Folder,
            new SyncMeasurement(7, TimeSpan.FromMinutes(1)),
            Cancellation
        );

        Assert.Equal(7, times.Count);
        Assert.All(times, time => Assert.True(time > TimeSpan.Zero));
        Assert.Empty(await Files.ListAsync(Target.Folder, Cancellation));
    }

    private sealed class BrokenStream : MemoryStream
    {
        private bool _read;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (_read)
            {
                throw new IOException("the source broke");
            }

            _read = true;
            return ValueTask.FromResult(1);
        }

        public override Task CopyToAsync(Stream destination, int bufferSize, CancellationToken cancellationToken) =>
            throw new IOException("the source broke");
    }
}
