using Dr.Modules.Sandboxes;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Proving;

public sealed class SandboxMembersTests : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("sandbox-members");

    [Theory]
    [InlineData(true, "etcd", "etcdutl")]
    [InlineData(true, "etcd", "etcdctl")]
    [InlineData(false, "etcd")]
    [InlineData(false, "etcdutl", "etcdctl")]
    public async Task Etcd_counts_as_missing_only_if_its_programs_are_absent_and_not_if_they_fail(
        bool canRun,
        params string[] programs
    )
    {
        var binaries = _folder.SubFolder("bin");
        foreach (var program in programs)
        {
            File.WriteAllText(Path.Combine(binaries, program), "#!/bin/sh\nexit 1\n");
            File.SetUnixFileMode(Path.Combine(binaries, program), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        await using var sandbox = await Sandbox.OpenAsync(_folder.File("sandbox"), TimeProvider.System);

        Assert.Equal(canRun, await SandboxMembers.CanRunAsync(sandbox, binaries, CancellationToken.None));
    }

    public void Dispose() => _folder.Dispose();
}
