using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Measurements;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using EtcdMember = Dr.Sources.Etcd.Client.EtcdMember;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>
/// Local hosts (five by default), each on its own loopback address, a folder for runs, and what a restore needs. Stops everything that was
/// started.
/// </summary>
internal sealed class RestoreFixture : IAsyncDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("restore");
    private readonly LoopbackSubnet _subnet = LoopbackSubnet.Claim();
    private readonly int _size;
    private string _binaries;

    public RestoreFixture(EtcdVersion version, string etcdLines = "", int size = 5)
    {
        _size = size;
        Version = version;
        _binaries = version.Folder;
        Inventory = InventoryFile.Parse(Text(etcdLines), _folder.File("inventory.yaml"));
        Setup = new RestoreSetup(
            _folder.File("runs"),
            TimeProvider.System,
            new SystemRandomSource(),
            new Recorder(this)
        )
        {
            SandboxDisk = new DiskMeasurement(
                new SyncMeasurement(5, TimeSpan.FromMilliseconds(200)),
                1,
                TimeSpan.FromSeconds(1)
            ),
        };
    }

    private static DetachedServices Services => new(new LocalHost("test", TimeProvider.System), TimeProvider.System);

    public EtcdVersion Version { get; }

    public Inventory Inventory { get; private set; }

    public RestoreSetup Setup { get; private set; }

    public List<RunEvent> Events { get; } = [];

    public ClusterRestore Restore => new(Setup);

    public string Address(int member) => _subnet.Address(member);

    public string File(string name) => _folder.File(name);

    /// <summary>Reads the inventory again with other lines below <c>etcd:</c>.</summary>
    public void Configure(string etcdLines) =>
        Inventory = InventoryFile.Parse(Text(etcdLines), _folder.File("inventory.yaml"));

    public void Configure(Func<RestoreSetup, RestoreSetup> change) => Setup = change(Setup);

    public Task<RestorePlan> PlanAsync(RestoreSource source, CancellationToken cancellationToken) =>
        Restore.PlanAsync(Inventory, source, [], cancellationToken);

    public async Task<RestoreReport> RunAsync(RestoreSource source, CancellationToken cancellationToken) =>
        await Restore.RunAsync(await PlanAsync(source, cancellationToken), source, cancellationToken);

    public Task<RestoreReport> ResumeAsync(RunId run, RestoreSource source, CancellationToken cancellationToken) =>
        Restore.ResumeAsync(run, source, cancellationToken);

    /// <summary>The most recently started run.</summary>
    public RunId LastRun => RunFolders.Last(Setup.RunsFolder);

    public string HostFolder(int member) => Inventory.Hosts[member].Directory;

    public string DataDirectory(int member) => Inventory.RequiredEtcd.Members[member].DataDirectory;

    /// <summary>
    /// Wraps a stock tool in a script, in which <c>exec "$STOCK" "$@"</c> runs the tool. An empty script removes the wrapper.
    /// </summary>
    public void Script(string tool, string script)
    {
        _binaries = Directory.CreateDirectory(_folder.File("bin")).FullName;
        foreach (var stock in Directory.GetFiles(Version.Folder))
        {
            var path = Path.Combine(_binaries, Path.GetFileName(stock));
            var text = Path.GetFileName(stock) == tool ? script : "";
            System.IO.File.WriteAllText(path, $"#!/bin/sh\nSTOCK={stock}\n{text}\nexec \"$STOCK\" \"$@\"\n");
            System.IO.File.SetUnixFileMode(
                path,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
        }

        Configure("");
    }

    /// <summary>A client of one restored member.</summary>
    public EtcdMember Connect(int member) =>
        new(
            Inventory.RequiredEtcd.Members[member].ClientUrl,
            EtcdConnections.Options(Inventory.RequiredEtcd, TimeSpan.FromSeconds(5)),
            TimeProvider.System
        );

    public Task<ServiceState> StateAsync(int member) => Services.StateAsync(Service(member), CancellationToken.None);

    public ServiceDefinition Service(int member) =>
        EtcdServiceDefinition.Named(Inventory, Inventory.RequiredEtcd.Members[member]);

    public Task StopAsync(int member) => Services.StopAsync(Service(member), CancellationToken.None);

    /// <summary>Kills members, as a power cut does.</summary>
    public Task KillAsync(params IEnumerable<int> members) =>
        Task.WhenAll(members.Select(member => Services.KillAsync(Service(member), CancellationToken.None)));

    public async Task SignalAsync(string signal, IEnumerable<int> members)
    {
        foreach (var member in members)
        {
            var script = DetachedServices.ProcessFunctions + """alive "$1" && kill -s "$2" "$pid" """;
            (await StockTools.RunAsync("sh", ["-c", script, "sh", Service(member).ProcessFile, signal])).Succeeded();
        }
    }

    /// <summary>Stops members and deletes their data.</summary>
    public async Task LoseAsync(params IReadOnlyList<int> members)
    {
        // why: a leader that is stopped gracefully hands over first, so the others keep serving. If too few members are left to take over,
        // it waits for seven seconds
        await (members.Count > _size / 2 ? KillAsync(members) : Task.WhenAll(members.Select(StopAsync)));
        foreach (var member in members)
        {
            Directory.Delete(DataDirectory(member), recursive: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync(Enumerable.Range(0, _size));
        _folder.Dispose();
        _subnet.Dispose();
    }

    private string Text(string etcdLines) =>
        "cluster: production\nhosts:\n"
        + string.Concat(
            Enumerable
                .Range(1, _size)
                .Select(number =>
                    $"  - {{name: etcd-{number}, address: {Address(number)}, directory: hosts/etcd-{number}}}\n"
                )
        )
        + $"etcd:\n  binaries: {_binaries}\n"
        + string.Concat(etcdLines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => $"  {line}\n"));

    /// <summary>Called for each event, while the step is blocked.</summary>
    public Action<RunEvent> OnEvent { get; set; } = _ => { };

    private sealed class Recorder(RestoreFixture fixture) : IProgress<RunEvent>
    {
        public void Report(RunEvent value)
        {
            fixture.OnEvent(value);
            var events = fixture.Events;
            lock (events)
            {
                events.Add(value);
            }
        }
    }
}
