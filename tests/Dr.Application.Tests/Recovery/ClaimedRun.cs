using Dr.Application.Recovery;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Recovery;

/// <summary>A run that has claimed its only host, which is this machine.</summary>
internal sealed class ClaimedRun : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("claimed");
    private readonly HostEntry _entry;
    private readonly Journal _journal;

    private ClaimedRun()
    {
        _entry = new HostEntry("one", "127.0.0.1", HostEntry.Local, _folder.File("one"));
        var inventory = new Inventory(ClusterName.Parse("production"), [_entry]);
        var run = RunId.Parse("run-20261122T031000Z-000001");
        Plan = RestorePlan.Begin(run, new RestoreOrigin(File: "/a"), inventory, DateTimeOffset.UnixEpoch);
        Folder = RunFolder.Create(_folder.File("runs"), Plan);
        _journal = Folder.OpenJournal(run);
    }

    public RestorePlan Plan { get; }

    public RunFolder Folder { get; }

    /// <summary>Where the host has its copy.</summary>
    public string Copy => RunCopy.FileOn(_entry, Plan.Run);

    public static async Task<ClaimedRun> BeginAsync(CancellationToken cancellationToken)
    {
        var run = new ClaimedRun();
        var claim = new HostClaim(run.Plan.Run, DateTimeOffset.UnixEpoch, HostClaim.Here).ToText();
        var files = new HostFiles(new LocalHost("one", TimeProvider.System));
        await files.TryCreateAsync(HostSteps.ClaimFile(run._entry), claim, cancellationToken);
        return run;
    }

    /// <summary>The host's copy, accessed over that connection.</summary>
    public HostCopy Over(IHost host) => new(host, _entry, Plan, RunCopy.LineOf(Plan), Folder);

    public void Note(string step) => _journal.Append(new JournalEntry(default, step, RunEventKind.Ended, "", 1));

    public string ReadCopy() => File.Exists(Copy) ? File.ReadAllText(Copy) : "";

    public void Dispose()
    {
        _journal.Dispose();
        _folder.Dispose();
    }
}
