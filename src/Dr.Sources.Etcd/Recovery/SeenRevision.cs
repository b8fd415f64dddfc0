using System.Text.Json;
using Dr.Errors;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>
/// The highest revision that clients may have seen, from members that still respond and from earlier restores run on this machine.
/// If the revision goes back, watchers miss changes.
/// </summary>
internal sealed class SeenRevision(RestoreSetup setup)
{
    /// <summary>Null if no member responds and no earlier run is recorded.</summary>
    public async Task<long?> FindAsync(Inventory inventory, EtcdSourceFacts source, CancellationToken cancellationToken)
    {
        var etcd = inventory.RequiredEtcd;
        var endpoints = etcd
            .Members.Select(member => member.ClientUrl)
            .Union(etcd.OldEndpoints ?? source.Members.SelectMany(member => member.ClientUrls));
        // During a restore most members are down, which leaves only the recorded runs.
        var running = await EtcdConnections.FindStatusesAsync(endpoints, etcd, setup.Clock, cancellationToken);
        return running.Select(status => status?.Header.Revision).Append(Remembered(inventory)).Max();
    }

    // The number of writes since that run is unknown, and revisions are plentiful, so a large margin is added.
    private long? Remembered(Inventory inventory)
    {
        var reported = RunFolder
            .Past(setup.RunsFolder)
            .Where(past => IsAbout(past.Plan))
            .Select(past => Readable(() => past.Report.Etcd?.RevisionAfter));
        var started = Unreported()
            .Where(IsAbout)
            .Select(plan => Readable(() => plan.Etcd?.Source.Revision + plan.Etcd?.BumpRevision));
        return reported.Concat(started).Max() + BumpRule.WhenUnknown;

        bool IsAbout(RestorePlan plan) => plan.Inventory.Cluster == inventory.Cluster && !plan.Kind.IsIsolated;
    }

    private static long? Readable(Func<long?> read)
    {
        try
        {
            return read();
        }
        catch (IntegrityException)
        {
            // Another release wrote that run.
            return null;
        }
    }

    /// <summary>Runs that started members and never finished. Clients may have seen their revisions.</summary>
    private IEnumerable<RestorePlan> Unreported() =>
        Directory.Exists(setup.RunsFolder)
            ? Directory
                .GetDirectories(setup.RunsFolder)
                .Select(path => new RunFolder(path))
                .Where(folder => !File.Exists(folder.ReportFile))
                .Select(FindStarted)
                .OfType<RestorePlan>()
            : [];

    private static RestorePlan? FindStarted(RunFolder folder)
    {
        try
        {
            var startedAt = $"\"{EtcdSteps.Start}@";
            return File.ReadLines(folder.JournalFile).Any(line => line.Contains(startedAt, StringComparison.Ordinal))
                ? JsonSerializer.Deserialize<RestorePlan>(File.ReadAllBytes(folder.PlanFile), DrJson.Options)
                : null;
        }
        catch (Exception exception) when (exception is JsonException or IOException or UnauthorizedAccessException)
        {
            // A run from another release may be unreadable, and a run that never started has no journal.
            return null;
        }
    }
}
