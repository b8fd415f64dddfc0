using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.History.Undo;

/// <summary>Decides for which commands the report of a request accounts.</summary>
internal sealed class Incidents(TargetedRequest request, IReadOnlyList<ObjectSelection> items)
{
    // Without --before-deletion, a user who names one object has not asked for the rest of its command.
    private IEnumerable<int> Accounted =>
        Enumerable
            .Range(0, items.Count)
            .Where(item =>
                request.Options.As is null && (request.State.BeforeDeletion || !items[item].IsOfSingleObjects)
            );

    /// <summary>Adds their side effects to a choice.</summary>
    public static async Task AccountAsync(
        List<Incident> incidents,
        Timeline timeline,
        ObjectChoice choice,
        StateDecoder decoder,
        CancellationToken cancellationToken
    )
    {
        foreach (var incident in incidents)
        {
            await decoder.UnlockChangesAsync(timeline, [.. incident.Times], cancellationToken);
            new SideEffectSearch(timeline, incident, choice).AddAll();
        }
    }

    /// <param name="mistakes">By item.</param>
    public List<Incident> Of(IReadOnlyList<Mistake?> mistakes) =>
        request.State.BeforeDeletion
            ? [.. Accounted.Select(item => mistakes[item]).OfType<Mistake>().Select(Incident.Of)]
            : [];

    /// <param name="source">A state that the user has named.</param>
    public List<Incident> Since(Timeline timeline, RestoreSource.FromPoint source)
    {
        var order = timeline.OrderAfter(source.Replays.GetValueOrDefault(RestoreParts.Etcd)?.End, source.Point.Id);
        var time = source.At ?? source.Point.StartedAt;
        return [.. Accounted.Select(item => Incident.Since(timeline, item, order, time, request.Options.Overwrite))];
    }
}
