using System.Text.Json.Nodes;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// The lab's five machines as restore targets, cleared of data and units from earlier tests, with an inventory that reaches them by SSH.
/// </summary>
internal sealed class RealMachines : IAsyncDisposable
{
    private const string Tool = "/usr/local/bin/etcdutl";
    private const string Gate = "/var/tmp/held";
    private const string Writer = "/usr/local/bin/dd";

    // why: five machines that benchmark their disks at once use all CPUs for seven seconds, in nearly every run here. With a pause before
    // each write, the benchmark still works but makes fewer writes. Tests of the preflight itself do not use this.
    private const string Rests = """
        #!/bin/sh
        case "$*" in *oflag=dsync*) sleep 0.05 ;; *conv=fdatasync*) sleep 0.5 ;; esac
        exec /usr/bin/dd "$@"

        """;
    private readonly TestFolder _folder = TestFolder.Create("machines");

    private RealMachines(Lab lab) => Lab = lab;

    public Lab Lab { get; }

    public Keyspace Keyspace =>
        new([.. Lab.Nodes.Select(node => $"http://{Lab.Address(node)}:2379")]) { Prefix = Lab.Inside() };

    /// <summary>The inventory file.</summary>
    public string Inventory => _folder.File("inventory.yaml");

    private IEnumerable<string> Writers => Lab.Nodes.Select(node => Lab.Disk(node) + Writer);

    public static async Task<RealMachines> OfAsync(Lab lab, CancellationToken cancellationToken)
    {
        var machines = new RealMachines(lab);
        machines.Write();
        await machines.ClearAsync(cancellationToken);
        foreach (var writer in machines.Writers)
        {
            await File.WriteAllTextAsync(writer, Rests, cancellationToken);
            File.SetUnixFileMode(writer, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return machines;
    }

    /// <summary>A machine's <c>ssh</c> settings. One machine refuses root logins, as is common, and uses an account with sudo.</summary>
    public static string Way(Lab lab, string node) =>
        $"{{hostKey: {lab.HostKey(node)}{(node == "node3" ? ", user: engineer, sudo: true" : "")}}}";

    /// <summary>Rewrites the inventory, with these lines below <c>etcd:</c>.</summary>
    public void Write(params string[] etcd)
    {
        string[] lines =
        [
            $"cluster: {Stage.Cluster}",
            // why: five machines share one disk, and must not be refused because it is busy
            "hardware: poc",
            "defaults:",
            "  kind: ssh",
            $"  ssh: {{user: root, identityFile: {Lab.IdentityFile}}}",
            "hosts:",
            .. Lab.Nodes.Select(node => $"  - {{name: {node}, address: {Lab.Address(node)}, ssh: {Way(Lab, node)}}}"),
            .. etcd.Length == 0 ? [] : (string[])["etcd:", .. etcd.Select(line => $"  {line}")],
        ];
        File.WriteAllLines(Inventory, lines);
    }

    /// <summary>
    /// A shell command that kills units. On a graceful stop a member tries to transfer leadership, which takes seconds if all members stop.
    /// </summary>
    public static string Kill(string units) =>
        $"(systemctl kill --signal=KILL {units}; systemctl stop -q {units}; systemctl reset-failed {units}) 2>/dev/null";

    /// <summary>Grades the machines by a profile that no disk meets.</summary>
    public void AskTooMuch() => AskFor("{want: 0.0001ms, must: 0.001ms}");

    /// <summary>Grades the machines by a profile that has only these limits for synchronous writes.</summary>
    public void AskFor(string limits)
    {
        File.WriteAllText(_folder.File("strict.yaml"), "roles: {etcd: {fdatasyncP99: " + limits + "}}");
        var text = File.ReadAllText(Inventory);
        File.WriteAllText(Inventory, text.Replace("hardware: poc", "hardware: strict.yaml", StringComparison.Ordinal));
    }

    /// <summary>Makes them masters, with a unit that every machine has, so that there is something to restore without any data.</summary>
    public void MakeMasters()
    {
        const string Services = "services: [{role: master, units: [systemd-journald]}]";
        var text = File.ReadAllText(Inventory).Replace("{name:", "{roles: [master], name:", StringComparison.Ordinal);
        File.WriteAllText(Inventory, text.Replace("hosts:", $"{Services}\nhosts:", StringComparison.Ordinal));
    }

    /// <summary>Points this node's inventory entry at another machine.</summary>
    public void Mislead(string node, string other) =>
        Reach(node, $"address: {Lab.Address(other)}, hostKey: {Lab.HostKey(other)}");

    /// <summary>Sets a machine's <c>ssh</c> settings, in place of plain key authentication.</summary>
    public void Reach(string node, string ssh)
    {
        var text = File.ReadAllText(Inventory);
        var right = Way(Lab, node);
        Assert.Contains(right, text, StringComparison.Ordinal);
        File.WriteAllText(Inventory, text.Replace(right, $"{{{ssh}}}", StringComparison.Ordinal));
    }

    /// <summary>Any other command of <c>dr-restore</c>, with the inventory.</summary>
    public async Task<ProgramResult> CallAsync(Stage stage, CancellationToken cancellationToken, params string[] words)
    {
        using var program = Start(stage, [.. words, "--inventory", Inventory, "--json"]);
        return await program.EndAsync(cancellationToken);
    }

    public RunningProgram Begin(Stage stage, params string[] more) =>
        Start(stage, ["run", "latest", "--inventory", Inventory, "--yes", "--json", .. more]);

    /// <summary>Resumes the newest run of the stage.</summary>
    public async Task<ProgramResult> ResumeAsync(Stage stage, CancellationToken cancellationToken)
    {
        using var program = Resume(stage);
        return await program.EndAsync(cancellationToken);
    }

    /// <inheritdoc cref="ResumeAsync"/>
    public RunningProgram Resume(Stage stage) => Start(stage, "resume", Path.GetFileName(stage.NewestRun), "--json");

    /// <summary>All actions in the plan of the only run, sorted by name.</summary>
    public async Task<IReadOnlyList<string>> ActionsAsync(Stage stage, CancellationToken cancellationToken)
    {
        var run = Assert.Single(Directory.GetDirectories(stage.File("state/runs")));
        var plan = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(run, "plan.json"), cancellationToken))!;
        var actions = plan["steps"]!.AsArray().Select(step => (string)step!["action"]!);
        return [.. actions.Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Simulates two minutes without a heartbeat from any run.</summary>
    public Task LetTimePassAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            Lab.Nodes.Select(node =>
                ShellAsync(node, "touch -d '2 minutes ago' /var/lib/dr/.dr/run-*", cancellationToken)
            )
        );

    /// <summary>Makes a machine's restore tool block until the test releases it.</summary>
    public Task HoldToolAsync(string node, CancellationToken cancellationToken) =>
        ShellAsync(
            node,
            $"""
            printf '#!/bin/sh\ncase "$*" in *--help*) ;; *) touch {Gate}; while [ -e {Gate} ]; do sleep 0.1; done ;; esac\nexec /usr/bin/etcdutl "$@"\n' >{Tool}
            chmod 755 {Tool}; sync
            """,
            cancellationToken
        );

    public Task AwaitHeldToolAsync(string node, CancellationToken cancellationToken) =>
        Waiting.UntilAsync(
            $"the tool of {node} is held",
            Waiting.WaitTimeout,
            async token => await new HostFiles(Lab.Host(node)).FindAsync(Gate, token) is not null,
            cancellationToken
        );

    public Task LetToolGoAsync(string node, CancellationToken cancellationToken) =>
        ShellAsync(
            node,
            // why: the plan has the tool's path, so it must stay where it was found
            $$"""printf '#!/bin/sh\nexec /usr/bin/etcdutl "$@"\n' >{{Tool}}; rm -f {{Gate}}""",
            cancellationToken
        );

    /// <summary>What a run left on the machines but should have removed: claims, snapshots, unfinished data.</summary>
    public async Task<IReadOnlyList<string>> LeftBehindAsync(CancellationToken cancellationToken)
    {
        var left = await Task.WhenAll(
            Lab.Nodes.Select(node =>
                ShellAsync(
                    node,
                    """find /var/lib/dr /tmp -name 'claim*' -o -name '*.db' -path '*/.dr/*' -o -name '*.part' -o -name '*.restoring-*'""",
                    cancellationToken
                )
            )
        );
        return [.. left.SelectMany(lines => lines.Split('\n', StringSplitOptions.RemoveEmptyEntries))];
    }

    public async ValueTask DisposeAsync()
    {
        await ClearAsync(CancellationToken.None);
        foreach (var writer in Writers)
        {
            File.Delete(writer);
        }

        _folder.Dispose();
    }

    public Task ClearAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            Lab.Nodes.Select(node =>
                ShellAsync(
                    node,
                    $"{Kill("etcd etcd-by-hand")}; systemctl disable -q etcd 2>/dev/null; rm -rf /var/lib/dr /var/lib/etcd {Tool} {Gate} /etc/systemd/system/etcd.service",
                    cancellationToken
                )
            )
        );

    /// <summary>Runs a shell script on a machine, and ignores its exit code.</summary>
    public async Task<string> ShellAsync(string node, string script, CancellationToken cancellationToken) =>
        (await Lab.Host(node).RunAsync(HostCommand.Shell(script), cancellationToken)).Output;

    // why: SSH control sockets are identified by address only, and other labs use the same addresses
    private RunningProgram Start(Stage stage, params string[] arguments) => Start(stage.Restore(arguments));

    /// <summary>Runs a program inside the lab's network.</summary>
    public RunningProgram Start(ProgramCall call) => Start(call, Lab.Inside());

    /// <summary>Runs a program inside the lab's network under another host name, as if on another workstation.</summary>
    public RunningProgram StartAt(string workstation, ProgramCall call) =>
        // why: the tests may have been started with SIGHUP ignored
        Start(
            call,
            Lab.Inside(
                "env",
                "--default-signal=HUP",
                "unshare",
                "--uts",
                "sh",
                "-c",
                "hostname \"$0\" && exec \"$@\"",
                workstation
            )
        );

    private RunningProgram Start(ProgramCall call, IReadOnlyList<string> prefix) =>
        RunningProgram.Start(
            call with
            {
                Prefix = prefix,
                Environment = new Dictionary<string, string> { ["XDG_RUNTIME_DIR"] = Lab.RuntimeFolder },
            }
        );
}
