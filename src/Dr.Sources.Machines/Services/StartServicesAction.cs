using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Services;

/// <summary>Starts the services of a role on a host, one after the other, and waits until the host is ready.</summary>
internal sealed class StartServicesAction(HostSet hosts, TimeProvider clock) : IStepAction
{
    private const string NotReadyText = "not ready";
    private const int LogLines = 15;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    // Most programs that cannot run exit within two seconds. A service with a readiness URL is probed instead.
    private const int ChecksWithoutProbe = 4;

    public string Name => ServicesSteps.Start;

    public string Phase => Phases.Start;

    // A resume retries services that were not ready, or were not started because of damaged data. Started ones are left alone.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (context.Before is { } before && !IsNotReady(before))
        {
            return before;
        }

        var entry = context.Plan.Inventory.Host(context.Step.Host!);
        // Only Rancher uses the database, and damage to it may be found at any time while the other services start.
        var data = context.Ended.Where(ended =>
            !ended.Key.StartsWith($"{RestoreParts.MySql}/", StringComparison.Ordinal)
            || ServicesSteps.StartsRancher(context.Step)
        );
        if (data.SelectMany(ended => ended.Value.Findings).FirstOrDefault(finding => finding.IsDamage) is { } damage)
        {
            return StepOutcome.Of("not started", [NotStarted(entry, damage)]);
        }

        return await StartAsync(context, entry, cancellationToken);
    }

    // A service that runs on damaged data spreads the damage, and users assume that the restore succeeded.
    private static Finding NotStarted(HostEntry entry, Finding damage) =>
        new(
            Severity.Critical,
            Codes.Services.NotStarted,
            entry.Name,
            $"nothing was started on {entry.Name}: {damage.Message}",
            "restore another point; or start the services there by hand, if you are sure that the data is usable"
        );

    private static bool IsNotReady(StepOutcome? outcome) =>
        outcome?.Findings.Any(finding => finding.Code is Codes.Services.NotReady or Codes.Services.NotStarted) == true;

    private async Task<StepOutcome> StartAsync(
        StepContext context,
        HostEntry entry,
        CancellationToken cancellationToken
    )
    {
        var groups = context.Plan.Inventory.RequiredServices.Groups;
        var group = groups.Single(group => StartOf(group) == context.Step.Id);
        var reported = new List<Finding>();
        await TryAsync(group, () => StartGroupAsync(context, entry, group, cancellationToken));
        // Restarting Docker kills the containers of earlier groups, such as an API server that was already ready.
        var shaken = group.Names.StartsDocker ? groups.TakeWhile(earlier => earlier != group) : [];
        foreach (var earlier in shaken.Where(earlier => entry.Roles.Contains(earlier.Role)))
        {
            // A group that was not ready before has already been reported.
            if (!IsNotReady(context.Ended.GetValueOrDefault(StartOf(earlier))))
            {
                await TryAsync(earlier, () => AwaitAsync(entry, earlier, cancellationToken));
            }
        }

        return reported.Count == 0
            ? StepOutcome.Of(group.ReadyOn(entry) is { } ready ? $"{ready} answers" : "all of them run")
            : StepOutcome.Of(NotReadyText, reported);

        string StartOf(ServiceGroup one) => ServicesSteps.StartOf(one.Role, entry.Name);

        // The cluster works without a worker and without Rancher, so their failure must not block later steps.
        async Task TryAsync(ServiceGroup tried, Func<Task> act)
        {
            try
            {
                await act();
            }
            catch (DrException exception) when (tried.Role is RoleNames.Worker or RoleNames.Rancher)
            {
                reported.Add(WithoutDeadWorkers.NotReady(context.Plan.Run, entry, exception));
            }
        }
    }

    private async Task StartGroupAsync(
        StepContext context,
        HostEntry entry,
        ServiceGroup group,
        CancellationToken cancellationToken
    )
    {
        // A service that was only slow is not restarted, since it would be slow again. A skipped worker is, because its keys have changed.
        var wasSlow =
            context.Attempt > 1
            && context.Before?.Text is null or NotReadyText
            && await IsReadyAsync(entry, group, cancellationToken);
        var names = ServicesSteps.ToStart(context, group);
        await ServiceTool.StartAsync(hosts[entry.Name], names, reconnect: !wasSlow, cancellationToken);
        await AwaitAsync(entry, group, cancellationToken);
    }

    private async Task<bool> IsReadyAsync(HostEntry entry, ServiceGroup group, CancellationToken cancellationToken)
    {
        using var probe = new ReadinessProbe();
        return group.ReadyOn(entry) is { } url
            ? await probe.AskAsync(url, cancellationToken) is null
            : (await InspectAsync(entry, group, cancellationToken)).Failed is null;
    }

    private async Task AwaitAsync(HostEntry entry, ServiceGroup group, CancellationToken cancellationToken)
    {
        using var probe = new ReadinessProbe();
        var poll = new Poll(clock, group.Within, s_pause);
        var checks = 0;
        var before = "";
        while (true)
        {
            var answer = group.ReadyOn(entry) is { } url ? await probe.AskAsync(url, cancellationToken) : null;
            // A successful start does not mean much: the program may exit a moment later.
            var (seen, failed, isFinal) = await InspectAsync(entry, group, cancellationToken);
            checks = answer is null && failed is null && (checks == 0 || seen == before) ? checks + 1 : 0;
            before = seen;
            if (checks > (group.Ready is null ? ChecksWithoutProbe : 0))
            {
                return;
            }

            if (isFinal || !await poll.NextAsync(cancellationToken))
            {
                throw await NotReadyAsync(entry, group, answer, failed, poll.Elapsed, cancellationToken);
            }
        }
    }

    /// <summary>The running instances, the first service that is not running, and whether it has failed permanently.</summary>
    private async Task<(string Seen, string? Failed, bool IsFinal)> InspectAsync(
        HostEntry entry,
        ServiceGroup group,
        CancellationToken cancellationToken
    )
    {
        var lines = new List<string>();
        foreach (var (tool, names) in ServiceTool.For(group.Names))
        {
            var inspection = HostCommand.Shell(tool.Status, names);
            var message = await hosts[entry.Name].RequireAsync("check the services", inspection, cancellationToken);
            lines.AddRange(message.Split('\n'));
        }

        return (
            string.Join('\n', lines),
            Named(ServiceTool.GivenUp) ?? Named(ServiceTool.Failed),
            Named(ServiceTool.GivenUp) is not null
        );

        string? Named(string word) =>
            lines.Find(line => line.StartsWith(word, StringComparison.Ordinal))?[word.Length..];
    }

    private async Task<DrException> NotReadyAsync(
        HostEntry entry,
        ServiceGroup group,
        string? answer,
        string? failed,
        TimeSpan waited,
        CancellationToken cancellationToken
    )
    {
        var services = ServiceTool.For(group.Names);
        var name = failed ?? services[^1].Names[^1];
        var tool = services.First(service => service.Names.Contains(name)).Tool;
        var log = await hosts[entry.Name].RunAsync(HostCommand.Shell(tool.Log, name, $"{LogLines}"), cancellationToken);
        var url = group.ReadyOn(entry);
        var isRunning = failed is null && answer is not null;
        // Points do not include the database account, and Rancher never becomes ready without it.
        var account = group.Role == RoleNames.Rancher ? " (does a new database server lack its account?)" : "";
        var what = isRunning ? $"{url} {answer}" : $"{name} does not stay up";
        var others = isRunning
            ? $", or wait until {url} answers if it is only slow, or correct `ready` in the inventory and add `--inventory FILE`"
            : "";
        return new DrException(
            ErrorCode.Failed,
            $"{group.Role} on {entry.Name} is not ready after {waited.TotalSeconds:0} s: {what}. The end of the log of {name}:\n{log.Output.TrimEnd()}",
            $"fix {name} there{account}{others}"
        );
    }
}
