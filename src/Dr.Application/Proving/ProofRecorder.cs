using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Signing;
using Dr.Stores;
using Dr.Verification;

namespace Dr.Application.Proving;

/// <summary>Signs and stores the proofs of a point and the drills of its cluster.</summary>
public sealed class ProofRecorder : IDisposable
{
    private readonly TimeProvider _clock;

    /// <param name="program">The program name that is recorded in the proofs.</param>
    /// <exception cref="KeyException">There is no signing key on this machine.</exception>
    public ProofRecorder(
        DrConfiguration configuration,
        StoreLayout layout,
        string program,
        ProgramEnvironment environment
    )
    {
        _clock = environment.Clock;
        SigningKey = new ConfiguredKeys(configuration, environment.Variable).ReadSigningKey();
        StoreAsOfOption.Refuse(configuration, "recording a proof");
        Store = ConfiguredStore.Open(configuration.Store, environment);
        Layout = layout;
        By = ProgramIdentity.Of(program);
    }

    public StoreLayout Layout { get; }

    public CreatedBy By { get; }

    internal IObjectStore Store { get; }

    internal SigningKey SigningKey { get; }

    public Task<Proof> RecordAsync(
        RecoveryPoint point,
        VerificationReport report,
        double seconds,
        CancellationToken cancellationToken
    )
    {
        var level = report.Depth == VerificationDepth.Opened ? ProofLevel.Opened : ProofLevel.Stored;
        return AppendAsync(
            Create(point, level, report.HasControlPlanePassed(), report.Findings, seconds) with
            {
                OpenedBy = report.OpenedBy,
            },
            cancellationToken
        );
    }

    /// <summary>An inconclusive trial is not recorded: a proof either passes or fails.</summary>
    public async Task<Proof?> RecordAsync(RecoveryPoint point, TrialReport trial, CancellationToken cancellationToken)
    {
        if (trial.Passed is not { } passed)
        {
            return null;
        }
        var proof = Create(point, ProofLevel.Proven, passed, trial.OutcomeFindings(), trial.Restore?.Seconds) with
        {
            Times = trial.Times,
            Databases = trial.HasDatabaseRows ? [.. trial.Rows.Where(row => row.Database is not null)] : null,
        };
        if (passed && proof.HasFoundDamage())
        {
            // A copy has other files, so it gets no proof with such damage. It gets this one, for the rest of the point.
            await AppendAsync(proof with { Findings = [.. proof.Findings.Select(WithoutDamage)] }, cancellationToken);
            proof = proof with { At = proof.At.AddMilliseconds(1) };
        }
        return await AppendAsync(proof, cancellationToken);

        static Finding WithoutDamage(Finding finding) =>
            finding.IsDamage
                ? new(
                    Severity.Warning,
                    Codes.Proof.NotCovered,
                    finding.Subject,
                    $"{finding.Application} is not proven, because its files were damaged in the store that the proof has read",
                    "repair that store, and prove a new point"
                )
                : finding;
    }

    /// <summary>Repeats a proof with the rate and the damage of the changes that lead to its point. The point is good, so damage is a warning.</summary>
    public Task<Proof> RecordAsync(Proof proof, ChangesReport changes, CancellationToken cancellationToken)
    {
        var damage = changes
            .Findings.Where(finding => finding.IsDamage)
            .Select(finding => (finding.Unsealed ?? finding) with { Severity = Severity.Warning, IsDamage = false });
        // The name of a proof has its time in milliseconds.
        var at = new[] { _clock.GetUtcNow(), proof.At.AddMilliseconds(1) }.Max();
        var times = proof.Times is null ? null : proof.Times with { LogBytesPerSecond = changes.LogBytesPerSecond };
        return AppendAsync(
            proof with
            {
                At = at,
                Times = times,
                Findings = [.. proof.Findings.Union(damage)],
            },
            cancellationToken
        );
    }

    public void Dispose()
    {
        SigningKey.Dispose();
        (Store as IDisposable)?.Dispose();
    }

    private Proof Create(
        RecoveryPoint point,
        ProofLevel level,
        bool passed,
        IEnumerable<Finding> findings,
        double? seconds
    ) =>
        new()
        {
            Id = point.Id,
            Cluster = Layout.Cluster,
            ManifestDigest = point.ManifestDigest,
            Level = level,
            Passed = passed,
            At = _clock.GetUtcNow(),
            By = By,
            Findings = [.. findings.Select(finding => finding.Unsealed ?? finding)],
            Seconds = seconds is { } took ? Math.Round(took, 3) : null,
        };

    private async Task<Proof> AppendAsync(Proof proof, CancellationToken cancellationToken)
    {
        await new ProofLog(Layout, [SigningKey.Public]).AppendAsync(Store, proof, SigningKey, cancellationToken);
        return proof;
    }
}
