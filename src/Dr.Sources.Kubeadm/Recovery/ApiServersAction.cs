using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Waits until every new API server answers <c>/readyz</c>. One is enough to continue; the verification reports the others.</summary>
internal sealed class ApiServersAction(KubeadmSession session) : IStepAction
{
    public string Name => KubeadmSteps.ApiServers;

    public bool RerunOnResume => true;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var planes = KubeadmSteps.NodesOf(context.Plan).Where(KubeadmSteps.IsControlPlane).ToList();
        var problems = await Task.WhenAll(
            planes.Select(host =>
                context
                    .Ended[RestoreStep.IdOn(host.Name, KubeadmSteps.ControlPlane)]
                    .Findings.FirstOrDefault(finding => finding.IsDegrading)
                    is { } failed
                    ? Task.FromResult<string?>(failed.Message)
                    : new Poll(session.Clock, session.Settings.ReadyTimeout).UntilAsync(
                        () => FindProblemAsync(host, cancellationToken),
                        problem => problem is null,
                        cancellationToken
                    )
            )
        );
        var ready = planes.Zip(problems).Where(pair => pair.Second is null).Select(pair => pair.First.Name).ToList();
        return ready.Count > 0
            ? StepOutcome.With($"{ready.Count} of {planes.Count} ready", new ReadyApiServers(ready), [])
            : throw new DrException(
                ErrorCode.Failed,
                $"no API server became ready: {problems[0]}",
                $"read /var/log/pods/kube-system_kube-apiserver-*/*/*.log on {planes[0].Name}, and fix the cause"
            );
    }

    private async Task<string?> FindProblemAsync(HostEntry host, CancellationToken cancellationToken)
    {
        try
        {
            using var api = await session.ConnectAsync(host, cancellationToken);
            await api.AnswerAsync(
                ApiRequest.Get("check the readiness", ApiPath.Readiness) with
                {
                    OutageTimeout = TimeSpan.Zero,
                },
                cancellationToken
            );
            return null;
        }
        catch (ClusterException exception)
        {
            return exception.Message;
        }
    }
}

internal sealed record ReadyApiServers(IReadOnlyList<string> Hosts);
