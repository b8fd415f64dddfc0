using Dr.Modules.Browsing;

namespace Dr.History.Changes;

/// <summary>
/// Finds the commands of Helm among the changes of one release. Helm writes the record of a revision first, again before each hook, and
/// last. So the order of the writes shows a command even if the records are encrypted. Pure.
/// </summary>
/// <param name="changes">Oldest first: those of the release, and those of its namespace that may belong to it.</param>
internal sealed class ReleaseHistory(List<HistoryChange> changes)
{
    // Between two requests of Helm, if it waits for nothing.
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    // Three times Helm's default timeout. A later write of an encrypted record is something else, such as a key rotation.
    private static readonly TimeSpan s_longestWait = TimeSpan.FromMinutes(15);

    /// <summary>The commands of all releases, each with its changes. If two overlap, both may have the same hook or Secret.</summary>
    /// <param name="all">Oldest first.</param>
    public static IEnumerable<(HelmOperation Operation, List<HistoryChange> Changes)> Find(
        IEnumerable<HistoryChange> all
    )
    {
        var written = all.Where(change => change is { IsCompared: false, IsRoutine: false, IsOfController: false })
            .Index()
            .Where(pair => pair.Item.Origin is { Release: not null } or { IsHook: true } or { IsEncrypted: true })
            .ToLookup(pair => pair.Item.Origin.Release ?? pair.Item.Namespace);
        return from release in written
            where release.Any(pair => pair.Item.IsHelmRecord)
            let candidates = release.Concat(written[release.Key!.Split('/')[0]]).OrderBy(pair => pair.Index)
            from command in new ReleaseHistory([.. candidates.Select(pair => pair.Item)]).Commands()
            select command;
    }

    private IEnumerable<(HelmOperation, List<HistoryChange>)> Commands()
    {
        for (var index = 0; index < changes.Count; index++)
        {
            if (CommandAt(index) is not { } command)
            {
                continue;
            }

            var record = changes[index].Origin;
            var end = command == HelmCommand.Uninstall ? EndOfUninstall(index) : EndOfDeployment(index);
            var own = changes[StartOf(index, command)..(end + 1)];
            HelmOperation operation =
                command == HelmCommand.Uninstall
                    ? new(command, record.Release!, record.Revision, null)
                    : new(
                        command,
                        record.Release!,
                        command == HelmCommand.Install ? null : record.Revision - 1,
                        record.Revision
                    )
                    {
                        Status = own.Last(change => change.Origin.Revision == record.Revision).Origin.Status,
                    };
            yield return (operation, own);
            index = end;
        }
    }

    private HelmCommand? CommandAt(int index) =>
        (changes[index].Change, changes[index].Origin) switch
        {
            (_, { Revision: null } or { IsRestored: true }) => null,
            (ChangeType.Created, { Status: "pending-install" }) => HelmCommand.Install,
            (ChangeType.Created, { Status: "pending-upgrade" }) => HelmCommand.Upgrade,
            (ChangeType.Created, { Status: "pending-rollback" }) => HelmCommand.Rollback,
            (ChangeType.Changed, { Status: "uninstalling" }) => HelmCommand.Uninstall,
            (ChangeType.Created, { IsEncrypted: true } record) when !IsFollowedByRestore(index) => record.Revision == 1
                ? HelmCommand.Install
                : HelmCommand.UpgradeOrRollback,
            (ChangeType.Changed, { IsEncrypted: true }) when IsFollowedByRemoval(index) => HelmCommand.Uninstall,
            _ => null,
        };

    // Dr writes the Secrets before all other objects.
    private bool IsFollowedByRestore(int index) =>
        changes.Skip(index).FirstOrDefault(change => !change.Origin.IsEncrypted) is { Origin.IsRestored: true };

    // An upgrade that drops objects continues to change the previous record.
    private bool IsFollowedByRemoval(int index)
    {
        var next = changes.FindIndex(index + 1, change => change.IsHelmRecord);
        if (next < 0 || !FollowsAtOnce(index + 1))
        {
            return false;
        }

        var objects = changes[(index + 1)..next].FindAll(change => !change.Origin.IsHook);
        return objects.Count > 0
            && objects.TrueForAll(change => change.Change == ChangeType.Deleted)
            && (changes[next].Change == ChangeType.Deleted || changes[next].Name == changes[index].Name);
    }

    // With --history-max, an upgrade begins by deleting the oldest records.
    private int StartOf(int index, HelmCommand command)
    {
        while (
            command is not (HelmCommand.Install or HelmCommand.Uninstall)
            && FollowsAtOnce(index)
            && IsRecordDeletion(index - 1)
        )
        {
            index--;
        }

        return index;
    }

    private int EndOfDeployment(int start)
    {
        var end = start;
        var hasSuperseded = false;
        foreach (var index in RecordWritesAfter(start))
        {
            var change = changes[index];
            if (change.Change == ChangeType.Deleted || (!hasSuperseded && CommandAt(index) is not null))
            {
                break;
            }

            if (change.Name != changes[start].Name)
            {
                hasSuperseded = true;
                continue;
            }

            end = index;
            if (hasSuperseded || change.Origin.Status is "deployed" or "failed")
            {
                return end;
            }
        }

        return end > start && changes[end].Origin.IsEncrypted ? end : EndOfBurst(end);
    }

    private int EndOfUninstall(int start)
    {
        var end = start;
        foreach (var index in RecordWritesAfter(start))
        {
            end = index;
            if (changes[index].Origin.Status == "uninstalled")
            {
                break;
            }
        }

        return end > start ? end : EndOfBurst(end);
    }

    // Helm was killed, or still waits.
    private int EndOfBurst(int index)
    {
        while (FollowsAtOnce(index + 1) && !changes[index + 1].IsHelmRecord)
        {
            index++;
        }

        return index;
    }

    /// <summary>Up to the next revision, or to a restore.</summary>
    private IEnumerable<int> RecordWritesAfter(int start) =>
        Enumerable
            .Range(start + 1, changes.Count - start - 1)
            .TakeWhile(index =>
                changes[index]
                    is not (
                        { IsHelmRecord: true, Change: ChangeType.Created }
                        or { IsHelmRecord: true, Origin.IsRestored: true }
                    )
            )
            .TakeWhile(index =>
                !changes[start].Origin.IsEncrypted || changes[index].Time - changes[start].Time <= s_longestWait
            )
            .Where(index => changes[index].IsHelmRecord);

    private bool IsRecordDeletion(int index) => changes[index] is { IsHelmRecord: true, Change: ChangeType.Deleted };

    private bool FollowsAtOnce(int index) =>
        index > 0 && index < changes.Count && changes[index].Time - changes[index - 1].Time <= s_pause;
}
