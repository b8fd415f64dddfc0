using System.Globalization;
using Dr.Node.Protocol;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>nfs-ganesha and the NFS client of Linux. The test mounts the volume where a kubelet would.</summary>
[Slow]
public sealed class NfsTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string Files = """
        mkdir -p sub/deep empty; head -c 3M /dev/urandom >random; echo a >'sub/with space'; echo b >sub/deep/b
        ln -s random link; ln sub/deep/b hard; chown -hR 7:8 .
        """;

    private VolumeFixture _lab = null!;
    private SshNode _node = null!;

    public async ValueTask InitializeAsync()
    {
        _lab = await VolumeFixture.StartAsync(servers);
        _node = await SshNode.WithNfsAsync();
        _node.Join(_lab);
        _lab.Configure("types: all");
    }

    [Fact]
    public async Task All_files_are_copied_and_none_is_read_again_through_the_mount_of_a_new_pod()
    {
        var export = await AddAsync("open", "chmod 700 . sub; chmod 600 random");
        var mount = await StartPodAsync("first", "open");

        var first = await _lab.BackUpAsync();

        Assert.InRange(await BytesReadAsync(mount), 3 << 20, 4 << 20);
        Assert.Equal(
            await _lab.DigestAsync(export),
            await _lab.DigestAsync(await StockRestic.RestoreAsync(_lab, first))
        );

        // The tmpfs takes the device number of the old mount, so that the new mount gets another one.
        await _node.ShellAsync($"umount {mount}; mkdir /tmp/other; mount -t tmpfs tmpfs /tmp/other");
        await _lab.DeleteAsync("pod/first");
        mount = await StartPodAsync("second", "open");
        await _lab.BackUpAsync();

        // Only the header of the one file whose size a database could have.
        Assert.Equal(FileSample.HeadSize, await BytesReadAsync(mount));

        await _node.ShellAsync($"echo c >{mount}/sub/deep/b");
        var third = await _lab.BackUpAsync();

        Assert.InRange(await BytesReadAsync(mount), 0, 4096);
        Assert.Equal(
            await _lab.DigestAsync(export),
            await _lab.DigestAsync(await StockRestic.RestoreAsync(_lab, third))
        );
        await _lab.RunAsync(0, "dr-restore drill latest");
    }

    [Fact]
    public async Task With_root_squash_a_point_is_complete_only_if_everyone_may_read_all_files()
    {
        var export = await AddAsync("squashed", "chmod -R a+rX .");
        await StartPodAsync("user", "squashed");
        var complete = await _lab.BackUpAsync();
        Assert.Equal(
            await _lab.DigestAsync(export),
            await _lab.DigestAsync(await StockRestic.RestoreAsync(_lab, complete))
        );

        // A directory with mode 744 can be listed, but its entries cannot be examined. One with 711 cannot be listed.
        foreach (var change in (string[])["600 random", "700 sub", "744 sub", "711 sub", "700 .", "744 .", "711 ."])
        {
            await _lab.ShellAsync($"cd {export}; chmod {change}");

            var run = await _lab.RunAsync(3, "dr-service backup production --json");

            Assert.Equal([$"volumes.not-captured {_lab.Space}/data"], VolumeFixture.Codes(run.Json));
            Assert.Equal("volumes", $"{Assert.Single(run.Json["gaps"]!.AsArray())}");
            Assert.True(
                $"{run.Json["findings"]![0]!["hint"]}".Contains("root_squash", StringComparison.Ordinal),
                $"chmod {change}: {run}"
            );
            await _lab.ShellAsync($"chmod -R a+rX {export}");
        }

        var point = await _lab.BackUpAsync();
        Assert.Equal(
            await _lab.DigestAsync(export),
            await _lab.DigestAsync(await StockRestic.RestoreAsync(_lab, point))
        );
    }

    [Fact]
    public async Task A_restore_into_a_mount_needs_no_root_squash()
    {
        // ganesha does not set the time of a symbolic link.
        const string SetTimes = "touch --no-dereference --date=@1 . link";
        var export = await AddAsync("open", $"chmod 750 .; chmod 600 random; {SetTimes}");
        var captured = await _lab.DigestAsync(export);
        var mount = await StartPodAsync("user", "open");
        await _lab.BackUpAsync();
        await _node.ShellAsync(
            $"cd {mount}; rm -r sub; echo new >random; chown 0:0 .; chmod 755 .; cd /; umount {mount}"
        );
        foreach (var name in (string[])["pod/user", "pvc/data", $"pv/{_lab.Space}-data"])
        {
            await _lab.DeleteAsync(name);
        }

        await _lab.AddAsync("data");
        var squashed = _node.PathOf("exports/squashed");
        await _lab.ShellAsync($"chmod 777 {squashed}; echo old >{squashed}/old");
        await MountAsync("squashed", _lab.PathOf("data"));

        await _lab.RestoreAsync(1, "data");

        Assert.Equal("old", await _lab.ShellAsync($"ls -A {squashed}"));

        await _node.ShellAsync($"umount {_lab.PathOf("data")}");
        await MountAsync("open", _lab.PathOf("data"));

        await _lab.RestoreAsync(0, "data");

        await _lab.ShellAsync($"cd {export}; {SetTimes}");
        Assert.Equal(captured, await _lab.DigestAsync(export));
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _lab.Dispose();
    }

    /// <returns>The exported directory.</returns>
    private async Task<string> AddAsync(string export, string script)
    {
        var folder = _node.PathOf($"exports/{export}");
        await _lab.AddAsync("data", source: $"nfs: {{server: 192.0.2.1, path: /{export}}}");
        await _lab.ShellAsync($"cd {folder}; {Files}; {script}");
        return folder;
    }

    /// <returns>The mount point.</returns>
    private async Task<string> StartPodAsync(string pod, string export)
    {
        await _lab.UseAsync("data", pod: pod);
        var uid = await _lab.KubectlAsync($"-n {_lab.Space} get pod {pod} -o jsonpath={{.metadata.uid}}");
        var point = $"/tmp/kubelet/pods/{uid}/volumes/kubernetes.io~nfs/{_lab.Space}-data";
        await MountAsync(export, point);
        return point;
    }

    // The tests change modes on the server, so the client must not cache attributes.
    private Task<string> MountAsync(string export, string point) =>
        _node.ShellAsync(
            $"mkdir -p {point}; busybox mount -i -t nfs4 -o vers=4.1,actimeo=0,addr=192.0.2.1,clientaddr=192.0.2.2 192.0.2.1:/{export} {point}"
        );

    /// <summary>What programs have read through a mount, by the kernel's count.</summary>
    private async Task<long> BytesReadAsync(string point) =>
        long.Parse(
            await _node.ShellAsync(
                $$"""awk '$1 == "device" { mount = $5 } mount == "{{point}}" && $1 == "bytes:" { print $2 }' /proc/self/mountstats"""
            ),
            CultureInfo.InvariantCulture
        );
}
