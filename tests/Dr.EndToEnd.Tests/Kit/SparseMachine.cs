using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A lab machine that temporarily has only what every host has: a POSIX shell, the basic tools, systemd, and etcd.</summary>
internal sealed class SparseMachine : IDisposable
{
    private const string Usual = "/root:/bin/bash";
    private const string Least = "/root:/bin/sh";
    private static readonly string[] s_others = ["bash", "ip", "openssl", "ss"];
    private readonly string _disk;

    public SparseMachine(Lab lab, string node)
    {
        _disk = lab.Disk(node);
        // why: a login needs a shell that exists. An open connection keeps the shell that it started with
        Exchange(Usual, Least);
        foreach (var program in s_others)
        {
            File.Move(Place(program), Aside(program));
        }
    }

    public void Dispose()
    {
        foreach (var program in s_others)
        {
            File.Move(Aside(program), Place(program));
        }

        Exchange(Least, Usual);
    }

    private string Place(string program) => $"{_disk}/usr/bin/{program}";

    private string Aside(string program) => $"{Place(program)}.aside";

    private void Exchange(string shell, string other)
    {
        var accounts = $"{_disk}/etc/passwd";
        var text = File.ReadAllText(accounts);
        Assert.Contains(shell, text, StringComparison.Ordinal);
        File.WriteAllText(accounts, text.Replace(shell, other, StringComparison.Ordinal));
    }
}
