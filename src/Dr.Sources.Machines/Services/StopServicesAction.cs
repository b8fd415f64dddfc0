using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Services;

/// <summary>
/// Stops a host's services in reverse order, and disables them so that a reboot does not start them early. If etcd is being restored,
/// the run fails if an API server still responds.
/// </summary>
internal sealed class StopServicesAction(HostSet hosts) : IStepAction
{
    public string Name => ServicesSteps.Stop;

    // Hours may pass before a resume, and a user or another tool may have started the services again.
    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = context.Plan.Inventory.Host(context.Step.Host!);
        var groups = context.Plan.Inventory.RequiredServices.Groups;
        if (context.HadStarted(ServicesSteps.Start))
        {
            // By now everything except Rancher's database is restored and serving. A Rancher started in the meantime would write to that database.
            if (
                context.Plan.Steps.LastOrDefault(step => step.Part == RestoreParts.MySql) is { } last
                && !context.HadEnded(last.Id)
            )
            {
                await StopAsync(entry, ServicesSteps.OfRancherAlone(entry, groups), cancellationToken);
            }

            return StepOutcome.Of("already restarted");
        }

        await StopAsync(entry, ServicesSteps.On(entry, groups), cancellationToken);
        // Static pods keep running after the kubelet stops, and an API server would write its cached state into the restored data.
        if (context.Plan.Parts.Contains(RestoreParts.Etcd) && ApiServerOf(entry, context.Plan) is { } url)
        {
            await RefuseAnswerAsync(entry, url, cancellationToken);
        }

        return StepOutcome.Of("none of them runs");
    }

    private async Task StopAsync(HostEntry entry, ServiceNames services, CancellationToken cancellationToken)
    {
        foreach (var (tool, names) in ServiceTool.For(services).Reverse())
        {
            var stop = HostCommand.Syncing(tool.Stop, [.. names.Reverse()]);
            await hosts[entry.Name].RequireAsync($"stop {string.Join(", ", names)}", stop, cancellationToken);
        }
    }

    /// <summary>Null if the host has no API server, or if the readiness URL may belong to another host.</summary>
    private static Uri? ApiServerOf(HostEntry entry, RestorePlan plan) =>
        plan
            .Inventory.RequiredServices.Groups.Where(group =>
                group.Role == RoleNames.Master && entry.Roles.Contains(group.Role)
            )
            .Where(group => group.Ready?.Contains("{address}", StringComparison.Ordinal) == true)
            .Select(group => group.ReadyOn(entry))
            .FirstOrDefault();

    private static async Task RefuseAnswerAsync(HostEntry entry, Uri url, CancellationToken cancellationToken)
    {
        using var client = new ReadinessProbe();
        if (await client.IsAnsweredAsync(url, cancellationToken))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"{url} still answers, though all services of {entry.Name} are stopped: an API server is still running there",
                "stop the containers of its control plane there (`docker ps` or `crictl ps` names them): static pods outlive their kubelet, "
                    + "unless `docker` comes before `kubelet` in the inventory's units, or their manifests were moved away first"
            );
        }
    }
}
