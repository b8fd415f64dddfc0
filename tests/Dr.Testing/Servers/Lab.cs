using System.Globalization;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;

namespace Dr.Testing.Servers;

/// <summary>
/// The machines of <c>deploy/lab</c>, in their own network: five for etcd, and one for the database and the load balancer. All tests of a
/// process share one lab, because they use the same addresses and most break nothing. A test must repair what it breaks.
/// </summary>
public sealed class Lab : IAsyncDisposable
{
    /// <summary>The parent folder of all labs. Each lab's folder is named after the lab.</summary>
    public const string Labs = "/var/lib";

    /// <summary>The file in a lab's folder that identifies its owner. Only labs started by tests have one.</summary>
    public const string OwnerFile = "owner";

    /// <summary>The name suffix of a <c>deploy/lab/kubeadm</c> lab.</summary>
    public const string KubeadmSuffix = "-kubeadm";

    private readonly string _name = $"dr-lab-{Environment.ProcessId}";
    private readonly TestFolder _folder = TestFolder.Create("lab");

    private Lab() { }

    /// <summary>An <c>ssh</c> wrapper that runs inside the lab's network.</summary>
    public string Ssh => _folder.File("ssh");

    /// <summary>The repository root.</summary>
    public static string Root { get; } = FindRoot();

    public static string KubeadmScript => Path.Combine(Root, "deploy", "lab", "kubeadm", "lab");

    public static IReadOnlyList<string> Nodes { get; } = ["node1", "node2", "node3", "node4", "node5"];

    /// <summary>The machine with MariaDB and HAProxy, both off.</summary>
    public const string Servers = "node6";

    /// <summary>A spare machine of the same kind, initially powered off.</summary>
    public const string Spare = "node7";

    /// <summary>This machine's address in the lab's network.</summary>
    public const string Outside = "10.77.0.1";

    /// <summary>An alias of node2 whose host key is not yet known.</summary>
    public const string Unseen = "unseen";

    public static async Task<Lab> UpAsync(CancellationToken cancellationToken)
    {
        await SweepAsync(cancellationToken);
        var lab = new Lab();
        try
        {
            Own(lab._name);
            (await CommandAsync(lab._name, ["up"], cancellationToken)).Succeeded();
            File.WriteAllLines(
                lab._folder.File("config"),
                [
                    $"Host {Unseen}",
                    $"HostName {Address("node2")}",
                    "UserKnownHostsFile /dev/null",
                    "Host *",
                    $"UserKnownHostsFile {lab.KnownHosts}",
                ]
            );
            File.WriteAllText(
                lab.Ssh,
                $"#!/bin/sh\nexec nsenter --net=/run/netns/{lab._name} ssh -F {lab._folder.File("config")} \"$@\"\n"
            );
            File.SetUnixFileMode(lab.Ssh, UnixFileMode.UserRead | UnixFileMode.UserExecute);
            // why: ssh control sockets are identified by address, and other labs use the same addresses
            Environment.SetEnvironmentVariable("XDG_RUNTIME_DIR", lab.RuntimeFolder);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>Marks the named lab as owned by this process, so that it is swept after the process exits.</summary>
    /// <returns>Its folder.</returns>
    public static string Own(string name)
    {
        var folder = Directory.CreateDirectory($"{Labs}/{name}").FullName;
        File.WriteAllText(Path.Combine(folder, OwnerFile), $"{ProcessIdentity.Current}");
        return folder;
    }

    /// <summary>Removes the labs left by killed test processes. Other labs are not affected.</summary>
    public static async Task SweepAsync(CancellationToken cancellationToken)
    {
        foreach (var folder in Directory.GetDirectories(Labs, "dr-lab-*").Where(IsLeft))
        {
            // why: another test process may be sweeping at the same time; the next sweep removes what is left
            await CommandAsync(Path.GetFileName(folder), ["down"], cancellationToken);
        }
    }

    /// <summary>Runs a command on any lab and returns its result, even on failure.</summary>
    public static Task<ToolResult> CommandAsync(
        string name,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken
    ) =>
        StockTools.RunAsync(
            name.EndsWith(KubeadmSuffix, StringComparison.Ordinal)
                ? KubeadmScript
                : Path.Combine(Root, "deploy", "lab", "lab"),
            arguments,
            environment: new Dictionary<string, string> { ["DR_LAB"] = name },
            cancellationToken: cancellationToken
        );

    /// <summary>The lab's private folder for <c>ssh</c> sockets.</summary>
    public string RuntimeFolder => $"/var/lib/{_name}/ssh";

    public string KnownHosts => $"/var/lib/{_name}/ssh/known_hosts";

    public string IdentityFile => $"/var/lib/{_name}/ssh/id";

    /// <summary>The public key of a node, as an inventory pins it.</summary>
    public string HostKey(string node) =>
        File.ReadLines(KnownHosts).First(line => line.StartsWith($"{Address(node)} ", StringComparison.Ordinal))[
            (Address(node).Length + 1)..
        ];

    public static string Address(string node) => $"10.77.0.1{node["node".Length..]}";

    /// <summary>Runs a lab command, such as <c>cut node3</c>.</summary>
    public Task DoAsync(string verb, string node, CancellationToken cancellationToken) =>
        DoAsync([verb, node], cancellationToken);

    /// <summary>Runs a lab command with more arguments, such as <c>block node3 2380</c>.</summary>
    public async Task DoAsync(IReadOnlyList<string> words, CancellationToken cancellationToken) =>
        (await CommandAsync(_name, words, cancellationToken)).Succeeded();

    /// <summary>The local path of a running machine's root file system.</summary>
    public string Disk(string node) => $"/var/lib/{_name}/{node}/root";

    /// <summary>The host PID of a running machine's first process, which is in that machine's network namespace.</summary>
    public int FirstProcess(string node)
    {
        var outer = File.ReadAllText($"/var/lib/{_name}/{node}/process").Split(' ')[0];
        var children = File.ReadAllText($"/proc/{outer}/task/{outer}/children");
        return int.Parse(children.Split(' ')[0], CultureInfo.InvariantCulture);
    }

    /// <summary>Runs a program inside of the lab's network.</summary>
    public IReadOnlyList<string> Inside(params IReadOnlyList<string> command) =>
        ["nsenter", $"--net=/run/netns/{_name}", .. command];

    public IHost Host(string node, Func<SshAccess, SshAccess>? change = null)
    {
        var access = new SshAccess(Address(node)) { User = "root", IdentityFile = IdentityFile };
        return new SshHost(node, change?.Invoke(access) ?? access, TimeProvider.System, Ssh);
    }

    public async ValueTask DisposeAsync()
    {
        await CommandAsync(_name, ["down"], CancellationToken.None);
        _folder.Dispose();
    }

    private static bool IsLeft(string folder)
    {
        try
        {
            return ProcessIdentity.TryParse(File.ReadAllText(Path.Combine(folder, OwnerFile)), out var owner)
                && !owner.IsAlive;
        }
        catch (IOException)
        {
            // why: a lab started manually has no owner file, and a lab that is being swept may have lost it
            return false;
        }
    }

    private static string FindRoot()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Dr.sln")))
        {
            folder = Path.GetDirectoryName(folder) ?? throw new InvalidOperationException("not inside of the project");
        }

        return folder;
    }
}
