using System.Text.Json.Nodes;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>The lab's five machines as targets of a restore: without data and units of an earlier test, and with an inventory that reaches them by ssh.</summary>
internal sealed class RealMachines : IAsyncDisposable
{
    private const string Tool = "/usr/local/bin/etcdutl";
    private const string Gate = "/var/tmp/held";
    private const string Writer = "/usr/local/bin/dd";

    // why: five machines that measure their disks at once take all processors for seven seconds, in nearly every run here. With a rest before
    // each write they measure as ever, by fewer writes. Tests of the preflight itself do without.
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

    /// <summary>What stands in the <c>ssh</c> of a machine. One of them lets nobody in as root, as most do, but an account with sudo.</summary>
    public static string Way(Lab lab, string node) =>
        $"{{hostKey: {lab.HostKey(node)}{(node == "node3" ? ", user: engineer, sudo: true" : "")}}}";

    /// <summary>Writes the inventory anew, with these lines below <c>etcd:</c>.</summary>
    public void Write(params string[] etcd)
    {
        string[] lines =
        [
            $"cluster: {Stage.Cluster}",
            // why: five machines share one disk, and a busy one is no reason to refuse them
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
    /// Ends units as a fire does, in words for a shell: a member that is asked to stop looks for a successor, which takes seconds where all
    /// of them stop.
    /// </summary>
    public static string Kill(string units) =>
        $"(systemctl kill --signal=KILL {units}; systemctl stop -q {units}; systemctl reset-failed {units}) 2>/dev/null";

    /// <summary>Grades the machines by a profile that no disk meets.</summary>
    public void AskTooMuch() => AskFor("{want: 0.0001ms, must: 0.001ms}");

    /// <summary>Grades them by a profile that says this of forced writes, and nothing else.</summary>
    public void AskFor(string limits)
    {
        File.WriteAllText(_folder.File("strict.yaml"), "roles: {etcd: {fdatasyncP99: " + limits + "}}");
        var text = File.ReadAllText(Inventory);
        File.WriteAllText(Inventory, text.Replace("hardware: poc", "hardware: strict.yaml", StringComparison.Ordinal));
    }

    /// <summary>Makes them masters, with a unit that every machine has: something to restore without any data.</summary>
    public void MakeMasters()
    {
        const string Services = "services: [{role: master, units: [systemd-journald]}]";
        var text = File.ReadAllText(Inventory).Replace("{name:", "{roles: [master], name:", StringComparison.Ordinal);
        File.WriteAllText(Inventory, text.Replace("hosts:", $"{Services}\nhosts:", StringComparison.Ordinal));
    }

    /// <summary>Leads to another machine where the inventory names this one.</summary>
    public void Mislead(string node, string other) =>
        Reach(node, $"address: {Lab.Address(other)}, hostKey: {Lab.HostKey(other)}");

    /// <summary>Reaches a machine otherwise than by its key alone: what stands in its <c>ssh</c>.</summary>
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

    /// <summary>Goes on with the newest run of the stage.</summary>
    public async Task<ProgramResult> ResumeAsync(Stage stage, CancellationToken cancellationToken)
    {
        using var program = Resume(stage);
        return await program.EndAsync(cancellationToken);
    }

    /// <inheritdoc cref="ResumeAsync"/>
    public RunningProgram Resume(Stage stage) => Start(stage, "resume", Path.GetFileName(stage.NewestRun), "--json");

    /// <summary>Cuts the power of a machine while that program stands still, and lets it go on.</summary>
    public Task PowerOffUnderAsync(RunningProgram program, string node, CancellationToken cancellationToken) =>
        UnderAsync(program, () => PowerOffAsync(node, cancellationToken));

    /// <summary>The same, and nothing ends the connections to that machine but the patience of those who have them.</summary>
    public Task SilenceUnderAsync(RunningProgram program, string node, CancellationToken cancellationToken) =>
        UnderAsync(
            program,
            async () =>
            {
                // why: the kernel that all machines share closes the connections of a dead one, as long as there is a link
                await Lab.DoAsync("cut", node, cancellationToken);
                await Lab.DoAsync("power-off", node, cancellationToken);
            }
        );

    /// <summary>Cuts the power of a machine. Its disk stays, for when it comes back.</summary>
    public async Task PowerOffAsync(string node, CancellationToken cancellationToken)
    {
        await Lab.DoAsync("power-off", node, cancellationToken);
        // why: a connection into the dark ends after 50 seconds, and to see that once is enough
        (await FirewallAsync("-A", node, cancellationToken)).Succeeded();
    }

    /// <summary>Takes the link of a machine away while that program stands still, lets it go on, and gives the link back after that time.</summary>
    public async Task CutUnderAsync(
        RunningProgram program,
        string node,
        TimeSpan time,
        CancellationToken cancellationToken
    )
    {
        await UnderAsync(program, () => Lab.DoAsync("cut", node, cancellationToken));
        await Task.Delay(time, cancellationToken);
        await Lab.DoAsync("heal", node, cancellationToken);
    }

    /// <summary>Gives a machine its power back.</summary>
    public async Task PowerOnAsync(string node, CancellationToken cancellationToken)
    {
        // why it may fail: a machine that fell silent has no such rule
        await FirewallAsync("-D", node, cancellationToken);
        await Lab.DoAsync("power-on", node, cancellationToken);
        await SharedLab.AwaitBootAsync(Lab, node, cancellationToken);
    }

    /// <summary>Cuts the power of the five machines, and boots them.</summary>
    public async Task PowerCycleAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(Lab.Nodes.Select(node => Lab.DoAsync("power-off", node, cancellationToken)));
        await Task.WhenAll(Lab.Nodes.Select(node => PowerOnAsync(node, cancellationToken)));
    }

    /// <summary>Every action of the plan of the only run, in order of their names.</summary>
    public async Task<IReadOnlyList<string>> ActionsAsync(Stage stage, CancellationToken cancellationToken)
    {
        var run = Assert.Single(Directory.GetDirectories(stage.File("state/runs")));
        var plan = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(run, "plan.json"), cancellationToken))!;
        var actions = plan["steps"]!.AsArray().Select(step => (string)step!["action"]!);
        return [.. actions.Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Two minutes in which no run gives a sign of life, without waiting for them.</summary>
    public Task LetTimePassAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            Lab.Nodes.Select(node =>
                ShellAsync(node, "touch -d '2 minutes ago' /var/lib/dr/.dr/run-*", cancellationToken)
            )
        );

    /// <summary>Puts a gate before the restoring tool of a machine; it waits there until it is let go.</summary>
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
            Waiting.Patience,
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

    /// <summary>What a run has put on the machines and should have taken away: claims, snapshots, unfinished data.</summary>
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

    /// <summary>Runs a shell script on a machine, whatever becomes of it.</summary>
    public async Task<string> ShellAsync(string node, string script, CancellationToken cancellationToken) =>
        (await Lab.Host(node).RunAsync(HostCommand.Shell(script), cancellationToken)).Output;

    private static async Task UnderAsync(RunningProgram program, Func<Task> strike)
    {
        Signals.Send(program.Id, Signals.Stop);
        await strike();
        Signals.Send(program.Id, Signals.Continue);
    }

    private Task<ToolResult> FirewallAsync(string change, string node, CancellationToken cancellationToken)
    {
        var rule = $"{change} OUTPUT -d {Lab.Address(node)} -p tcp -j REJECT --reject-with tcp-reset";
        var command = Lab.Inside(["iptables", "-w", .. rule.Split(' ')]);
        return StockTools.RunAsync(command[0], command.Skip(1), cancellationToken: cancellationToken);
    }

    // why: sockets of ssh are told apart by address alone, and other labs have the same addresses
    private RunningProgram Start(Stage stage, params string[] arguments) => Start(stage.Restore(arguments));

    /// <summary>Runs a program inside of the lab's network.</summary>
    public RunningProgram Start(ProgramCall call) => Start(call, Lab.Inside());

    /// <summary>The same from another desk there: a machine of another name, as far as the program can see.</summary>
    public RunningProgram StartAt(string desk, ProgramCall call) =>
        // why: whoever runs the tests may have told them to ignore a terminal that closes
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
                desk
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
