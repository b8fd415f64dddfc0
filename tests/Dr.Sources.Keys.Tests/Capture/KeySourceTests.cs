using Dr.Capture;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Keys.Capture;
using Dr.Testing.Servers;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Sources.Keys.Tests.Capture;

/// <summary>How a capture of key material handles faulty hosts and files.</summary>
public sealed class KeySourceTests : IDisposable
{
    // why: not every machine has the ACL tools. This ACL lets user 1000 read
    private const string GiveAccess = """
        import os, struct, sys
        rights = [(1, 6, -1), (2, 4, 1000), (4, 0, -1), (16, 4, -1), (32, 0, -1)]
        packed = b"".join(struct.pack("<HHi", *one) for one in rights)
        os.setxattr(sys.argv[1], "system.posix_acl_access", struct.pack("<I", 2) + packed)
        """;

    private readonly TestFolder _folder = TestFolder.Create("key-source");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("ssh: connect to host far port 22: Connection refused", 1)]
    [InlineData("Host key verification failed.", 0)]
    public async Task A_briefly_unreachable_host_is_retried_and_one_that_rejects_the_login_is_not(
        string expected,
        int bundles
    )
    {
        // replaces ssh: two logins fail, and then the command (the last argument) runs locally
        var ssh = $"""
            #!/bin/sh
            if mkdir "$0.1" 2>/dev/null || mkdir "$0.2" 2>/dev/null; then echo '{expected}' >&2; exit 255; fi
            for command; do :; done
            exec sh -c "$command"

            """;
        await File.WriteAllTextAsync(_folder.File("ssh"), ssh, Cancellation);
        File.SetUnixFileMode(_folder.File("ssh"), UnixFileMode.UserRead | UnixFileMode.UserExecute);

        await using var capture = await BeginAsync(new SshAccess("far"), "/etc/hosts");

        Assert.Equal(bundles, capture.Artifacts.Count);
    }

    [Fact]
    public async Task Files_with_an_ACL_are_reported_because_a_restore_does_not_preserve_it()
    {
        var (shared, own) = (_folder.File("shared.key"), _folder.File("own.key"));
        await File.WriteAllTextAsync(shared, "a key", Cancellation);
        await File.WriteAllTextAsync(own, "a key", Cancellation);
        string[] give = ["-c", GiveAccess, shared];
        (await StockTools.RunAsync(StockTools.Python, give, cancellationToken: Cancellation)).Succeeded();

        await using var capture = await BeginAsync(null, shared, own);

        var report = await capture.EndAsync(Cancellation);
        var finding = Assert.Single(report.Findings, finding => finding.Code == "keys.access-list");
        Assert.EndsWith($": {shared}", finding.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private Task<ICapture> BeginAsync(SshAccess? access, params string[] paths)
    {
        var options = new KeyCaptureOptions
        {
            Recipients = [],
            Hosts = [new KeyHost("far", access)],
            Bundles = [new KeyBundle("all", "far", paths)],
        };
        var source = new KeySource(options, null, new Progress<RunEvent>(), new QuickPauses(), _folder.File("ssh"));
        return source.BeginAsync(Cancellation);
    }

    /// <summary>Retry delays end at once. Timeouts have other durations and are not affected.</summary>
    private sealed class QuickPauses : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime.TotalSeconds is 10 or 60)
            {
                Advance(dueTime);
            }

            return timer;
        }
    }
}
