using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Timelines;

/// <summary>Writes the chosen backups of all applications into the manifest of a point, so that every reader handles only points. Pure.</summary>
internal sealed class StateComposition
{
    private readonly RecoveryPoint _point;
    private readonly Manifest _manifest;
    private readonly VolumesFacts _facts;
    private readonly HashSet<string> _known;
    private readonly IReadOnlyList<ApplicationState> _states;
    private readonly List<ChosenClaim> _claims;

    public StateComposition(RecoveryPoint point, IReadOnlyList<ApplicationState> states)
    {
        _point = point;
        _manifest = point.Manifest;
        _facts = VolumesFacts.Of(_manifest);
        _known = VolumesFacts.KnownTo(_manifest);
        _states = states;
        // A volume that has got or lost its claim is in two timelines.
        _claims =
        [
            .. states
                .SelectMany(state => state.Claims)
                .OrderBy(IsOfPoint)
                .DistinctBy(claim => claim.Volume.Uid)
                .DistinctBy(claim => claim.Volume.Name)
                .OrderBy(claim => claim.Volume.Name, StringComparer.Ordinal),
        ];
    }

    public ResolvedState Compose()
    {
        var isUnchanged = _claims.TrueForAll(claim => IsOfPoint(claim) && claim.Doubt is null);
        return new(isUnchanged ? null : ComposeManifest(), ComposeMoment(), _states.Max(state => state.NewerUntil));
    }

    private bool IsOfPoint(ChosenClaim claim) => claim.Source is PointBackup source && source.Id == _point.Id;

    private Manifest ComposeManifest()
    {
        var replaced = _claims.FindAll(claim => !IsOfPoint(claim));
        var found = replaced
            .Select(claim => WithPassword(claim.Volume.Unaccepted, claim.Source))
            .OfType<VolumeSnapshot>();
        var facts = _facts with
        {
            Snapshots = _claims.ConvertAll(SnapshotOf),
            Unaccepted = [.. found.UnionBy(_facts.Unaccepted ?? [], snapshot => snapshot.Name)],
        };
        var sources = _manifest.Sources.DeepClone().AsObject();
        sources[VolumesFacts.Source] = SourceFacts.ToJson(facts);
        var names = replaced.Select(claim => claim.Volume.Name).ToHashSet();
        return _manifest with
        {
            Sources = sources,
            Findings =
            [
                .. _manifest.Findings.Where(finding =>
                    !_manifest.IsOfApplications(finding) || !names.Contains(finding.Subject)
                ),
                .. replaced.SelectMany(claim => claim.Volume.Findings),
                .. _states.SelectMany(state => state.OfEarlierLife).Select(LeftOut),
            ],
        };
    }

    private VolumeSnapshot SnapshotOf(ChosenClaim claim) =>
        WithPassword(claim.Snapshot, claim.Source)! with
        {
            IsOfNewClaim = !_known.Contains(claim.Volume.Name),
            Fallback = claim.Fallback,
            Doubt = claim.Doubt,
            IsDamaged = claim.IsDamaged,
        };

    // The password of the point opens the repositories of earlier points, but not one that only a later key has written.
    private VolumeSnapshot? WithPassword(VolumeSnapshot? snapshot, Backup source) =>
        snapshot is not null
        && source is CaptureBackup { Content: { } capture }
        && capture.PasswordId != _facts.PasswordId
            ? snapshot with
            {
                SealedPassword = capture.SealedPassword,
            }
            : snapshot;

    private Finding LeftOut(VolumeSnapshot snapshot) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotCaptured,
            snapshot.Name,
            $"was deleted, and the other claims of its namespace were created again; the point {_point.Id} has their earlier files",
            "to get those, name that point by its id"
        );

    private SourceMoment ComposeMoment()
    {
        var oldest = _claims.Select(claim => claim.Snapshot.CapturedAt).DefaultIfEmpty(_point.StartedAt).Min();
        var reasons = _claims.Select(claim => claim.Shortfall).OfType<string>().Distinct().ToList();
        return new SourceMoment(oldest, reasons.Count == 0 ? null : string.Join("; ", reasons))
        {
            Items = _claims.ToDictionary(
                claim => claim.Volume.Name,
                claim => new SourceMoment(claim.Snapshot.Moment ?? claim.Snapshot.CapturedAt, claim.Shortfall)
            ),
            ExactItems = _claims.Where(claim => claim.Shortfall is null).Select(claim => claim.Volume.Name).ToHashSet(),
        };
    }
}
