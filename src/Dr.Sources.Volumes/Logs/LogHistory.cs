using Dr.Pipelines.Age;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Logs;

/// <summary>Reads the events in the logs of databases. The segments that have some are linked, so it reads no others.</summary>
/// <param name="scratch">A private folder for temporary files.</param>
public sealed class LogHistory(
    SegmentReader segments,
    IReadOnlyList<Identity> identities,
    string scratch,
    TimeProvider clock
)
{
    private readonly StoredLogs _logs = new(segments, identities, scratch);
    private readonly IndexWatch _index = new(segments, clock);

    /// <summary>Waits until the logs of a namespace are stored up to a time.</summary>
    /// <returns>False if they are not.</returns>
    public Task<bool> CatchUpAsync(string space, DateTimeOffset time, CancellationToken cancellationToken) =>
        _index.AwaitAsync(
            end => end.Stream is not null && ClaimName.Of(end.Subject).Namespace == space,
            time,
            cancellationToken
        );

    /// <param name="scope"><c>NAMESPACE/CLAIM</c>, a namespace, or empty for all.</param>
    /// <exception cref="Errors.DrException">A segment with events is damaged, or no identity opens it.</exception>
    public async Task<List<DatabaseEvents>> ReadAsync(
        string scope,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var found = new List<DatabaseEvents>();
        await _index.AwaitAsync(_ => false, null, cancellationToken);
        foreach (
            var stream in await segments.Listing.ListStreamsAsync(
                scope.Length == 0 ? "" : $"{ClaimName.Of(scope).Namespace}.",
                cancellationToken
            )
        )
        {
            var chains = await StoredChain.ListAsync(segments, stream, _index.Newest?.Index, cancellationToken);
            var claims = chains.SelectMany(chain => chain.Facts.Branches).Select(branch => branch.Claim).ToList();
            if (
                chains is [.., var newest]
                && newest.Until >= since
                && (
                    !scope.Contains('/')
                    || claims.Exists(claim => claim == scope || DatabaseGroups.AreSiblings(claim, scope))
                )
            )
            {
                var events = new List<LogEvent>();
                foreach (var chain in chains.Where(chain => chain.Last.WrittenAt >= since))
                {
                    events.AddRange(await ReadAsync(chain, since, cancellationToken));
                }

                found.Add(new(claims[^1], newest.Facts.Since, newest.Until, events));
            }
        }

        // The pods of a StatefulSet may be separate databases.
        return found.FindAll(database => database.Claim == scope) is [_, ..] named ? named : found;
    }

    private async Task<IEnumerable<LogEvent>> ReadAsync(
        StoredChain chain,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var events = new List<LogEvent>();
        var number = chain.Facts.LastEvents;
        while (
            number >= chain.Segments.Numbers[0]
            && await segments.ReadAsync(chain.Segments, number.Value, cancellationToken) is var header
            && header.WrittenAt >= since
        )
        {
            var notes = (await _logs.ReadNotesAsync(header, cancellationToken))!;
            events.InsertRange(0, notes.Events);
            number = notes.EarlierEvents;
        }

        return events.Where(found => found.Time >= since).OrderBy(found => found.Time);
    }
}

/// <param name="Claim">Of its last primary.</param>
/// <param name="UnbrokenSince">Its log has no gap from then on.</param>
/// <param name="Events">Oldest first.</param>
public sealed record DatabaseEvents(
    string Claim,
    DateTimeOffset UnbrokenSince,
    DateTimeOffset Until,
    IReadOnlyList<LogEvent> Events
);
