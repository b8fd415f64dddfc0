using Dr.Distributions.Planning;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Keys.Planning;
using Dr.Sources.Machines.Planning;

namespace Dr.Application.Recovery;

/// <summary>Locks the hosts against a second run, with a file on each host that the first run creates.</summary>
internal sealed class ClaimAction(HostSet hosts, TimeProvider clock) : IStepAction
{
    // These steps are not repeated, so a replacement machine lacks what they wrote. A member that joined and then lost its data would
    // vote against what it had agreed to.
    private static readonly string[] s_lasting =
    [
        KeysSteps.Place,
        DistributionSteps.Prepare,
        EtcdSteps.Restore,
        MemberSteps.Start,
        ServicesSteps.Start,
    ];

    public string Name => HostSteps.Claim;

    // A run that has released its hosts must not touch them again while another run holds them.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var plan = context.Plan;
        // A resume continues without workers that have failed since the preflight. Later steps skip the hosts that are reported here.
        IReadOnlyList<Finding> dead = context.Before is null ? [] : await DeadWorkersAsync(plan, cancellationToken);
        var entries = plan.Hosts.ExceptBy(dead.Select(reported => reported.Subject), host => host.Name).ToList();
        // Writing starts here, and keys must not be placed on the wrong machine.
        await HostIdentity.RefuseOthersAsync(hosts, plan.Inventory with { Hosts = entries }, cancellationToken);
        await RefuseEndedAsync(context, entries, cancellationToken);
        var claim = new HostClaim(plan.Run, clock.GetUtcNow(), HostClaim.NameFor(plan));
        var folder = new RunFolder(context.Folder);
        var taken = new List<HostEntry>();
        try
        {
            // Claimed sequentially in a fixed order, so that one of two competing runs gets all hosts.
            foreach (var entry in entries.OrderBy(host => host.Name, StringComparer.Ordinal))
            {
                if (await ClaimAsync(entry, claim, folder, cancellationToken))
                {
                    taken.Add(entry);
                }
            }

            // Checked here because services are stopped next.
            await RestoredData.RequireAsync(hosts, context, cancellationToken);
        }
        catch
        {
            // A partial claim is useless to this run and would block the next one.
            await Task.WhenAll(taken.Select(entry => GiveBackAsync(entry, claim)));
            throw;
        }

        return StepOutcome.Of($"{entries.Count} hosts claimed", dead);
    }

    private async Task<IReadOnlyList<Finding>> DeadWorkersAsync(RestorePlan plan, CancellationToken cancellationToken)
    {
        var reported = await Task.WhenAll(
            plan.Hosts.Where(host => host.IsSpare).Select(host => FindDeadAsync(plan.Run, host, cancellationToken))
        );
        return [.. reported.OfType<Finding>()];
    }

    private async Task<Finding?> FindDeadAsync(RunId run, HostEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            await FindClaimAsync(entry, cancellationToken);
            return null;
        }
        catch (HostException exception)
        {
            return WithoutDeadWorkers.NotReady(run, entry, exception);
        }
    }

    // Claims are removed when a run ends. If they are gone from all hosts early, the run was finished elsewhere and the hosts now run the
    // restored cluster. A single host may have been replaced, provided that this run had put nothing on it. An in-place run that never
    // claimed its hosts cannot be resumed either: the cluster that it was to replace looks the same as one that was restored since.
    private async Task RefuseEndedAsync(
        StepContext context,
        IReadOnlyList<HostEntry> entries,
        CancellationToken cancellationToken
    )
    {
        var wasOurs = context.HadEnded(context.Step.Id);
        var isReleasing = context.Earlier.Any(entry => entry.Step is EtcdSteps.Release or HostSteps.Release);
        // A run of a batch that has failed leaves its hosts to the next application.
        if (
            isReleasing
            || context.Plan.Batch is not null
            || !(wasOurs || (context.Plan.Kind.StopsOldCluster && context.Earlier.Count > 0))
        )
        {
            return;
        }

        var claims = await Task.WhenAll(entries.Select(entry => FindClaimAsync(entry, cancellationToken)));
        if (claims.All(claim => claim is null))
        {
            throw new DrException(
                ErrorCode.Failed,
                wasOurs
                    ? $"no host is claimed by {context.Plan.Run} any more: another machine has finished it, or it was abandoned"
                    : $"{context.Plan.Run} never claimed its hosts: another run may have restored a cluster on them since",
                "find out who continued it, and check the cluster; to restore again, start a new run"
            );
        }

        var others = entries.Zip(claims).Where(pair => pair.Second is null);
        if (others.Select(pair => pair.First).FirstOrDefault(host => HadWork(context, host)) is { } other)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{other.Name} was replaced or wiped: it has no claim of {context.Plan.Run}, and the files that this run put there are gone",
                // The run appends its resume hint, which fits the last of these options.
                $"abandon this run: remove {HostSteps.ClaimFile(other)} on the other hosts, then start a new run, or use `dr-restore replace` if etcd is serving; "
                    + "if only the claim was lost, copy it there from another host"
            );
        }
    }

    private static bool HadWork(StepContext context, HostEntry host)
    {
        var isMember = context.Plan.Inventory.Etcd?.Members.Any(member => member.Host == host.Name) == true;
        return context
            .Plan.Steps.Where(step =>
                step.Action == EtcdSteps.Stage ? isMember : step.Host == host.Name && s_lasting.Contains(step.Action)
            )
            // Steps that skipped a failed worker are done on its replacement.
            .Any(step =>
                (context with { Step = step }).Before is { } outcome
                && WithoutDeadWorkers.LeftOut(host, [outcome]) is null
            );
    }

    private async Task GiveBackAsync(HostEntry entry, HostClaim claim)
    {
        try
        {
            // The user may have abandoned this run in the meantime and started another.
            if (HostClaim.Parse(await FindClaimAsync(entry, CancellationToken.None)) == claim)
            {
                await new HostFiles(hosts[entry.Name]).RemoveAsync(HostSteps.ClaimFile(entry), CancellationToken.None);
            }
        }
        catch (HostException)
        {
            // The next run reports the claim and how to remove it.
        }
    }

    /// <returns>Whether it was free.</returns>
    private async Task<bool> ClaimAsync(
        HostEntry entry,
        HostClaim claim,
        RunFolder folder,
        CancellationToken cancellationToken
    )
    {
        var files = new HostFiles(hosts[entry.Name]);
        if (await files.TryCreateAsync(HostSteps.ClaimFile(entry), claim.ToText(), cancellationToken))
        {
            return true;
        }

        var held = HostClaim.Parse(await FindClaimAsync(entry, cancellationToken));
        if (held?.Run != claim.Run)
        {
            throw HostClaim.Held(entry, held);
        }

        if (held.TookFrom(claim.By, folder))
        {
            throw new LeaseHeldException(
                $"{held.By} has taken {claim.Run} over, since {held.At:u}",
                $"continue there; to take it back, remove {folder.Path} here, then run `dr-restore resume {claim.Run} --inventory FILE`"
            );
        }

        // A host that the takeover did not reach still names the machine that started the run.
        if (held.By != claim.By)
        {
            await claim.WriteAsync(hosts[entry.Name], entry, cancellationToken);
        }

        return false;
    }

    private Task<string?> FindClaimAsync(HostEntry entry, CancellationToken cancellationToken) =>
        new HostFiles(hosts[entry.Name]).FindAsync(HostSteps.ClaimFile(entry), cancellationToken);
}
