using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.FileSystem;

public sealed class ScratchStreamTests : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("scratch");

    [Theory]
    [InlineData(100)]
    [InlineData(5000)]
    public void Written_data_is_read_back_whether_or_not_it_fits_in_memory(int size)
    {
        using var scratch = new ScratchStream(_folder.File("own"), mostInMemory: 1000);
        var bytes = Enumerable.Range(0, size).Select(number => (byte)number).ToArray();
        foreach (var part in bytes.Chunk(77))
        {
            scratch.Write(part);
        }

        var read = new byte[size];
        scratch.Position = 0;
        scratch.ReadExactly(read);
        Assert.Equal(bytes, read);
        Assert.Equal(size, scratch.Length);
        Assert.Equal(size > 1000, Directory.Exists(_folder.File("own")));

        scratch.SetLength(0);
        scratch.Position = 0;
        scratch.Write([7]);
        scratch.Position = 0;
        Assert.Equal((1, 7), ((int)scratch.Length, scratch.ReadByte()));
    }

    [Fact]
    public void The_file_is_unlinked_while_in_use_so_a_killed_run_leaves_nothing()
    {
        using var scratch = new ScratchStream(_folder.File("own"), mostInMemory: 10);

        scratch.Write(new byte[1000]);

        Assert.Empty(Directory.GetFileSystemEntries(_folder.File("own")));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            File.GetUnixFileMode(_folder.File("own"))
        );
    }

    [Fact]
    public void An_unwritable_folder_fails_with_a_hint_on_how_to_configure_another()
    {
        File.WriteAllText(_folder.File("own"), "no folder");
        using var scratch = new ScratchStream(_folder.File("own"), mostInMemory: 10);

        var refused = Assert.Throws<DrException>(() => scratch.Write(new byte[1000]));

        Assert.Contains("`state` in dr.yaml", refused.Hint, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();
}
