using System.Text;
using Dr.Application.InputFiles;
using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.InputFiles;

/// <summary>Files as stock tools, editors and shells leave them give the same bytes as the clean file, or an error with the cause.</summary>
public sealed class InputFileTests : IDisposable
{
    private const string Zip = "/usr/bin/python3 -m zipfile -c";
    private readonly TestFolder _folder = TestFolder.Create("input");

    // why so long: it spans several blocks of the readers
    private readonly string _clean =
        "-- a dump\n"
        + string.Concat(Enumerable.Range(0, 40_000).Select(row => $"INSERT INTO t VALUES ({row}, 'Zürich 東京');\n"));

    public InputFileTests() => File.WriteAllText(_folder.File("clean"), _clean);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Scratch => _folder.File("unpacked");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("gzip <clean")]
    [InlineData("zstd <clean")]
    [InlineData("bzip2 <clean")]
    [InlineData("xz -1 <clean")]
    [InlineData("head -n 9 clean | gzip; tail -n +10 clean | gzip")]
    [InlineData("head -n 9 clean | zstd; tail -n +10 clean | zstd")]
    [InlineData("head -n 9 clean | bzip2; tail -n +10 clean | bzip2")]
    [InlineData("head -n 9 clean | xz; tail -n +10 clean | xz -1 --block-size=100000")]
    [InlineData($"{Zip} a.zip clean; cat a.zip")]
    [InlineData(@"printf '\357\273\277'; cat clean")]
    [InlineData(@"sed 's/$/\r/' clean")]
    [InlineData(@"printf '\376\377'; iconv -f UTF-8 -t UTF-16BE clean")]
    [InlineData(@"sed 's/$/\r/' clean | iconv -f UTF-8 -t UTF-16 | gzip")]
    [InlineData(
        "echo 'mysqldump: [Warning] Using a password on the command line interface can be insecure.'; cat clean"
    )]
    [InlineData(@"echo '/usr/bin/mysqldump: Deprecated program name. It will be removed'; sed 's/$/\r/' clean")]
    [InlineData("printf 'Enter password: '; cat clean")]
    public async Task A_converted_file_has_the_bytes_of_the_clean_one_and_no_copy_stays(string command)
    {
        var file = await MakeAsync(command);
        using (var input = new InputFile(() => Scratch))
        {
            var dump = Assert.IsType<RestoreSource.FromDump>(await input.OpenAsync(file, Cancellation));

            Assert.Equal(
                _clean,
                Encoding.UTF8.GetString(await File.ReadAllBytesAsync(dump.Path, Cancellation)).TrimStart('\n')
            );
            Assert.Equal(file, dump.Origin.File);
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(dump.Path));
        }

        Assert.Empty(Directory.GetFileSystemEntries(Scratch));
    }

    [Fact]
    public async Task A_clean_file_is_read_in_place_with_the_CRLF_of_its_routines()
    {
        var file = await MakeAsync(@"printf 'SET @a = 1;\nCREATE PROCEDURE p()\r\nDO 1;\n'");
        using var input = new InputFile(() => throw new InvalidOperationException("no copy is needed"));

        Assert.Equal(file, Assert.IsType<RestoreSource.FromDump>(await input.OpenAsync(file, Cancellation)).Path);
    }

    [Theory]
    [InlineData("gzip <clean")]
    [InlineData("zstd <clean")]
    [InlineData("bzip2 <clean")]
    [InlineData("xz -1 <clean")]
    [InlineData($"{Zip} a.zip clean; cat a.zip")]
    public async Task A_truncated_or_damaged_archive_is_damage(string command)
    {
        var file = await MakeAsync(command);
        var whole = await File.ReadAllBytesAsync(file, Cancellation);
        byte[][] damaged =
        [
            whole[..(whole.Length / 2)],
            whole[..^3],
            .. Enumerable.Range(1, 6).Select(seventh => Flipped(whole, whole.Length / 7 * seventh)),
        ];

        foreach (var bytes in damaged)
        {
            await File.WriteAllBytesAsync(file, bytes, Cancellation);
            using var input = new InputFile(() => Scratch);
            await Assert.ThrowsAsync<IntegrityException>(() => input.OpenAsync(file, Cancellation));
        }
    }

    [Fact]
    public async Task An_xz_file_whose_checksum_differs_is_damage()
    {
        // why random: xz stores it uncompressed, so only the checksum shows the change
        var file = await MakeAsync("head -c 100000 /dev/urandom | xz -1");
        await File.WriteAllBytesAsync(
            file,
            Flipped(await File.ReadAllBytesAsync(file, Cancellation), 50_000),
            Cancellation
        );
        using var input = new InputFile(() => Scratch);

        await Assert.ThrowsAsync<IntegrityException>(() => input.OpenAsync(file, Cancellation));
    }

    [Theory]
    [InlineData(":", "empty")]
    [InlineData("gzip </dev/null", "empty")]
    [InlineData("head -c 9000 /dev/zero", "unknown format")]
    [InlineData("echo 'cluster: production'", "SQL statement")]
    [InlineData(@"printf 'SQLite format 3\0'", "SQLite")]
    [InlineData(@"printf -- '--\n-- PostgreSQL database dump\nSET a = 1;'", "PostgreSQL")]
    [InlineData("echo 'mysqldump: Got error: 1045: Access denied'", "1045")]
    [InlineData("echo age-encryption.org/v1", "age")]
    [InlineData("tar -cz clean", "tar archive")]
    [InlineData($"cp clean other; {Zip} a.zip clean other; cat a.zip", "2 files")]
    public async Task Anything_else_is_a_usage_error_with_its_cause(string command, string cause)
    {
        var file = await MakeAsync(command);
        using var input = new InputFile(() => Scratch);

        var error = await Assert.ThrowsAsync<DrException>(() => input.OpenAsync(file, Cancellation));

        Assert.Equal(ErrorCode.Usage, error.Code);
        Assert.Contains(cause, error.Message.Split(file)[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_copy_of_a_killed_command_is_removed_and_that_of_a_running_one_is_not()
    {
        var file = await MakeAsync("gzip <clean");
        var abandoned = Directory.CreateDirectory(Path.Combine(Scratch, "abandoned")).FullName;
        await File.WriteAllTextAsync(Path.Combine(abandoned, ".lock"), "", Cancellation);
        using InputFile first = new(() => Scratch),
            second = new(() => Scratch);

        var running = Assert.IsType<RestoreSource.FromDump>(await first.OpenAsync(file, Cancellation));
        await second.OpenAsync(file, Cancellation);

        Assert.Equal((true, false), (File.Exists(running.Path), Directory.Exists(abandoned)));
    }

    private static byte[] Flipped(byte[] bytes, int at) =>
        [.. bytes[..at], (byte)(bytes[at] ^ 0x10), .. bytes[(at + 1)..]];

    private async Task<string> MakeAsync(string command)
    {
        string[] arguments = ["-ec", $"{{ {command}; }} >input"];
        (
            await StockTools.RunAsync("bash", arguments, folder: _folder.Path, cancellationToken: Cancellation)
        ).Succeeded();
        return _folder.File("input");
    }
}
