using System.Globalization;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;

namespace Dr.Application.Recovery;

/// <summary>Takes over a run that another machine started and cannot continue, using the copies on the hosts.</summary>
internal sealed class RunTakeover(Inventory inventory, RestoreSetup setup, IReadOnlyList<ISourceModule> modules)
{
    private const string ReadScript = """
        [ -e "$1" ] || exit 1
        echo $(( $(date +%s) - $(stat -c %Y -- "$1") )); cat -- "$1"
        """;

    /// <summary>Takes the copy with the longest journal and makes this machine the one that the hosts' claims name.</summary>
    /// <exception cref="LeaseHeldException">Another machine is still running it.</exception>
    /// <exception cref="DrException">No host has a copy, the inventory is about other machines, or the file to restore is missing here (<see cref="ErrorCode.Usage"/>).</exception>
    public async Task TakeAsync(RunId run, CancellationToken cancellationToken)
    {
        var hosts = HostSet.Of(inventory, setup.Clock);
        var found = await Task.WhenAll(
            inventory.Hosts.Select(entry => FindAsync(hosts[entry.Name], entry, run, cancellationToken))
        );
        var copies = found.OfType<FoundCopy>().ToList();
        if (copies.Count == 0)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"no reachable host of this inventory has a complete copy of {run}",
                "check the id and the inventory; a run has no copy if it restores only a database or objects, or had not claimed its hosts yet: "
                    + "start again with `dr-restore run`, which reports a half-loaded schema and how to drop it"
            );
        }

        RefuseLiving(run, copies);
        var best = copies.MaxBy(copy => copy.Copy.Journal.Count)!;
        var plan = best.Copy.Plan with { Inventory = FromHere(best.Copy.Plan), Machine = HostClaim.Here };
        RefuseWithoutFile(plan, best.Entry);
        RunFolder.Adopt(setup.RunsFolder, best.Copy with { Plan = plan });
        var claim = new HostClaim(run, setup.Clock.GetUtcNow(), HostClaim.Here);
        await Task.WhenAll(
            copies.Select(copy => claim.WriteAsync(hosts[copy.Entry.Name], copy.Entry, cancellationToken))
        );
    }

    /// <summary>Gives a run that this machine already has the readiness checks of the inventory, which must otherwise be the run's own.</summary>
    public void Update(RunId run)
    {
        var (folder, plan) = RunFolder.Find(setup.RunsFolder, run);
        var own = plan.Inventory;
        var isSame = own.Cluster == inventory.Cluster && DrJson.AreEqual(own.Hosts, inventory.WithHostsOf(own).Hosts);
        var corrected =
            Apply(isSame ? own : null, (module, planned) => module.Correct(planned, inventory))
            ?? throw new DrException(
                ErrorCode.Usage,
                $"{run} is on this machine already with another inventory, which cannot be replaced",
                $"run `dr-restore resume {run}` to continue with its own inventory, or start a new run to use this one"
            );
        folder.Exchange(plan with { Inventory = corrected });
    }

    private static async Task<FoundCopy?> FindAsync(
        IHost host,
        HostEntry entry,
        RunId run,
        CancellationToken cancellationToken
    )
    {
        var path = RunCopy.FileOn(entry, run);
        try
        {
            var command = HostCommand.Shell(ReadScript, path) with { OutputLimit = 64 << 20 };
            var result = await host.RunAsync(command, cancellationToken);
            if (!result.Succeeded)
            {
                return null;
            }

            var end = result.Output.IndexOf('\n', StringComparison.Ordinal);
            var age = long.Parse(result.Output.AsSpan(0, end), CultureInfo.InvariantCulture);
            return new FoundCopy(
                entry,
                TimeSpan.FromSeconds(Math.Max(0, age)),
                RunCopy.Parse(result.Output[(end + 1)..], $"{path} on {host.Name}")
            );
        }
        catch (Exception exception) when (exception is HostException or IntegrityException)
        {
            // Many runs involve a host that is down or lost power during a write. Any other host's copy is enough.
            return null;
        }
    }

    private static void RefuseLiving(RunId run, IReadOnlyList<FoundCopy> copies)
    {
        var youngest = copies.MinBy(copy => copy.Age)!;
        if (youngest.Age < RunCopies.Dead)
        {
            throw new LeaseHeldException(
                $"{run} wrote a heartbeat on {youngest.Entry.Name} {youngest.Age.TotalSeconds:0} s ago: another machine is running it",
                $"stop it there; it can be resumed here {RunCopies.Dead.TotalSeconds:0} s after its last heartbeat"
            );
        }
    }

    // Once the claims name this machine, the first one cannot continue, and it may be the only one that has the file.
    private static void RefuseWithoutFile(RestorePlan plan, HostEntry entry)
    {
        if (plan.Origin.File is not { } file)
        {
            return;
        }

        if (!File.Exists(file))
        {
            throw Missing(
                plan,
                file,
                $"once it is staged, the hosts have it as {StageAction.CopyOn(entry, plan.Run)}, for example {entry.Name}"
            );
        }

        var keys = V2KeysSource.Beside(file);
        if (plan.Etcd is { ServesV2: true } && !File.Exists(keys))
        {
            throw Missing(plan, keys, "from the first machine, or from `dr-restore fetch latest-proven --to DIR`");
        }
    }

    private static DrException Missing(RestorePlan plan, string file, string whence) =>
        new(
            ErrorCode.Usage,
            $"{plan.Run} restores {file}, and this machine has no such file",
            $"put it there first: {whence}"
        );

    // The planned work, including its options, stays unchanged. This inventory supplies only this machine's logins and paths.
    private Inventory FromHere(RestorePlan plan)
    {
        var startedAt = plan.Inventory;
        var parts = new PartCatalog(modules);
        var hosts = inventory.WithHostsOf(startedAt).Hosts;
        var isSame =
            startedAt.Cluster == inventory.Cluster
            && startedAt.Hosts.Select(Place).SequenceEqual(hosts.Select(Place))
            && !parts.PlacedIn(startedAt).Except(parts.PlacedIn(inventory)).Any();
        var reached = startedAt.Hosts.Zip(hosts, (host, here) => host with { Kind = here.Kind, Ssh = here.Ssh });
        return Apply(
                isSame ? startedAt with { Hosts = [.. reached] } : null,
                (module, planned) => module.TakeOver(planned, inventory)
            )
            ?? throw new DrException(
                ErrorCode.Usage,
                $"{plan.Run} restores onto other machines than this inventory names",
                "use the inventory with which it was started; only this machine's connection settings and local file paths may differ"
            );
    }

    private Inventory? Apply(Inventory? start, Func<ISourceModule, Inventory, Inventory?> change) =>
        modules.Aggregate(start, (planned, module) => planned is null ? null : change(module, planned));

    private static (string, string, string) Place(HostEntry host) => (host.Name, host.Address, host.Directory);

    private sealed record FoundCopy(HostEntry Entry, TimeSpan Age, RunCopy Copy);
}
