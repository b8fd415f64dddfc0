using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Planning;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Verifies the healthy members of a restored cluster against the snapshot file.</summary>
/// <param name="findings">Receives the problems found.</param>
internal sealed class ClusterExamination(
    RestorePlan plan,
    ExpectedState expected,
    IReadOnlyList<RestoredMember> healthy,
    List<Finding> findings,
    TimeProvider clock
)
{
    private const long SlowestHashedBytesPerSecond = 50_000_000;
    private static readonly ByteString s_all = ByteString.CopyFrom(0);

    /// <summary>The result of an earlier process that found all members to match the file; null if there is none.</summary>
    public EtcdObservation? Proven { get; init; }

    public async Task<EtcdObservation> RunAsync(CancellationToken cancellationToken)
    {
        var statuses = await Task.WhenAll(
            healthy.Select(member => member.Connection.GetStatusAsync(cancellationToken))
        );
        var leader = Leader(statuses);
        var revision = statuses.Min(status => status.Header.Revision);
        Revision(revision);
        // The canary is written after hashing, and its revision is above the one that the hashes cover.
        var hash = HashAsync(cancellationToken);
        var keys = TryAsync(Codes.Etcd.KeysUncounted, () => KeysAsync(cancellationToken));
        await Task.WhenAll(hash, keys);
        var alarms = await TryAsync(Codes.Etcd.AlarmsUnknown, () => AlarmsAsync(cancellationToken));
        await TryAsync(Codes.Etcd.AuthUnknown, () => AuthAsync(cancellationToken));
        await new CanaryWrite(plan, healthy, clock).RunAsync(alarms ?? [], findings, cancellationToken);
        await new OldWatch(plan, expected, healthy[0], clock).RunAsync(findings, cancellationToken);
        return new EtcdObservation(
            plan.Inventory.RequiredEtcd.Members.Count,
            healthy.Count,
            expected.Revision,
            revision,
            leader,
            await hash ? expected.Hash : null,
            await keys ?? Proven?.Keys
        );
    }

    private string? Leader(IReadOnlyList<StatusResponse> statuses)
    {
        var leaders = statuses.Select(status => status.Leader).Distinct().ToList();
        var clusters = statuses.Select(status => status.Header.ClusterId).Distinct().Count();
        if (leaders.Count == 1 && clusters == 1)
        {
            var at = statuses.ToList().FindIndex(status => status.Header.MemberId == leaders[0]);
            return at >= 0 ? healthy[at].Entry.Name : $"{leaders[0]:x16}";
        }

        Report(
            Critical(
                Codes.Etcd.LeadersDiffer,
                "etcd",
                $"the members report {leaders.Count} leaders in {clusters} clusters",
                "check the network between them"
            )
        );
        return null;
    }

    private void Revision(long revision)
    {
        var least = expected.Revision + plan.RequiredEtcd.BumpRevision;
        if (revision < least)
        {
            Report(
                Critical(
                    Codes.Etcd.RevisionLow,
                    "etcd",
                    $"the revision is {revision} and should be {least} or more",
                    "restart everything that watches the cluster"
                )
            );
        }
    }

    private async Task<bool> HashAsync(CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(healthy.Select(member => HashAsync(member, cancellationToken)));
        Report(answers.OfType<Finding>().Distinct());
        return answers.All(answer => answer is null);
    }

    private async Task<Finding?> HashAsync(RestoredMember member, CancellationToken cancellationToken)
    {
        var timeout = TimeSpan.FromSeconds(30 + (plan.RequiredEtcd.Source.LargestSize / SlowestHashedBytesPerSecond));
        try
        {
            var answer = await member.Connection.HashKvAsync(expected.HashRevision, timeout, cancellationToken);
            return answer.CompactRevision > expected.CompactRevision ? UsedSince()
                : answer.Hash == expected.Hash && answer.CompactRevision == expected.CompactRevision ? null
                : Damage(
                    Codes.Etcd.HashMismatch,
                    member.Entry.Name,
                    $"the hash of {member.Entry.Name} at revision {expected.HashRevision} is {answer.Hash} (compacted at {answer.CompactRevision}); "
                        + $"the hash of the file is {expected.Hash} (compacted at {expected.CompactRevision})",
                    "do not use this cluster; restore again, from another point if it happens again"
                );
        }
        catch (EtcdException exception) when (exception.Kind == EtcdErrorKind.Compacted)
        {
            return UsedSince();
        }
        catch (EtcdException exception) when (exception.Kind == EtcdErrorKind.FutureRevision)
        {
            return Damage(
                Codes.Etcd.HashMismatch,
                member.Entry.Name,
                $"{member.Entry.Name} does not have revision {expected.HashRevision}, at which the file ends: it holds different data",
                "do not use this cluster; restore again"
            );
        }
        catch (EtcdException exception)
        {
            return Critical(Codes.Etcd.HashUnknown, member.Entry.Name, exception.Message, exception.Hint);
        }
    }

    // An API server compacts history older than five minutes, and a resume may come later. An earlier successful verification still counts.
    private Finding? UsedSince() =>
        Proven is not null
            ? null
            : new Finding(
                Severity.Warning,
                Codes.Etcd.UsedSince,
                "etcd",
                "the cluster was used and compacted before it was proven: its data can no longer be compared with the file",
                "check the important objects with `kubectl get`; restoring again would lose all writes since the restore"
            );

    private async Task<long?> KeysAsync(CancellationToken cancellationToken)
    {
        var all = new RangeRequest
        {
            Key = s_all,
            RangeEnd = s_all,
            CountOnly = true,
            Revision = expected.HashRevision,
        };
        var count = (await healthy[0].Connection.RangeAsync(all, cancellationToken)).Count;
        if (count != expected.LiveKeys)
        {
            Report(
                Damage(
                    Codes.Etcd.KeysDiffer,
                    "etcd",
                    $"the cluster has {count} keys, the file {expected.LiveKeys}",
                    "do not use this cluster; restore again"
                )
            );
        }

        return count;
    }

    private async Task<IReadOnlyList<string>> AlarmsAsync(CancellationToken cancellationToken)
    {
        var raised = await healthy[0].Connection.ListAlarmsAsync(cancellationToken);
        var names = raised.Alarms.Select(alarm => alarm.Alarm.ToString().ToUpperInvariant()).Distinct().ToList();
        foreach (var name in names)
        {
            var known = expected.Alarms.Contains(name);
            Report(
                new Finding(
                    Severity.Warning,
                    known ? Codes.Etcd.AlarmSurvived : Codes.Etcd.AlarmRaised,
                    "etcd",
                    known
                        ? $"the alarm {name} was raised when the snapshot was taken and survives the restore"
                        : $"the restored cluster raised {name}",
                    name == "NOSPACE"
                        ? "compact and defragment if the database is full, then `etcdctl alarm disarm`; until then writes are refused"
                        : "check the members' logs before you run `etcdctl alarm disarm`"
                )
            );
        }

        return names;
    }

    private async Task<bool?> AuthAsync(CancellationToken cancellationToken)
    {
        var enabled = await healthy[0].Connection.IsAuthEnabledAsync(cancellationToken);
        if (enabled is { } known && known != expected.AuthEnabled)
        {
            Report(
                Damage(
                    Codes.Etcd.AuthDiffers,
                    "etcd",
                    $"authentication is {Word(known)}, and {Word(expected.AuthEnabled)} in the file",
                    "do not use this cluster; restore again"
                )
            );
        }

        return enabled;
    }

    private async Task<T?> TryAsync<T>(string code, Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (EtcdException exception) when (exception.Kind == EtcdErrorKind.Compacted)
        {
            // The hash check already reports this.
            return default;
        }
        catch (DrException exception)
        {
            Report(Critical(code, "etcd", exception.Message, exception.Hint));
            return default;
        }
    }

    // The hash and key checks run concurrently.
    private void Report(params IEnumerable<Finding> reported)
    {
        lock (findings)
        {
            findings.AddRange(reported);
        }
    }

    private static string Word(bool enabled) => enabled ? "on" : "off";

    private static Finding Critical(string code, string subject, string message, string hint) =>
        new(Severity.Critical, code, subject, message, hint);

    private static Finding Damage(string code, string subject, string message, string hint) =>
        Critical(code, subject, message, hint) with
        {
            IsDamage = true,
        };
}
