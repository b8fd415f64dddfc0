using Dr.Application.Configuration;
using Dr.Application.Proving;
using Dr.Application.Recovery;
using Dr.Application.Status;
using Dr.Catalogs;
using Dr.Drills;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Runs;
using Dr.Stores;
using Dr.Verification;

namespace Dr.Application.Drills;

/// <summary>Runs a drill: opens every byte of a point, restores it, times each step, and stores the report even if the drill fails.</summary>
public sealed class DrillRun : IDisposable
{
    // Three years of quarterly drills fit in the chart.
    private const int Remembered = 12;
    private readonly ClusterOptions _cluster;
    private readonly TimeProvider _clock;
    private readonly ConfiguredPoints _points;
    private readonly ProofRecorder _recorder;
    private readonly DrConfiguration _configuration;
    private readonly ProgramEnvironment _environment;

    /// <param name="program">The program name that is recorded in the signed documents.</param>
    /// <exception cref="KeyException">A key is missing: signing key, trusted key or identity.</exception>
    public DrillRun(
        DrConfiguration configuration,
        ClusterOptions cluster,
        string program,
        ProgramEnvironment environment
    )
    {
        (_configuration, _cluster, _environment, _clock) = (configuration, cluster, environment, environment.Clock);
        _points = new ConfiguredPoints(configuration, cluster, environment);
        _points.ReadIdentities();
        _recorder = new ProofRecorder(configuration, _points.Layout, program, environment);
    }

    /// <summary>The point to restore, with its reader.</summary>
    /// <inheritdoc cref="PointSelector.SelectForRestore" path="/exception"/>
    public async Task<RestoreSource.FromPoint> FindAsync(
        string point,
        IReadOnlyList<string> needed,
        CancellationToken cancellationToken
    )
    {
        var chosen = await _points.OpenForRestoreAsync(point, needed, cancellationToken);
        return new(chosen.Point, _points.Opening())
        {
            Catalog = _points.Catalog,
            Request = new() { Choice = chosen.Note },
        };
    }

    /// <summary>The point that the runbooks restore: the newest proven one, or the newest if none is proven.</summary>
    public async Task<RestoreSource.FromPoint> FindAsync(CancellationToken cancellationToken)
    {
        var listing = await _points.ListAsync(cancellationToken);
        var isProven = listing.Points.Any(entry => entry.ControlPlane == PointState.Proven);
        return await FindAsync(
            isProven ? PointSelector.LatestProven : PointSelector.Latest,
            SourceModules.PartsOf(_environment).Names,
            cancellationToken
        );
    }

    /// <exception cref="LeaseHeldException">Another proof or restore holds the lock; no drill was run.</exception>
    /// <exception cref="StoreException">The report could not be stored.</exception>
    public async Task<HeldDrill> HoldAsync(
        RestoreSource.FromPoint source,
        IDrillTrial trial,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var past = await new DrillLog(_points.Layout, _points.Trusted).ReadAsync(
            _points.Reader,
            Remembered,
            cancellationToken
        );
        var startedAt = _clock.GetUtcNow();
        var times = new StepTimes(progress, _clock);
        var seen = await TryAsync(source, trial, times, cancellationToken);
        var report = Report(source.Point, trial, times, WithPointFindings(seen, source), startedAt, past) with
        {
            Databases = await ListDatabasesAsync(source.Point, seen, cancellationToken),
        };
        var page = DrillPage.Render(report, past);
        var key = await new DrillLog(_points.Layout, _points.Trusted).AppendAsync(
            _recorder.Store,
            report,
            page,
            _recorder.SigningKey,
            cancellationToken
        );
        return new HeldDrill(report, page, key)
        {
            NotInPrimary = await StoreInPrimaryAsync(report, page, cancellationToken),
        };
    }

    public void Dispose()
    {
        _recorder.Dispose();
        _points.Dispose();
    }

    // The service reads drills from the primary, and would otherwise take a drill from a copy for missed.
    private async Task<Finding?> StoreInPrimaryAsync(
        DrillReport report,
        byte[] page,
        CancellationToken cancellationToken
    )
    {
        if (_configuration.Original?.Store is not { } primary)
        {
            return null;
        }

        var store = ConfiguredStore.Open(primary, _environment);
        using var connections = store as IDisposable;
        try
        {
            var log = new DrillLog(new StoreLayout(primary.Prefix, _cluster.Name), _points.Trusted);
            await log.AppendAsync(store, report, page, _recorder.SigningKey, cancellationToken);
            return null;
        }
        catch (StoreException exception)
        {
            return new Finding(
                Severity.Warning,
                Codes.Copy.DrillNotRecorded,
                _configuration.StoreName,
                $"the drill's report is in the copy only: {exception.Message}",
                $"run `dr-service copy {_cluster.Name} --from {_configuration.StoreName}` once the primary store works"
            );
        }
    }

    private async Task<IReadOnlyList<DatabaseStatus>?> ListDatabasesAsync(
        RecoveryPoint point,
        TrialReport seen,
        CancellationToken cancellationToken
    )
    {
        var modules = SourceModules.Of(_environment);
        return
            seen.Rows.Any(row => row.Database is not null)
            || modules.ApplicationData()?.DatabasesIn(point.Manifest).Any() == true
            ? DatabaseList.Of(await _points.ListAsync(cancellationToken), modules, point.Manifest, seen)
            : null;
    }

    // Added after the proof is recorded, because they are evidence and not part of its verdict. A rehearsal's report has them already.
    private TrialReport WithPointFindings(TrialReport seen, RestoreSource.FromPoint source)
    {
        var known = seen.Restore is { CaptureFindings.Count: > 0 }
            ? []
            : PointFindings.OfCapture(source, SourceModules.PartsOf(_environment), null, seen.Findings);
        return seen with { Findings = [.. seen.Findings.Union(known).Union(PointFindings.OfChoice(source))] };
    }

    private IEnumerable<Finding> Origin() =>
        _configuration.Original is null
            ? []
            :
            [
                new Finding(
                    Severity.Notice,
                    Codes.Copy.Drilled,
                    _configuration.StoreName,
                    $"the point was read from the copy '{_configuration.StoreName}', {_points.Reader.Description}"
                ),
            ];

    private async Task<TrialReport> TryAsync(
        RestoreSource.FromPoint source,
        IDrillTrial trial,
        StepTimes times,
        CancellationToken cancellationToken
    )
    {
        VerificationReport? opened = null;
        try
        {
            opened = await new DrillReading(_points, _recorder, _configuration.Store.Limits, _clock).OpenAsync(
                source.Point,
                times,
                cancellationToken
            );
            var seen = await trial.RunAsync(source, times, cancellationToken);
            await _recorder.RecordAsync(source.Point, seen, cancellationToken);
            return seen with
            {
                Passed = opened.Passed ? seen.Passed : false,
                Findings = [.. opened.Findings.Union(seen.Findings)],
            };
        }
        catch (DrException exception)
            when (exception is not LeaseHeldException && !cancellationToken.IsCancellationRequested)
        {
            // Earlier findings are kept, so that a later machine failure does not hide damage to the point.
            return new TrialReport
            {
                Passed = null,
                Findings = [.. opened?.Findings ?? [], BrokeOff(source.Point, exception)],
            };
        }
    }

    // Only a warning: the cluster has missed just a rehearsal, which is not worth paging the on-call engineer at night.
    private static Finding BrokeOff(RecoveryPoint point, DrException exception) =>
        Finding.Of(Severity.Warning, Codes.Drill.Failed, $"{point.Id}", exception);

    // Without this, the evidence of a partial point would look like that of a complete one.
    private static LeftOut Gap(string source) =>
        new(source, "the point is partial, and lacks some or all of this data");

    private DrillReport Report(
        RecoveryPoint point,
        IDrillTrial trial,
        StepTimes times,
        TrialReport seen,
        DateTimeOffset startedAt,
        IReadOnlyList<DrillReport> past
    )
    {
        var steps = times.Steps;
        return new DrillReport
        {
            Cluster = _cluster.Name,
            Point = point.Id,
            ManifestDigest = point.ManifestDigest,
            CapturedAt = point.StartedAt,
            At = startedAt,
            By = _recorder.By,
            HeldBy = Environment.UserName,
            Place = trial.Place,
            Machines = trial.Machines,
            Outcome =
                seen.Passed == true && !seen.Rows.Any(row => row.IsUnusableItem()) ? DrillOutcome.Passed
                : seen.Passed == false
                || seen.Restore is null
                || seen.Rows.Any(row => row is { PartOf: not null, State: SourceProofState.Failed })
                    ? DrillOutcome.Failed
                : DrillOutcome.Incomplete,
            Seconds = times.Seconds,
            RestoreSeconds = seen.Restore?.Seconds,
            ControlPlaneSeconds = seen.Restore?.ControlPlaneSeconds,
            Applications = seen.Restore?.Applications,
            PredictedSeconds = seen.Times?.TotalSeconds(),
            WantedSeconds = _cluster.Objective.RecoveryTime.TotalSeconds,
            Steps = steps,
            Sizes = seen.Sizes,
            Covered =
            [
                .. seen.Covered,
                .. seen.ItemsIn(SourceProofState.Compared).Select(row => new CoveredPart(row.Source, row.Describe())),
            ],
            NotCovered =
            [
                .. seen.NotCovered.UnionBy(point.Gaps.Select(Gap), part => part.What),
                .. seen.ItemsIn(SourceProofState.OnlyRead).Select(row => new LeftOut(row.Source, row.Describe())),
            ],
            Versions = DrillVersions.Of(point.Manifest, seen),
            Findings = [.. seen.Findings.Select(finding => finding.Unsealed ?? finding), .. Origin()],
            Before = DrillComparison.Of(steps, past.FirstOrDefault(drill => drill.Place == trial.Place)),
        };
    }
}

/// <summary>A completed drill.</summary>
/// <param name="Page">The report as one HTML file.</param>
/// <param name="Key">The key of the report in the store; the page is stored next to it.</param>
public sealed record HeldDrill(DrillReport Report, byte[] Page, ObjectKey Key)
{
    /// <summary>Why the report of a drill from a copy could not be stored in the primary too; otherwise null.</summary>
    public Finding? NotInPrimary { get; init; }
}
