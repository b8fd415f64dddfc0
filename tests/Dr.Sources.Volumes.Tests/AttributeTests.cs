using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>The target gives each new file an extended attribute, as NFS 4 and SELinux do, and lets no attribute be changed.</summary>
[Slow]
public sealed class AttributeTests(SharedApiServer servers)
{
    // A default ACL for the user 99, in the kernel's format.
    private const string Mount = """
        rm -r data; mkdir data disk
        python3 -c "import os, struct; os.setxattr('disk', 'system.posix_acl_default', struct.pack('<I', 2) + b''.join(
          struct.pack('<HHI', tag, 7, 99) for tag in (1, 2, 4, 16, 32)))"
        bindfs --xattr-ro disk data
        """;

    [Theory]
    [InlineData("true", 0)]
    [InlineData("""python3 -c "import os; os.setxattr('data/random', 'user.kind', b'test')" """, 3)]
    public async Task The_files_are_restored_and_only_an_attribute_of_the_snapshot_that_is_refused_is_reported(
        string change,
        int exitCode
    )
    {
        using var lab = await VolumeFixture.StartAsync(servers);
        await lab.AddAsync("data");
        var captured = await lab.ShellAsync($"{change}; sha256sum data/random");
        await lab.BackUpAsync();
        await lab.ShellAsync(Mount);
        try
        {
            var run = await lab.RestoreAsync(exitCode, "data");

            Assert.Equal(captured, await lab.ShellAsync("sha256sum data/random"));
            Assert.Equal(exitCode == 3, run.Out.Contains("extended attribute user.kind", StringComparison.Ordinal));
        }
        finally
        {
            await lab.ShellAsync("umount data");
        }
    }
}
