using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

/// <summary>Dr connects to a host with the operator's own SSH setup.</summary>
[Collection(LabCollection.Name)]
public sealed class OperatorSshTests(LabFixture lab)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_SSH_agent_is_used_if_no_key_file_is_configured()
    {
        using var folder = TestFolder.Create("agent");
        var program = folder.File("ssh");
        // a temporary agent replaces the operator's agent for the duration of the command
        var script = $"""
            #!/bin/sh
            exec ssh-agent sh -c 'ssh-add -q {lab.Lab.IdentityFile} && exec {lab.Lab.Ssh} "$@"' sh "$@"

            """;
        await File.WriteAllTextAsync(program, script, Cancellation);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var access = new SshAccess(Lab.Address("node1")) { User = "root" };
        var host = new SshHost("node1", access, TimeProvider.System, program);

        var output = await host.RunAsync(HostCommand.Shell("id -un"), Cancellation);

        Assert.Equal("root\n", output.Output);
    }

    [Fact]
    public async Task All_commands_share_one_connection()
    {
        var host = lab.Lab.Host("node1");
        var ask = HostCommand.Shell("""echo "$SSH_CONNECTION" """);

        var first = (await host.RunAsync(ask, Cancellation)).Output;
        var second = (await host.RunAsync(ask, Cancellation)).Output;

        // each connection has a different local port
        Assert.StartsWith($"{Lab.Outside} ", first, StringComparison.Ordinal);
        Assert.Equal(first, second);
    }
}
