using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Transfers;

/// <summary>Shares the link to the store and the nodes among all volumes of a run. Safe for concurrent use.</summary>
internal sealed class VolumeTransfers
{
    // restic reads five packs at once. On a slow link, the first volumes therefore get all of it. On a fast one, they spend their time
    // writing, and the other nodes read meanwhile.
    private const int ReadsAtOnce = 8;
    private const int VolumesPerNode = 3;
    private const int LeastHelperPods = 4;

    // A large application loses little by leaving the whole link to much smaller ones, and they would get only a sixth of it otherwise.
    private const int MuchSmaller = 4;
    private const long Large = 128 << 20;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly OrderedDictionary<string, VolumeTransfer> _transfers = [];
    private readonly Lock _lock = new();
    private readonly TimeProvider _clock;
    private readonly RecentRate _rate;

    public VolumeTransfers(RestorePlan plan, TimeProvider clock)
    {
        (_clock, _rate) = (clock, new(clock));
        var volumes = plan.Volumes ?? new(false, [], []);
        var link = new RankedQueue(ReadsAtOnce);
        var helpers = new RankedQueue(Math.Max(LeastHelperPods, plan.Inventory.Hosts.Count));
        var nodes = volumes
            .Targets.Select(target => target.Host)
            .Distinct()
            .ToDictionary(host => host, _ => new RankedQueue(VolumesPerNode));
        var sizes = volumes
            .Snapshots()
            .GroupBy(snapshot => snapshot.Application())
            .ToDictionary(same => same.Key, same => same.Sum(snapshot => snapshot.Bytes));
        var unreserved = plan
            .Steps.Where(step => step.Action == RebuildSteps.Application)
            .Select(RebuildSteps.ApplicationOf)
            .ToHashSet();
        foreach (var (rank, snapshot) in ApplicationOrder.OfVolumes(volumes, plan.Inventory.RequiredVolumes).Index())
        {
            var target = volumes.Targets.FirstOrDefault(target => target.Snapshot.Name == snapshot.Name);
            var size = sizes[snapshot.Application()];
            _transfers[snapshot.Name] = new(snapshot, rank, link, target is null ? helpers : nodes[target.Host], clock)
            {
                YieldsTo =
                    volumes.IsRebuild && size >= Large
                        ? [.. All.Where(earlier => sizes[earlier.Snapshot.Application()] <= size / MuchSmaller)]
                        : [],
            };

            // Claims are filled a few at a time, so only one keeps the place of its application.
            if (target is not null || unreserved.Remove(snapshot.Application()))
            {
                this[snapshot].Reserve();
            }
        }
    }

    /// <summary>In their order.</summary>
    public IEnumerable<VolumeTransfer> All => _transfers.Values;

    public VolumeTransfer this[VolumeSnapshot snapshot] => _transfers[snapshot.Name];

    public void CancelReservations(IEnumerable<VolumeFill> fills)
    {
        foreach (var fill in fills)
        {
            this[fill.Snapshot].CancelReservation();
        }
    }

    /// <summary>Of all volumes together, in bytes of files per second; null until it is known.</summary>
    public long? MeasureRate()
    {
        lock (_lock)
        {
            return _rate.Add(All.Sum(transfer => transfer.Fetched)) is > 0 and var rate ? rate : null;
        }
    }

    /// <summary>Reports the bytes of some volumes as those of a step, until its work has ended.</summary>
    public async Task<T> FollowAsync<T>(StepContext context, IEnumerable<VolumeSnapshot> snapshots, Task<T> work)
    {
        var own = snapshots.Select(snapshot => this[snapshot]).ToList();
        var total = own.Sum(transfer => transfer.Snapshot.Bytes);
        var rate = new RecentRate(_clock);
        while (await Task.WhenAny(work, Task.Delay(s_interval, _clock)) != work)
        {
            var speed = rate.Add(own.Sum(transfer => transfer.Fetched));
            if (own.Sum(transfer => transfer.Done) is > 0 and var done && done < total)
            {
                context.Progress.Report(
                    new(context.Step.Id, RunEventKind.Progressed, "", done, total) { BytesPerSecond = speed }
                );
            }
        }

        return await work;
    }
}
