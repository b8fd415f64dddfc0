using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Watches from the last revision that a client of the old cluster may have: after a bump this must be refused as compacted.</summary>
internal sealed class OldWatch(RestorePlan plan, ExpectedState expected, RestoredMember member, TimeProvider clock)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    public async Task RunAsync(List<Finding> findings, CancellationToken cancellationToken)
    {
        try
        {
            if (plan.RequiredEtcd.BumpRevision > 0 && !await IsRefusedAsync(cancellationToken))
            {
                findings.Add(
                    Finding($"a watch from revision {expected.Revision + 1} of the old cluster is not refused")
                );
            }
        }
        catch (DrException exception)
        {
            findings.Add(Finding(exception.Message));
        }
    }

    private async Task<bool> IsRefusedAsync(CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_timeout, clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var key = ByteString.CopyFromUtf8("/registry/");
        try
        {
            await foreach (
                var answer in member.Connection.WatchAsync(
                    new() { Key = key, StartRevision = expected.Revision + 1 },
                    stop.Token
                )
            )
            {
                if (answer.Canceled)
                {
                    return answer.CompactRevision > expected.Revision;
                }
            }

            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private static Finding Finding(string message) =>
        new(
            Severity.Critical,
            Codes.Etcd.OldWatch,
            "etcd",
            message,
            "restart everything that watches the cluster: API servers first, then controllers and kubelets"
        );
}
