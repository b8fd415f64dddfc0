using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Segments;

namespace Dr.Application.Recovery;

/// <summary>Resolves the request of a restore into the items of its plan. Pure.</summary>
internal static class RequestedItems
{
    /// <param name="parts">Those of the plan, each with the source that it reads.</param>
    /// <param name="requested">The parts that the inventory and the options ask for, whether or not the source holds them.</param>
    /// <exception cref="DrException">Nothing that was asked for can be reached.</exception>
    public static RestorePlan Add(
        RestorePlan plan,
        RestoreSource source,
        PartCatalog catalog,
        IReadOnlyList<(IRestorePart Part, RestoreSource Source)> parts,
        IEnumerable<string> requested
    )
    {
        var items = parts
            .SelectMany(pair => pair.Part.Items(plan, pair.Source).Select(item => InDoubt(item, pair.Source)))
            .ToList();
        if (source is not RestoreSource.FromPoint point)
        {
            return plan with { Items = items };
        }
        items =
        [
            .. items.Select(item => AtMoment(item, point)),
            .. point.Request.Lacking.Where(lacking => items.Exists(item => item.Part == lacking.Part)),
            .. requested
                .Except(catalog.HeldBy(point))
                .Where(part => catalog[part].IsStored)
                .Select(part =>
                    new RestoreItem(part, part).AtBest(ItemState.NotRestored, "the point does not hold it")
                ),
        ];
        RefuseUnreachable(items, point);
        return plan with
        {
            Items = items,
            Notices =
            [
                .. plan.Notices,
                .. parts.SelectMany(pair => DoubtsOf(pair.Source)),
                .. NewerChanges(plan, point),
                .. PointFindings.OfChoice(point),
                .. point.Request.NewerCopies,
            ],
        };
    }

    private static IReadOnlyList<Finding> DoubtsOf(RestoreSource source) =>
        (source as RestoreSource.FromPoint)?.SandboxFindings ?? [];

    private static RestoreItem InDoubt(RestoreItem item, RestoreSource source) =>
        DoubtsOf(source).FirstOrDefault(finding => finding.IsDegrading) is { } doubt
            ? item.AtBest(ItemState.NotChecked, doubt.Message)
            : item;

    private static RestoreItem AtMoment(RestoreItem item, RestoreSource.FromPoint source)
    {
        if (
            item is { Moment: not null, HasOwnLog: false }
            && source.Request.Moments.TryGetValue(item.Part, out var moment)
        )
        {
            item =
                item.State == ItemState.Older || moment.ExactItems is not null
                    ? item
                    : item with
                    {
                        Moment = moment.Reached,
                    };
            item =
                moment.Shortfall is null || moment.ExactItems?.Contains(item.Name) == true
                    ? item
                    : item.AtBest(ItemState.Older, moment.Of(item.Name).Shortfall ?? moment.Shortfall);
        }
        if (
            item.Moment is not null
            && source.Request.NewerCopies.FirstOrDefault(finding => finding.IsDegrading) is { } newer
        )
        {
            item = item.AtBest(ItemState.Older, $"{newer.Message}; {newer.Hint}");
        }

        return source.Point.Unusable.Contains(item.Part)
            ? item.AtBest(
                ItemState.NotChecked,
                "the point was taken during an unfinished restore, so data may be missing"
            )
            : item;
    }

    private static void RefuseUnreachable(List<RestoreItem> items, RestoreSource.FromPoint source)
    {
        if (items.Count > 0 && items.TrueForAll(item => item.State == ItemState.NotRestored))
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot restore {items[0]}: {items[0].Reason}",
                "run `dr-restore list`, and choose another point"
            );
        }
        var data = items.Where(item => item.Moment is not null).Select(item => item.Part).Distinct().ToList();
        if (
            source.Request.IsExactMoment
            && data.Count > 0
            && data.TrueForAll(part =>
                !source.Replays.ContainsKey(part)
                && source.Request.Moments[part] is { Shortfall: not null, ExactItems: null }
            )
        )
        {
            throw new DrException(
                ErrorCode.NoSuchPoint,
                $"cannot restore {string.Join(" and ", data)} to {RestoreMoment.Text(source.At!.Value)}: {source.Request.Moments[data[0]].Shortfall}",
                $"for the data of {RestoreMoment.Text(source.Point.StartedAt)}, restore the point {source.Point.Id} without --at"
            );
        }
    }

    private static IEnumerable<Finding> NewerChanges(RestorePlan plan, RestoreSource.FromPoint source) =>
        from newer in source.Request.NewerChanges
        where plan.Parts.Contains(newer.Key)
        select new Finding(
            Severity.Notice,
            Codes.Continuous.NewerChanges,
            newer.Key,
            $"the store has changes up to {RestoreMoment.Text(newer.Value)}, which this run does not restore",
            "to include them, add `--at now`"
        );
}
