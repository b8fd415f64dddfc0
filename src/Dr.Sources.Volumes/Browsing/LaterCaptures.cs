using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>Replaces the snapshots of a point with those of the captures that were committed after it.</summary>
internal sealed class LaterCaptures(CaptureQuery query)
{
    private readonly RecoveryPoint _point = query.Source.Point;
    private readonly VolumesFacts _facts = VolumesFacts.Of(query.Source.Point.Manifest);
    private readonly CaptureLog _log = new(query.Source.Reader.Store, query.Source.Reader.Layout, query.Trusted);

    // By the name of the volume.
    private readonly Dictionary<string, (CapturedVolume Volume, NamespaceCapture Capture)> _taken = [];

    // By namespace: its newest capture, if that is not used.
    private readonly Dictionary<string, CaptureEntry> _unused = [];

    // By namespace with an unreadable capture: the volumes that a newer capture has.
    private readonly Dictionary<string, HashSet<string>> _newerThanUnreadable = [];

    // The claims that a later capture has with another volume.
    private readonly HashSet<string> _recreated = [];

    public async Task<AddedCaptures> AddAsync(CancellationToken cancellationToken)
    {
        foreach (var entries in await _log.ListAsync(null, cancellationToken))
        {
            var later = await entries
                .Where(IsLater)
                .ToAsyncEnumerable()
                .Where(IsInTimeAsync)
                .ToListAsync(cancellationToken);
            if (later.Count > 0)
            {
                await AddAsync(entries.Key, later, cancellationToken);
            }
        }

        var facts = ComposeFacts();
        var newerUntil = _unused.Values.Max(entry => (DateTimeOffset?)entry.CompletedAt);
        return new AddedCaptures(_taken.Count == 0 ? null : ComposeManifest(facts), MomentOf(facts), newerUntil);
    }

    private static string NamespaceOf(VolumeSnapshot snapshot) => snapshot.Name.Split('/')[0];

    private bool IsLater(CaptureEntry entry) =>
        entry.Kind != CaptureKind.Failed && !(entry.StartedAt > query.At) && entry.IsAfter(_point, _facts);

    // Its own moment names a capture too, although it was still being stored then.
    private async ValueTask<bool> IsInTimeAsync(CaptureEntry entry, CancellationToken cancellationToken) =>
        query.At is not { } time
        || entry.CompletedAt <= time
        || (await _log.FindAsync(entry, cancellationToken))?.Snapshots().Any(snapshot => snapshot.IsOfMoment(time))
            == true;

    /// <param name="later">Newest first.</param>
    private async Task AddAsync(string space, List<CaptureEntry> later, CancellationToken cancellationToken)
    {
        _unused[space] = later[0];
        foreach (var entry in Candidates(space, later))
        {
            if (await _log.FindAsync(entry, cancellationToken) is not { } capture)
            {
                _newerThanUnreadable.TryAdd(space, [.. _taken.Keys]);
                continue;
            }

            // Once the capture that the point waited for has expired, a later one must not take its place.
            if (
                query.Scope == CaptureScope.Pending
                && capture.PreviousAt >= CaptureEntry.Truncate(_facts.Captures!.Since)
            )
            {
                return;
            }

            if (entry == later[0])
            {
                _unused.Remove(space);
            }

            foreach (var volume in capture.Volumes.Where(IsWanted))
            {
                _taken[volume.Name] = (volume, capture);
            }

            _recreated.UnionWith(
                capture
                    .Snapshots()
                    .Where(other => !other.IsStale && !_taken.ContainsKey(other.Name))
                    .Select(other => other.Name)
            );

            // A claim that was deleted meanwhile has its newest files in an earlier capture.
            if (_facts.Snapshots.All(snapshot => NamespaceOf(snapshot) != space || _taken.ContainsKey(snapshot.Name)))
            {
                return;
            }
        }
    }

    private IEnumerable<CaptureEntry> Candidates(string space, List<CaptureEntry> later) =>
        query.Scope switch
        {
            CaptureScope.All or CaptureScope.SameItems => later,
            CaptureScope.Pending when _facts.Captures?.Pending.Contains(space) == true => later.TakeLast(1),
            _ => [],
        };

    private bool IsWanted(CapturedVolume volume)
    {
        if (
            volume.Snapshot is not { } snapshot
            || _taken.Values.Any(taken => taken.Volume.Name == volume.Name || taken.Volume.Uid == volume.Uid)
        )
        {
            return false;
        }

        var own = _facts.Snapshots.FirstOrDefault(known => known.Uid == volume.Uid);
        if (own is null)
        {
            return query.Scope != CaptureScope.SameItems || _facts.Snapshots.All(known => known.Name != volume.Name);
        }

        // A volume that was released since is still restored as its claim.
        return own.Name == volume.Name || (query.Scope != CaptureScope.SameItems && !snapshot.IsUnbound());
    }

    private VolumesFacts ComposeFacts()
    {
        var known = VolumesFacts.KnownTo(_point.Manifest);
        var added = _taken.Values.Select(taken =>
            WithPassword(taken.Volume.Snapshot, taken.Capture)! with
            {
                IsOfNewClaim = !known.Contains(taken.Volume.Name),
            }
        );
        var found = _taken
            .Values.Select(taken => WithPassword(taken.Volume.Unaccepted, taken.Capture))
            .OfType<VolumeSnapshot>();
        var uids = _taken.Values.Select(taken => taken.Volume.Uid).ToHashSet();
        var kept = _facts.Snapshots.Where(snapshot =>
            !_taken.ContainsKey(snapshot.Name) && !uids.Contains(snapshot.Uid)
        );
        return _facts with
        {
            Snapshots = [.. kept.Concat(added).OrderBy(snapshot => snapshot.Name, StringComparer.Ordinal)],
            Unaccepted = [.. found.UnionBy(_facts.Unaccepted ?? [], snapshot => snapshot.Name)],
        };
    }

    private VolumeSnapshot? WithPassword(VolumeSnapshot? snapshot, NamespaceCapture capture) =>
        snapshot is null || capture.PasswordId == _facts.PasswordId
            ? snapshot
            : snapshot with
            {
                SealedPassword = capture.SealedPassword,
            };

    private Manifest ComposeManifest(VolumesFacts facts)
    {
        var manifest = _point.Manifest;
        var sources = manifest.Sources.DeepClone().AsObject();
        sources[VolumesFacts.Source] = SourceFacts.ToJson(facts);
        var others = manifest.Findings.Where(finding =>
            finding.Code.Split('.')[0] != VolumesFacts.Source || !_taken.ContainsKey(finding.Subject)
        );
        return manifest with
        {
            Sources = sources,
            Findings = [.. others, .. _taken.Values.SelectMany(taken => taken.Volume.Findings)],
        };
    }

    private SourceMoment MomentOf(VolumesFacts facts)
    {
        var newest = query.Newest is { } point ? VolumesFacts.Of(point.Manifest).Snapshots : [];
        var shortfalls = facts
            .Snapshots.Select(snapshot =>
                (snapshot.Name, Moment: snapshot.Moment ?? snapshot.CapturedAt, Reason: ShortfallOf(snapshot, newest))
            )
            .ToList();
        var oldest = facts.Snapshots.Select(snapshot => snapshot.CapturedAt).DefaultIfEmpty(_point.StartedAt).Min();
        var reasons = shortfalls.Select(shortfall => shortfall.Reason).OfType<string>().Distinct().ToList();
        return new SourceMoment(oldest, reasons.Count == 0 ? null : string.Join("; ", reasons))
        {
            Items = shortfalls
                .DistinctBy(item => item.Name)
                .ToDictionary(item => item.Name, item => new SourceMoment(item.Moment, item.Reason)),
            ExactItems = shortfalls
                .Where(shortfall => shortfall.Reason is null)
                .Select(shortfall => shortfall.Name)
                .ToHashSet(),
        };
    }

    private string? ShortfallOf(VolumeSnapshot snapshot, IReadOnlyList<VolumeSnapshot> newest)
    {
        if (
            _unused.ContainsKey(NamespaceOf(snapshot))
            || _newerThanUnreadable.GetValueOrDefault(NamespaceOf(snapshot))?.Contains(snapshot.Name) == false
        )
        {
            return $"a newer backup of {NamespaceOf(snapshot)} cannot be read or may be damaged";
        }

        if (_recreated.Contains(snapshot.Name))
        {
            return "its claim was created again; `latest` in place of the point has its newer files";
        }

        if (newest.Any(other => other.Name == snapshot.Name && other.CapturedAt > snapshot.CapturedAt))
        {
            return $"the point {query.Newest!.Id} has newer files";
        }

        var completedAt = _taken.TryGetValue(snapshot.Name, out var taken)
            ? taken.Capture.CompletedAt
            : _point.CompletedAt;
        return query.At > completedAt ? "no later backup of the files had ended by then" : null;
    }
}
