using System.IO.Pipelines;
using Dr.Infrastructure.Hosts;
using Dr.Testing;
using Dr.Testing.Conformance;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

[Collection(LabCollection.Name)]
public sealed class SshHostTests(LabFixture lab) : HostConformance
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private readonly string _folder = $"/var/tmp/host-{Guid.CreateVersion7():n}";

    protected override (IHost Host, string Folder) Target => (lab.Lab.Host("node1"), _folder);

    [Fact]
    public async Task Commands_and_puts_run_as_root_through_sudo_if_the_inventory_enables_it()
    {
        var host = lab.Lab.Host("node1", access => access with { User = "engineer", Sudo = true });

        await host.PutAsync($"{_folder}/file", new MemoryStream("whole"u8.ToArray()), Cancellation);
        var inspection = HostCommand.Shell("""id -un; stat -c '%U %a' "$1"; cat "$1" """, $"{_folder}/file");
        var result = await host.RunAsync(inspection, Cancellation);

        Assert.Equal("root\nroot 600\nwhole", result.Output);
    }

    [Fact]
    public async Task A_command_run_as_root_is_also_killed_on_the_host_when_it_times_out()
    {
        var host = lab.Lab.Host("node1", access => access with { User = "engineer", Sudo = true });
        var command = HostCommand.Shell("exec sleep 4242") with { Timeout = TimeSpan.FromSeconds(1) };

        var late = await Assert.ThrowsAsync<HostException>(() => host.RunAsync(command, Cancellation));

        Assert.Contains("within 1 s", late.Message, StringComparison.Ordinal);
        var left = await Target.Host.RunAsync(HostCommand.Shell("pgrep -f '[s]leep 4242'"), Cancellation);
        Assert.Equal("", left.Output);
    }

    /// <summary>As on RHEL and SUSE, where bash reads all of <c>.bashrc</c> for commands too.</summary>
    [Theory]
    [InlineData("echo Welcome")]
    [InlineData("exec 2>/dev/null")]
    public async Task What_a_login_shell_prints_or_redirects_does_not_affect_the_command_output(string login)
    {
        const string Read = "/home/engineer/.bashrc";
        var greet = $"mv {Read} {Read}.old; echo '{login}; export GREETED=yes' >{Read}";
        await Target.Host.RunAsync(HostCommand.Shell(greet), Cancellation);
        var host = lab.Lab.Host("node1", access => access with { User = "engineer" });

        var output = await host.RunAsync(HostCommand.Shell("""echo "$GREETED" """), Cancellation);

        await Target.Host.RunAsync(HostCommand.Shell($"mv {Read}.old {Read}"), Cancellation);
        Assert.Equal("yes\n", output.Output);
    }

    [Fact]
    public async Task A_command_or_put_whose_connection_dies_before_its_start_runs_once_with_all_its_input()
    {
        const string Read = "/home/engineer/.bashrc";
        // The login shell is a child of the sshd that serves the shared connection. It would then start the command, unseen by Dr.
        const string Cut = "! rm cut 2>/dev/null || { kill -KILL $PPID; exec >/dev/null 2>&1; }";
        await Target.Host.RunAsync(HostCommand.Shell($"mv {Read} {Read}.old; echo '{Cut}' >{Read}"), Cancellation);
        var host = lab.Lab.Host("node1", access => access with { User = "engineer" });
        var arm = HostCommand.Shell("touch cut");

        await host.RunAsync(arm, Cancellation);
        await host.RunAsync(HostCommand.Shell("echo started >>runs; cat >>runs") with { Input = "a\n" }, Cancellation);
        await host.RunAsync(arm, Cancellation);
        await host.PutAsync("/home/engineer/put", new MemoryStream("whole"u8.ToArray()), Cancellation);

        var found = await host.RunAsync(HostCommand.Shell("[ ! -e cut ] && cat runs put; rm runs put"), Cancellation);
        await Target.Host.RunAsync(HostCommand.Shell($"mv {Read}.old {Read}"), Cancellation);
        Assert.Equal("started\na\nwhole", found.Output);
    }

    [Fact]
    public async Task A_command_whose_connection_dies_after_its_start_is_not_repeated()
    {
        var host = lab.Lab.Host("node1", access => access with { User = "engineer" });
        var cut = HostCommand.Shell("echo started >>once; kill -KILL $(ps -o ppid= -p $PPID); sleep 1");

        var broken = await Assert.ThrowsAsync<HostException>(() => host.RunAsync(cut, Cancellation));

        Assert.True(broken.IsUnreachable);
        Assert.Equal("started\n", (await host.RunAsync(HostCommand.Shell("cat once; rm once"), Cancellation)).Output);
    }

    [Theory]
    [InlineData("log_input", true)]
    [InlineData("log_output", true)]
    [InlineData("use_pty, logfile=/var/tmp/sudo.log", false)]
    public async Task No_secret_passes_through_a_sudo_that_records_it(string defaults, bool isRefused)
    {
        const string Sudoers = "/etc/sudoers.d/recording";
        var configure = $"echo 'Defaults {defaults}, iolog_dir={_folder}, !compress_io' >{Sudoers}";
        await Target.Host.RunAsync(HostCommand.Shell(configure), Cancellation);
        var host = lab.Lab.Host("node1", access => access with { User = "engineer", Sudo = true });

        var error = await Record.ExceptionAsync(() =>
            host.RunAsync(new HostCommand(["cat"]) { Input = "s3cret" }, Cancellation)
        );

        var found = await Target.Host.RunAsync(
            HostCommand.Shell($"rm {Sudoers}; grep -rls s3cret {_folder}"),
            Cancellation
        );
        Assert.Equal("", found.Output);
        Assert.Equal(isRefused, error is not null);
        Assert.Equal(
            isRefused,
            error is HostException refusal && refusal.Hint!.Contains("!log_input", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_sudo_that_requires_a_password_fails_with_a_hint()
    {
        var host = lab.Lab.Host("node1", access => access with { User = "guest", Sudo = true });

        var refused = await Assert.ThrowsAsync<HostException>(() =>
            host.RunAsync(HostCommand.Shell("true"), Cancellation)
        );

        Assert.Contains("a password is required", refused.Message, StringComparison.Ordinal);
        Assert.Contains("sudo", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_whose_key_differs_from_the_pinned_key_is_refused()
    {
        var other = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl";
        var host = lab.Lab.Host("node1", access => access with { HostKey = other });

        var refused = await Assert.ThrowsAsync<HostException>(() =>
            host.RunAsync(HostCommand.Shell("true"), Cancellation)
        );

        Assert.Contains("hostKey", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_host_is_accepted_with_a_pinned_key_and_refused_without_one()
    {
        var key = lab.Lab.HostKey("node2");
        var pinned = lab.Lab.Host("node2", access => access with { Address = Lab.Unseen, HostKey = key });
        var unknown = lab.Lab.Host("node2", access => access with { Address = Lab.Unseen });

        Assert.True((await pinned.RunAsync(HostCommand.Shell("true"), Cancellation)).Succeeded);
        await Assert.ThrowsAsync<HostException>(() => unknown.RunAsync(HostCommand.Shell("true"), Cancellation));
    }

    [Fact]
    public async Task An_unknown_user_is_refused_with_a_hint()
    {
        var host = lab.Lab.Host("node1", access => access with { User = "nobody-here" });

        var refused = await Assert.ThrowsAsync<HostException>(() =>
            host.RunAsync(HostCommand.Shell("true"), Cancellation)
        );

        Assert.Contains("Permission denied", refused.Message, StringComparison.Ordinal);
        Assert.NotEmpty(refused.Hint);
    }

    [Fact, Slow]
    public async Task A_file_transfer_survives_a_link_outage_of_twenty_seconds()
    {
        // why: TCP doubles its retry delay. With this round trip it retries after 18 seconds and then after 37, close to the worst case
        await lab.Lab.DoAsync(["slow", "node5", "delay 90ms"], Cancellation);
        // why: a pinned key forces a separate connection, which has never measured a faster link
        var host = lab.Lab.Host("node5", access => access with { HostKey = lab.Lab.HostKey("node5") });
        await host.RunAsync(HostCommand.Shell("true"), Cancellation);
        var (path, half) = ($"{_folder}/file", new byte[1 << 20]);
        var content = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        var putting = host.PutAsync(path, content.Reader.AsStream(), Cancellation);
        await content.Writer.WriteAsync(half, Cancellation);
        await Waiting.UntilAsync(
            "a part of the file is there",
            Waiting.WaitTimeout,
            async token => (await host.RunAsync(HostCommand.Shell("""[ -s "$1.part" ]""", path), token)).Succeeded,
            Cancellation
        );

        // why: if the link itself went down, the local kernel would notice and retry more often
        await lab.Lab.DoAsync(["block", "node5", "22"], Cancellation);
        await content.Writer.WriteAsync(half, Cancellation);
        await content.Writer.CompleteAsync();
        await Task.Delay(TimeSpan.FromSeconds(20), Cancellation);
        // why: the lab script runs other steps first, which take seconds on a busy machine
        string[] open = [$"--net=/proc/{lab.Lab.FirstProcess("node5")}/ns/net", "iptables", "-w", "-F", "INPUT"];
        (await StockTools.RunAsync("nsenter", open, cancellationToken: Cancellation)).Succeeded();
        await lab.Lab.DoAsync("heal", "node5", Cancellation);

        // why: a put verifies that the received data matches the sent data
        await putting;
    }

    [Fact, Slow]
    public async Task A_power_cut_during_a_command_fails_with_a_clear_error()
    {
        var host = lab.Lab.Host("node4");
        var command = HostCommand.Shell("echo begun; sleep 1000") with { Timeout = TimeSpan.FromMinutes(2) };
        var running = host.RunAsync(command, Cancellation);
        await Waiting.UntilAsync(
            "the command runs",
            Waiting.WaitTimeout,
            async token => (await host.RunAsync(HostCommand.Shell("pgrep -f '[s]leep 1000'"), token)).Succeeded,
            Cancellation
        );

        await lab.Lab.DoAsync("power-off", "node4", Cancellation);

        var broken = await Assert.ThrowsAsync<HostException>(() => running);
        Assert.Contains("node4", broken.Message, StringComparison.Ordinal);
        await lab.Lab.DoAsync("power-on", "node4", Cancellation);
        Assert.True((await lab.Lab.Host("node4").RunAsync(HostCommand.Shell("true"), Cancellation)).Succeeded);
    }

    [Fact]
    public async Task A_put_with_a_checksum_mismatch_fails_and_leaves_nothing()
    {
        var path = $"{_folder}/file";
        var forget = HostCommand.Shell("""mkdir -p "$(dirname "$1")"; ln -s /dev/null "$1.part" """, path);
        await Target.Host.RunAsync(forget, Cancellation);

        var refused = await Assert.ThrowsAsync<HostException>(() =>
            Target.Host.PutAsync(path, new MemoryStream([1]), Cancellation)
        );

        Assert.Contains("checksum mismatch after the transfer", refused.Message, StringComparison.Ordinal);
        Assert.Empty(await new HostFiles(Target.Host).ListAsync(_folder, Cancellation));
    }

    [Fact]
    public async Task A_folder_that_contains_a_mount_cannot_be_swapped_as_a_whole()
    {
        var (host, log) = (Target.Host, $"{_folder}/data/member/wal");
        await new HostFiles(host).MakeFolderAsync(log, Cancellation);
        var before = await IsMountedAsync("data");

        var mounted = await host.RunAsync(HostCommand.Shell("""mount -t tmpfs tmpfs "$1" """, log), Cancellation);
        var (with, beside) = (await IsMountedAsync("data"), await IsMountedAsync("dat"));
        await host.RunAsync(HostCommand.Shell("""umount "$1" """, log), Cancellation);

        Assert.True(mounted.Succeeded, mounted.Error);
        Assert.Equal((false, true, false), (before, with, beside));

        Task<bool> IsMountedAsync(string name) => new HostFiles(host).IsMountedAsync($"{_folder}/{name}", Cancellation);
    }

    [Fact]
    public async Task A_file_of_many_megabytes_arrives_whole()
    {
        var bytes = new byte[20 << 20];
        Random.Shared.NextBytes(bytes);

        await Target.Host.PutAsync($"{_folder}/large", new MemoryStream(bytes), Cancellation);

        var sum = await Target.Host.RunAsync(
            HostCommand.Shell("""sha256sum <"$1" """, $"{_folder}/large"),
            Cancellation
        );
        Assert.StartsWith(
            Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(bytes)),
            sum.Output,
            StringComparison.Ordinal
        );
    }
}
