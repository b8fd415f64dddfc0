using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.S3;
using Dr.Testing.CommandLine;

namespace Dr.Service.Tests;

/// <summary>Whether the status knows a store to be on another machine.</summary>
public sealed class StoreLocationTests
{
    private static readonly string[] s_mounts =
    [
        "22 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw",
        "30 22 8:17 / /mnt/disk rw - xfs /dev/sdb1 rw",
        @"31 22 0:50 / /mnt/my\040share rw shared:7 - nfs4 nas:/points rw",
        @"32 31 8:33 / /mnt/my\040share/local rw - ext4 /dev/sdc1 rw",
    ];

    [Theory]
    [InlineData("/mnt/points", false)]
    [InlineData("/mnt/disk/points", false)]
    [InlineData("/mnt/my share", true)]
    [InlineData("/mnt/my share/points/", true)]
    [InlineData("/mnt/my shared", false)]
    [InlineData("/mnt/my share/local/points", false)]
    public void A_directory_is_elsewhere_only_on_a_network_file_system(string directory, bool expected) =>
        Assert.Equal(expected, NetworkMounts.Contain(directory, s_mounts));

    [Fact]
    public void A_link_is_followed()
    {
        using var programs = new ProgramFixture("store-location");
        File.CreateSymbolicLink(programs.PathOf("link"), "/mnt/my share");

        Assert.True(NetworkMounts.Contain(programs.PathOf("link/points"), s_mounts));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("https://s3.example", true)]
    [InlineData("http://localhost:9000", false)]
    [InlineData("http://127.0.0.1:9000", false)]
    public void A_bucket_is_elsewhere_unless_its_server_has_a_loopback_address(string? server, bool expected)
    {
        var bucket = new S3StoreOptions { Bucket = "points", Endpoint = server is null ? null : new(server) };

        Assert.Equal(expected, bucket.IsOnAnotherMachine());
    }
}
