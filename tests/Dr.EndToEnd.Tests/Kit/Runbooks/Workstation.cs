using System.Runtime.CompilerServices;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit.Runbooks;

/// <summary>
/// The working environment for a runbook: the stage's folder with the files that the page names, and a PATH that has both programs and the
/// stock tools.
/// </summary>
internal sealed class Workstation
{
    private const UnixFileMode Executable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private readonly Stage _stage;

    public Workstation(Stage stage)
    {
        _stage = stage;
        Directory.CreateDirectory(Programs);
        Put("dr-restore", ProgramCall.Restore);
        Put("dr-service", ProgramCall.Service);
        foreach (var tool in new[] { "etcdctl", "etcdutl" })
        {
            Put(tool, Machines.Version.Binary(tool));
        }
    }

    public string Folder => _stage.Folder;

    public IReadOnlyDictionary<string, string> Environment =>
        new Dictionary<string, string>(_stage.Environment)
        {
            ["PATH"] = $"{Programs}:{System.Environment.GetEnvironmentVariable("PATH")}:{StockTools.ProofPath}",
            ["ETCDCTL_API"] = "3",
            // why: this machine's proxy is unreachable from the servers' network
            ["NO_PROXY"] = "*",
            ["no_proxy"] = "*",
        };

    /// <summary>The folder with the runbooks.</summary>
    public static string Pages { get; } = PagesFolder();

    private string Programs => _stage.File("bin");

    /// <summary>Adds a command under the name that a page uses. Its own arguments come before those of the page.</summary>
    public void Put(string name, params IEnumerable<string> command)
    {
        var path = Path.Combine(Programs, name);
        File.WriteAllText(path, $"#!/bin/sh\nexec {string.Join(' ', command.Select(word => $"'{word}'"))} \"$@\"\n");
        File.SetUnixFileMode(path, Executable);
    }

    /// <summary>Marks the newest point as proven.</summary>
    public Task ProveAsync(CancellationToken cancellationToken) => LastNight.ProveAsync(_stage, cancellationToken);

    /// <summary>Adds stock kubectl, which contacts only the API server.</summary>
    public void PutKubectl() => Put("kubectl", StockTools.Kubectl, $"--cache-dir={_stage.File("kubectl-cache")}");

    /// <summary>Makes the commands that contact machines run inside the lab's network.</summary>
    public void MoveInto(Lab lab)
    {
        _stage.Environment["XDG_RUNTIME_DIR"] = lab.RuntimeFolder;
        Write("ssh.config", $"UserKnownHostsFile {lab.KnownHosts}", $"IdentityFile {lab.IdentityFile}");
        // why: with absolute paths, or the wrappers would find themselves on the PATH and recurse forever
        Put("ssh", lab.Inside("/usr/bin/ssh", "-F", _stage.File("ssh.config")));
        Put("curl", lab.Inside("/usr/bin/curl"));
        Put("dr-restore", lab.Inside(ProgramCall.Restore));
        Put("dr-service", lab.Inside(ProgramCall.Service));
        Put("etcdctl", lab.Inside(Machines.Version.Binary("etcdctl")));
        Put(
            "kubectl",
            lab.Inside(KubernetesVersion.V120.Binary("kubectl"), $"--cache-dir={_stage.File("kubectl-cache")}")
        );
    }

    /// <summary>Adds the MariaDB client, and an option file that points to the new server.</summary>
    public void PutMariaDb(SqlServer server, string file)
    {
        Put("mariadb", StockTools.MariaDb("mariadb"));
        Write(file, "[client]", "user=root", $"socket={server.Socket}");
    }

    public void Write(string name, params string[] lines) => File.WriteAllLines(_stage.File(name), lines);

    private static string PagesFolder([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "..", "..", "..", "..", "runbooks"));
}
