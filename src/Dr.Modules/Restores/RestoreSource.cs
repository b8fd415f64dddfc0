using System.Globalization;
using Dr.Catalogs;
using Dr.Drills;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;
using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Opening;
using Dr.Recovery;
using Dr.Segments;

namespace Dr.Modules.Restores;

/// <summary>The cluster that a snapshot was taken of, as its members reported it.</summary>
/// <param name="ClusterId">In hex.</param>
/// <param name="Version">Of the member that the snapshot was taken of.</param>
/// <param name="Members">All members, including dead ones.</param>
/// <param name="QuotaBytes">Null if the member did not report it.</param>
public sealed record OldCluster(
    string ClusterId,
    string Version,
    IReadOnlyList<RecordedMember> Members,
    long? QuotaBytes
)
{
    /// <inheritdoc cref="EtcdSourceFacts.ClientCertAuth"/>
    public bool? ClientCertAuth { get; init; }
}

/// <summary>The data that a restore reads.</summary>
public abstract record RestoreSource
{
    private RestoreSource() { }

    public abstract RestoreOrigin Origin { get; }

    /// <summary>The names of its parts, in any order.</summary>
    public abstract IReadOnlyList<string> Holds { get; }

    /// <summary>Public facts about its key material; null if it holds none.</summary>
    public virtual KeyFacts? Keys => null;

    /// <summary>When its capture started; null for a file.</summary>
    public DateTimeOffset? CapturedAt => this is FromPoint point ? (point.Base ?? point).Point.StartedAt : null;

    /// <summary>What its capture found.</summary>
    public virtual IReadOnlyList<Finding> Findings => [];

    /// <summary>Its cluster's drills, newest first, for estimating step durations. Empty if they cannot be read.</summary>
    public virtual Task<IReadOnlyList<DrillReport>> ReadDrillsAsync(
        TimeProvider clock,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<DrillReport>>([]);

    /// <summary>A recovery point and what opens it.</summary>
    public sealed record FromPoint(RecoveryPoint Point, PointReader Reader) : RestoreSource
    {
        // A bucket that has lost an object may report for minutes that it is busy.
        private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

        // A restore needs the manifest for each artifact, and a point unpacks it again unless a reference is held.
        private Manifest Manifest { get; init; } = Point.Manifest;

        /// <summary>This source with the manifest of <see cref="Sources.ResolvedState"/>. No proof can be recorded for it.</summary>
        public FromPoint With(Manifest manifest) =>
            this with
            {
                Point = new RecoveryPoint(manifest, DrJson.ToBytes(manifest)),
                Manifest = manifest,
            };

        public override RestoreOrigin Origin =>
            Base?.Origin
            ?? new(Point.Id)
            {
                At = At,
                Offsets = At is null
                    ? null
                    : string.Join(
                        ',',
                        Replays.Select(replay => $"{replay.Key}={replay.Value.End}").Order(StringComparer.Ordinal)
                    ),
            };

        /// <inheritdoc cref="RestoreOrigin.At"/>
        public DateTimeOffset? At { get; init; }

        /// <summary>By source: the changes to replay on the point.</summary>
        public IReadOnlyDictionary<string, ChangeReplay> Replays { get; init; } =
            new Dictionary<string, ChangeReplay>();

        public ResolvedRequest Request { get; init; } = new();

        /// <summary>Reads <see cref="RestoreOrigin.Offsets"/>.</summary>
        public static IEnumerable<(string Source, long Offset)> OffsetsOf(RestoreOrigin origin) =>
            from pair in (origin.Offsets ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)
            select (pair.Split('=')[0], long.Parse(pair.Split('=')[1], CultureInfo.InvariantCulture));

        public override IReadOnlyList<string> Holds => [.. Manifest.Sources.Select(source => source.Key)];

        public override KeyFacts? Keys => KeyFacts.Of(Manifest);

        public override IReadOnlyList<Finding> Findings => Manifest.Findings;

        /// <summary>Its cluster's catalog; null if only the point itself is needed.</summary>
        public Catalog? Catalog { get; init; }

        /// <summary>Finds all stored changes of a source that continue the point, also after the moment; null if none are needed.</summary>
        public Func<string, CancellationToken, Task<ChangeReplay?>>? ReadAllChangesAsync { get; init; }

        /// <summary>Null if the program starts no servers for it.</summary>
        public IPointSandbox? Sandbox { get; init; }

        /// <summary>For a temporary point: the stored point and the changes that it was made from.</summary>
        public FromPoint? Base { get; init; }

        /// <summary>For a temporary point: why it may differ from the source at that moment.</summary>
        public IReadOnlyList<Finding> SandboxFindings { get; init; } = [];

        /// <inheritdoc cref="PointReader.CopyAsync"/>
        public Task CopyAsync(ArtifactName name, Stream output, CancellationToken cancellationToken) =>
            Reader.CopyAsync(Point, name, output, cancellationToken);

        public override async Task<IReadOnlyList<DrillReport>> ReadDrillsAsync(
            TimeProvider clock,
            CancellationToken cancellationToken
        )
        {
            using var timeout = new CancellationTokenSource(s_timeout, clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                return Catalog is null ? [] : await Catalog.ReadDrillsAsync(either.Token);
            }
            catch (Exception late)
                when (late is DrException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
            {
                // A missing estimate must not prevent a plan.
                return [];
            }
        }
    }

    /// <summary>An uncompressed file on this machine. It is read in place and never changed.</summary>
    public abstract record FromPlainFile(string Path) : RestoreSource
    {
        /// <summary>The file that the user named, if <see cref="Path"/> is a temporary unpacked copy of it.</summary>
        public string? Original { get; init; }

        public override RestoreOrigin Origin => new(null, System.IO.Path.GetFullPath(Original ?? Path));
    }

    /// <summary>A file as <c>etcdctl snapshot save</c> writes it.</summary>
    public sealed record FromFile(string Path) : FromPlainFile(Path)
    {
        public override IReadOnlyList<string> Holds => [RestoreParts.Etcd];

        /// <summary>Further facts about the cluster if the snapshot was just taken; otherwise null.</summary>
        public OldCluster? Old { get; init; }

        /// <summary>What the store has of that cluster; null if the snapshot is not to be compared with it.</summary>
        public StoredRevisions? Stored { get; init; }
    }

    /// <summary>The healthy members of the inventory's cluster, from which the replaced ones get their data.</summary>
    public sealed record FromMembers(params IReadOnlyList<string> Replaced) : RestoreSource
    {
        public override RestoreOrigin Origin => new(Replaced: string.Join(',', Replaced));

        public override IReadOnlyList<string> Holds => [RestoreParts.Member];
    }

    /// <summary>A file of SQL statements as <c>mariadb-dump</c> writes it.</summary>
    public sealed record FromDump(string Path) : FromPlainFile(Path)
    {
        public override IReadOnlyList<string> Holds => [RestoreParts.MySql];
    }

    /// <summary>The tar of cluster objects as <c>dr-restore fetch</c>, or age and zstd, take it out of a point.</summary>
    public sealed record FromArchive(string Path) : FromPlainFile(Path)
    {
        public override IReadOnlyList<string> Holds => [RestoreParts.Objects];
    }
}
