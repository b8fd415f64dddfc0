using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>What a moment needs of one application: the backup of each claim. Pure.</summary>
internal sealed class ClaimChoice
{
    private readonly ApplicationTimeline _timeline;
    private readonly StateQuery _query;
    private readonly ClaimLives _lives;

    // The point of the control plane.
    private readonly PointBackup _base;

    // That point, or an earlier one if the application is not proven in it.
    private readonly PointBackup _start;

    // The captures from the start to the requested moment, newest first.
    private readonly List<CaptureBackup> _later;

    public ClaimChoice(ApplicationTimeline timeline, StateQuery query)
    {
        _timeline = timeline;
        _query = query;
        _lives = new(timeline);
        _base = timeline.Points.First(point => point.Id == query.Point.Id);
        _start = NeedsFallback ? FindProvenBeforeBase() ?? _base : _base;
        _later = [.. CapturesAfterStart.Where(capture => query.At is not { } time || capture.IsReachedAt(time))];
        _later.RemoveAll(capture => !capture.IsOfSameCluster(_base));
    }

    private bool NeedsFallback =>
        _query.Demand == StateDemand.Proven && _base is { Snapshots.Count: > 0, IsProven: false };

    private IEnumerable<CaptureBackup> CapturesAfterStart =>
        _timeline.Captures.Where(capture =>
            !capture.HasFailed && !(capture.Since > _query.At) && capture.IsAfter(_start)
        );

    // Newest first.
    private IEnumerable<PointBackup> LaterPoints =>
        _timeline.Points.Where(point =>
            point.HasVolumes && point.Id > _base.Id && !(point.CompletedAt > _query.At) && point.IsOfSameCluster(_base)
        );

    /// <summary>The captures that must be read before <see cref="Resolve"/>. Reading them may show that more are needed.</summary>
    public IEnumerable<CaptureBackup> FindUnread()
    {
        var running = CapturesAfterStart.Where(capture => capture.CompletedAt > _query.At);
        var allowed = Allowed();
        var isNewestEnough = allowed is not [{ IsRead: true } newest, ..] || HasAllClaims(newest);
        return running.Concat(isNewestEnough ? allowed.Take(1) : allowed).Where(capture => !capture.IsRead);
    }

    public ApplicationState Resolve()
    {
        var allowed = Allowed();
        var claims = new List<ChosenClaim>();
        foreach (var capture in allowed.Where(capture => capture.IsUsable))
        {
            Add(claims, capture, capture.Content!.Volumes.Where(volume => IsWanted(volume, capture)));
            // A claim that was deleted meanwhile has its newest files in an earlier capture.
            if (_start.Snapshots.All(snapshot => claims.Exists(claim => claim.IsFor(snapshot))))
            {
                break;
            }
        }
        Add(claims, _start, VolumesOf(_start));
        Add(claims, _base, VolumesOf(_base));
        // An earlier backup may also have claims that were deleted before the base.
        claims.RemoveAll(claim => !IsCurrent(claim.Source) && !_base.Snapshots.Any(claim.IsFor));
        return new(claims.ConvertAll(Evaluate))
        {
            OfEarlierLife = [.. _base.Snapshots.Where(snapshot => !claims.Exists(claim => claim.IsFor(snapshot)))],
            NewerUntil =
                _later is [var newest, ..] && !(allowed.Contains(newest) && newest.IsUsable)
                    ? newest.CompletedAt
                    : null,
        };
    }

    private static IEnumerable<CapturedVolume> VolumesOf(PointBackup point) =>
        point.Snapshots.Select(snapshot => new CapturedVolume(
            snapshot.Name,
            snapshot.Uid,
            snapshot,
            [.. point.Findings.Where(finding => finding.Subject == snapshot.Name)]
        ));

    private PointBackup? FindProvenBeforeBase() =>
        _timeline.Points.FirstOrDefault(point =>
            point.Id < _base.Id
            && point is { IsProven: true, Snapshots.Count: > 0 }
            && point.IsOfSameCluster(_base)
            && _lives.AreContinuous(point.Snapshots, _base.Snapshots)
        );

    /// <summary>The captures that the request may use, newest first.</summary>
    private List<CaptureBackup> Allowed() =>
        _query.Scope switch
        {
            CaptureScope.All or CaptureScope.SameClaims when !HasGoneBackFromDamage() => _later,
            CaptureScope.Pending when _later is [.., var first] && IsAwaitedByBase(first) => [first],
            _ => [],
        };

    // The captures around a damaged point share its data.
    private bool HasGoneBackFromDamage()
    {
        if (LaterPoints.FirstOrDefault() is { } newest && (!newest.CanBeBase || _timeline.SharesDamage(newest)))
        {
            return true;
        }
        return _start != _base && (_base.Damage is null || _timeline.SharesDamage(_base));
    }

    // Once the capture that the point waited for has expired, a later one must not take its place.
    private bool IsAwaitedByBase(CaptureBackup capture) =>
        _base.Facts.Captures is { } captures
        && captures.Pending.Contains(_timeline.Name)
        && !(capture.Content?.PreviousAt >= CaptureEntry.Truncate(captures.Since));

    private bool HasAllClaims(CaptureBackup capture) =>
        capture.IsUsable
        && _start.Snapshots.All(own => capture.Snapshots.Any(later => (later.Name, later.Uid) == (own.Name, own.Uid)));

    private bool IsWanted(CapturedVolume volume, CaptureBackup capture)
    {
        if (volume.Snapshot is not { } snapshot)
        {
            return false;
        }
        var known = _base.Facts.Snapshots.FirstOrDefault(known => known.Uid == volume.Uid);
        if (_query.Scope == CaptureScope.SameClaims)
        {
            // A claim that was added beside a recreated one belongs to the new life.
            return known is null ? _lives.AreContinuous(capture.Snapshots, _base.Snapshots) : known.Name == volume.Name;
        }
        // A volume that was released since is still restored as its claim.
        return known is null || known.Name == volume.Name || !snapshot.IsUnbound();
    }

    /// <summary>Adds the claims of an older backup that are still missing, unless that would join two lives.</summary>
    private void Add(List<ChosenClaim> claims, Backup backup, IEnumerable<CapturedVolume> volumes)
    {
        var isSameLife = _lives.AreContinuous(claims.Select(claim => claim.Snapshot), backup.Snapshots);
        if (isSameLife || _query.Scope == CaptureScope.SameClaims)
        {
            var missing = volumes.Where(volume => !claims.Exists(claim => claim.IsFor(volume.Snapshot!))).ToList();
            claims.AddRange(missing.Select(volume => new ChosenClaim(volume, backup)));
        }
    }

    private bool IsCurrent(Backup backup) =>
        backup == _base || (backup is CaptureBackup capture && capture.IsAfter(_base));

    private ChosenClaim Evaluate(ChosenClaim claim)
    {
        var fallback = IsCurrent(claim.Source) ? null : $"it is not proven in {_base.Id}: {WhyNotProven()}";
        var isDamaged =
            _query.Demand != StateDemand.AsStored
            && (claim.Source == _base ? _base.Damage is not null : fallback is null && _timeline.SharesDamage(_base));
        var isUnproven = NeedsFallback && claim.Source == _base;
        return claim with
        {
            Fallback = fallback,
            IsDamaged = isDamaged,
            Doubt = isDamaged || isUnproven ? $"it is not proven in {_base.Id}: {WhyNotProven()}" : null,
            Shortfall = fallback ?? ShortfallOf(claim),
        };
    }

    private string WhyNotProven() =>
        _base switch
        {
            { Damage: { } damage } => damage.Message,
            { DamagedDatabase: { } database } => $"{database} is damaged",
            _ => "the proof could not check its files",
        };

    private string? ShortfallOf(ChosenClaim claim)
    {
        var snapshot = claim.Snapshot;
        var allowed = Allowed();
        var newer = _later.TakeWhile(capture => capture != claim.Source).ToList();
        if (newer.Exists(capture => capture.IsDamaged || !allowed.Contains(capture)))
        {
            return $"a newer backup of {_timeline.Name} cannot be read or may be damaged";
        }
        if (newer.SelectMany(capture => capture.Snapshots).Any(other => other.Name == snapshot.Name && !other.IsStale))
        {
            return "its claim was created again; `latest` in place of the point has its newer files";
        }
        var newest = LaterPoints.FirstOrDefault(point => point.Entry.ControlPlane != PointState.Suspect);
        if (
            newest?.Snapshots.Any(other => other.Name == snapshot.Name && other.CapturedAt > snapshot.CapturedAt)
            == true
        )
        {
            return $"the point {newest.Id} has newer files";
        }
        return _query.At > claim.Source.CompletedAt ? "no later backup of the files had ended by then" : null;
    }
}
