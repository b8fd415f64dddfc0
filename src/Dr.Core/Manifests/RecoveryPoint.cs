namespace Dr.Manifests;

/// <summary>A point that exists: its manifest was read and its signature is a trusted key's.</summary>
/// <remarks>
/// A service that monitors a fleet caches every point but needs only a few properties of each. The signed manifest is kept compressed
/// and parsed on demand, because the manifests of 200 clusters would take hundreds of megabytes.
/// </remarks>
public sealed class RecoveryPoint
{
    private readonly ManifestModel _model;
    private readonly byte[] _packed;
    private readonly WeakReference<Manifest> _manifest;
    private readonly (string Source, DateTimeOffset? Moment)[] _behind;

    /// <param name="signed">The bytes of the manifest as stored.</param>
    public RecoveryPoint(Manifest manifest, ReadOnlySpan<byte> signed)
    {
        (Id, Cluster) = (manifest.Id, manifest.Cluster);
        (StartedAt, CompletedAt) = (manifest.StartedAt, manifest.CompletedAt);
        StoredSize = manifest.Objects().Sum(entry => entry.StoredSize);
        IsDegraded = manifest.IsDegraded();
        IsInterim = manifest.IsInterim();
        FilesCapturedAt = manifest.Sources.Min(source => SourceFacts.FilesCapturedAt(source.Value));
        HasSeveralRecipients = manifest.Contents.Recipients.Count > 1;
        HasKeysApart = manifest.Artifacts.Any(entry =>
            entry.Name.IsKeyMaterial && manifest.Contents.Recipients.Except(entry.Recipients).Any()
        );
        // Interned because all points share the same few names.
        Sources = manifest.Policy.Sources.Where(manifest.Sources.ContainsKey).Select(string.Intern).ToArray();
        Missing = manifest.Policy.Sources.Except(Sources).ToArray();
        Gaps = manifest.Findings.Select(PointGaps.IncompleteSource).OfType<string>().Distinct().ToList()
            is [_, ..] incomplete
            ? [.. Missing, .. incomplete]
            : Missing;
        Unusable = Missing.Union(manifest.Findings.Select(PointGaps.HalfRestoredSource).OfType<string>()).ToArray();
        Shrunk = manifest.LastGood?.Where(state => state.IsLost).ToArray() ?? [];
        Keeps = manifest.Sources.SelectMany(source => SourceFacts.KeptPoints(source.Value)).ToArray();
        _behind = manifest
            .Sources.Select(source => (source.Key, Moment: SourceFacts.Moment(source.Value, manifest.StartedAt)))
            .Where(source => source.Moment != manifest.StartedAt)
            .ToArray();
        var ofControlPlane = manifest.Findings.Where(finding => !manifest.IsOfApplications(finding)).ToList();
        IsAbnormal = ofControlPlane.Exists(finding => PointGaps.AbnormalSource(finding) is not null);
        IsControlPlaneDegraded = ofControlPlane.Exists(finding => finding.IsDegrading);
        ControlPlaneGaps = Missing.Union(ofControlPlane.Select(PointGaps.IncompleteSource).OfType<string>()).ToArray();
        DueAt = manifest.Sources.Min(source => SourceFacts.DueAt(source.Value)) ?? manifest.StartedAt;
        ClusterUid = manifest.ClusterUid() is { } uid ? string.Intern(uid) : null;
        Lives = manifest.Lives?.ToArray();
        var fileSizes = manifest.Sources.Select(source => SourceFacts.FilesSize(source.Value)).OfType<long>().ToList();
        (HasSharedData, FilesSize) = (fileSizes.Count > 0, fileSizes.Sum());
        ManifestDigest = Digest.Of(signed);
        _model = ManifestModel.Of(signed);
        _packed = _model.Pack(signed);
        _manifest = new WeakReference<Manifest>(manifest);
    }

    public RecoveryPointId Id { get; }

    public ClusterName Cluster { get; }

    public DateTimeOffset StartedAt { get; }

    public DateTimeOffset CompletedAt { get; }

    /// <summary>Bytes of all its sealed objects.</summary>
    public long StoredSize { get; }

    /// <summary>Whether it needs data that is stored outside of its folder.</summary>
    public bool HasSharedData { get; }

    /// <summary>Bytes of the files that it keeps in shared data, before deduplication and compression.</summary>
    public long FilesSize { get; }

    /// <summary>Bytes of its sealed objects and its files.</summary>
    public long Size => StoredSize + FilesSize;

    /// <inheritdoc cref="ClusterLife.Uid"/>
    public string? ClusterUid { get; }

    /// <inheritdoc cref="Manifest.Lives"/>
    public IReadOnlyList<ClusterLife>? Lives { get; }

    /// <summary>When the backup was due. The applications were captured from then on.</summary>
    public DateTimeOffset DueAt { get; }

    /// <summary>Whether it has a warning that is not about the data of applications.</summary>
    public bool IsControlPlaneDegraded { get; }

    /// <summary>The <see cref="Gaps"/> that are not those of single applications.</summary>
    public IReadOnlyList<string> ControlPlaneGaps { get; }

    /// <summary>A source of the control plane was in an abnormal state. Such a point is never proven.</summary>
    public bool IsAbnormal { get; }

    /// <inheritdoc cref="Manifest.IsDegraded"/>
    public bool IsDegraded { get; }

    /// <inheritdoc cref="Manifest.IsInterim"/>
    public bool IsInterim { get; }

    /// <inheritdoc cref="SourceFacts.FilesCapturedAt"/>
    public DateTimeOffset? FilesCapturedAt { get; }

    /// <summary>Whether more than one identity opens it.</summary>
    internal bool HasSeveralRecipients { get; }

    /// <summary>Whether it holds key material that some recipients of the point cannot open.</summary>
    internal bool HasKeysApart { get; }

    /// <summary>The sources that it holds.</summary>
    public IReadOnlyList<string> Sources { get; }

    /// <summary>The sources that were configured and failed.</summary>
    public IReadOnlyList<string> Missing { get; }

    /// <summary>The sources that are <see cref="Missing"/>, or were captured during a restore.</summary>
    public IReadOnlyList<string> Unusable { get; }

    /// <summary>The sources that are <see cref="Missing"/> or incomplete. A point with a gap is partial.</summary>
    public IReadOnlyList<string> Gaps { get; }

    /// <summary>The last good state of each source that has lost its content.</summary>
    public IReadOnlyList<LastGoodState> Shrunk { get; }

    /// <inheritdoc cref="SourceFacts.KeptPoints"/>
    public IReadOnlyList<PointReference> Keeps { get; }

    /// <summary>Of the manifest's bytes; proofs name it.</summary>
    public Digest ManifestDigest { get; }

    /// <summary>May be unpacked again on each access, so frequent callers should keep a reference.</summary>
    public Manifest Manifest
    {
        get
        {
            if (!_manifest.TryGetTarget(out var manifest))
            {
                manifest = Manifest.Parse(_model.Unpack(_packed), $"the manifest of {Id}");
                _manifest.SetTarget(manifest);
            }

            return manifest;
        }
    }

    public bool HasUsable(string source) => Sources.Contains(source) && !Unusable.Contains(source);

    /// <summary>
    /// The time up to which the point has every change of the source: <see cref="StartedAt"/>, or earlier if it was captured from a
    /// replica that was behind. Null if the replica was behind by an unknown time.
    /// </summary>
    public DateTimeOffset? MomentOf(string source) =>
        Array.Find(_behind, entry => entry.Source == source) is (not null, var moment) ? moment : StartedAt;
}
