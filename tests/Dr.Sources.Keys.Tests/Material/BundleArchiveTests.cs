using Dr.Errors;
using Dr.Infrastructure.KeyMaterial;
using Dr.Sources.Keys.Capture;

namespace Dr.Sources.Keys.Tests.Material;

public sealed class BundleArchiveTests
{
    [Fact]
    public void Files_round_trip_with_their_mode_owner_and_links()
    {
        BundleFile[] files =
        [
            TestAuthority.Text("/etc/kubernetes/pki/a name with blanks and ü.key", "secret") with
            {
                Mode = UnixFileMode.UserRead,
                Owner = "etcd",
                Group = "etcd",
            },
            TestAuthority.Text("/etc/ssl", "") with
            {
                IsFolder = true,
                Owner = "1000",
            },
            TestAuthority.Text("/etc/ssl/current", "") with
            {
                LinksTo = "../kubernetes/pki/ca.crt",
            },
        ];

        var read = BundleArchive.Read(new MemoryStream(BundleArchive.Write(files)));

        Assert.Equal(files.Select(Reported), read.Select(Reported));
    }

    [Fact]
    public void The_same_files_give_the_same_bytes_in_any_order()
    {
        BundleFile[] files = [TestAuthority.Text("/b", "2"), TestAuthority.Text("/a", "1")];

        Assert.Equal(BundleArchive.Write(files), BundleArchive.Write([.. files.Reverse()]));
    }

    [Fact]
    public void A_link_to_a_file_that_was_not_captured_is_detected()
    {
        BundleFile[] files =
        [
            TestAuthority.Text("/etc/pki/ca.crt", "x"),
            TestAuthority.Text("/etc/pki/in.crt", "") with
            {
                LinksTo = "../pki/ca.crt",
            },
            TestAuthority.Text("/etc/pki/out.key", "") with
            {
                LinksTo = "/opt/secret/out.key",
            },
        ];

        Assert.Equal([("/etc/pki/out.key", "/opt/secret/out.key")], BundleLinks.Outside(files));
    }

    [Fact]
    public void No_path_in_a_tar_escapes_the_target_directory()
    {
        var tar = BundleArchive.Write([TestAuthority.Text("/etc/pki/../../../../root/.ssh/authorized_keys", "x")]);

        Assert.Equal("/root/.ssh/authorized_keys", Assert.Single(BundleArchive.Read(new MemoryStream(tar))).Path);
    }

    [Fact]
    public void An_invalid_tar_is_reported_as_damage() =>
        Assert.Throws<IntegrityException>(() =>
            BundleArchive.Read(new MemoryStream(Enumerable.Repeat((byte)7, 4096).ToArray()))
        );

    private static string Reported(BundleFile file) =>
        $"{file.Path} {file.Mode} {file.Owner}:{file.Group} {file.LinksTo} {file.IsFolder} {TestAuthority.TextOf(file)}";
}
