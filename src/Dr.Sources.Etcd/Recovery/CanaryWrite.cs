using Dr.Errors;
using Dr.Findings;
using Dr.Recovery;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Writes one key through one member, reads it back from every member's own store, removes it.</summary>
internal sealed class CanaryWrite(RestorePlan plan, IReadOnlyList<RestoredMember> healthy, TimeProvider clock)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    // Outside /registry, so that no API server sees it.
    private readonly ByteString _key = ByteString.CopyFromUtf8($"dr/canary/{plan.Run}");
    private readonly ByteString _value = ByteString.CopyFromUtf8($"{plan.Run}");

    public async Task RunAsync(
        IReadOnlyList<string> alarms,
        List<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        if (alarms.Contains("NOSPACE"))
        {
            findings.Add(
                new Finding(
                    Severity.Warning,
                    Codes.Etcd.CanarySkipped,
                    "etcd",
                    "the test write was skipped: the NOSPACE alarm blocks all writes",
                    $"disarm the alarm, then {plan.HowToRepeat("verifies again")}"
                )
            );
            return;
        }

        try
        {
            await healthy[0].Connection.PutAsync(new PutRequest { Key = _key, Value = _value }, cancellationToken);
            var seen = await Task.WhenAll(healthy.Select(member => SeesAsync(member, cancellationToken)));
            findings.AddRange(healthy.Where((_, index) => !seen[index]).Select(member => Unseen(member)));
            await healthy[0].Connection.DeleteAsync(new DeleteRangeRequest { Key = _key }, cancellationToken);
        }
        catch (DrException exception)
        {
            findings.Add(Finding.Of(Severity.Critical, Codes.Etcd.CanaryFailed, "etcd", exception));
        }
    }

    private async Task<bool> SeesAsync(RestoredMember member, CancellationToken cancellationToken)
    {
        var read = new RangeRequest { Key = _key, Serializable = true };
        return await new Poll(clock, s_timeout, s_pause).UntilAsync(
            async () =>
                (await member.Connection.RangeAsync(read, cancellationToken)).Kvs.Any(pair => pair.Value == _value),
            cancellationToken
        );
    }

    private static Finding Unseen(RestoredMember member) =>
        new(
            Severity.Critical,
            Codes.Etcd.CanaryUnseen,
            member.Entry.Name,
            $"{member.Entry.Name} does not have a key that was written {s_timeout.TotalSeconds:0} s ago",
            "check its log and the network between the members"
        );
}
