using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Opening;
using Dr.Pipelines;
using Dr.Pipelines.Age;
using Dr.Runs;
using Dr.Stores;

namespace Dr.Verification;

/// <summary>Compares what the store holds with what the signed manifest and the sealed contents say.</summary>
/// <remarks>Damage is a finding. An exception means that the result is unknown: no store, no matching identity, or the point is gone.</remarks>
public sealed class Verifier(
    IObjectReader reader,
    StoreLayout layout,
    IReadOnlyList<Identity> identities,
    IProgress<RunEvent> progress
)
{
    public async Task<VerificationReport> VerifyAsync(
        RecoveryPoint point,
        VerificationDepth depth,
        CancellationToken cancellationToken
    )
    {
        var findings = new List<Finding>();
        var contents =
            depth == VerificationDepth.Opened ? await ContentsAsync(point, findings, cancellationToken) : null;
        foreach (var entry in point.Manifest.Objects())
        {
            var step = $"verify/{entry.Name}";
            var points = new PointReader(
                new ProgressReader(reader, step, entry.StoredSize, progress),
                layout,
                identities
            );
            progress.Report(new RunEvent(step, RunEventKind.Started, $"verify {entry.Name}", 0, entry.StoredSize));
            var finding = await CheckAsync(points, point.Id, entry, depth, contents, cancellationToken);
            findings.AddRange(finding is null || findings.Contains(finding) ? [] : [finding]);
            progress.Report(
                new RunEvent(
                    step,
                    finding is null ? RunEventKind.Ended : RunEventKind.Failed,
                    finding?.Message ?? "as recorded"
                )
            );
        }

        var objects = point.Manifest.Objects().ToList();
        return new VerificationReport(point.Id, depth, objects.Count, objects.Sum(entry => entry.StoredSize), findings)
        {
            OpenedBy = contents is null ? null : OpenerOf(point.Manifest.Contents),
        };
    }

    // The first matching identity, as in age.
    private string? OpenerOf(ArtifactEntry entry) =>
        identities.Select(identity => $"{identity.Recipient}").FirstOrDefault(by => entry.Recipients.Contains(by));

    private async Task<Contents?> ContentsAsync(
        RecoveryPoint point,
        List<Finding> findings,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await new PointReader(reader, layout, identities).ReadContentsAsync(point, cancellationToken);
        }
        catch (IntegrityException exception)
        {
            findings.Add(Damaged(point.Manifest.Contents, exception));
            return null;
        }
    }

    private static async Task<Finding?> CheckAsync(
        PointReader points,
        RecoveryPointId id,
        ArtifactEntry entry,
        VerificationDepth depth,
        Contents? contents,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // Key material has its own recipients, which need not include the identity that verifies the data.
            var isForOthers = entry.Name.IsKeyMaterial && !points.CanOpen(entry);
            if (depth == VerificationDepth.Stored || isForOthers)
            {
                await points.RefuseDamageAsync(id, entry, cancellationToken);
                return depth == VerificationDepth.Stored ? null : NotOpened(entry);
            }

            await OpenAsync(points, id, entry, contents, cancellationToken);
            return null;
        }
        catch (IntegrityException exception)
        {
            return Damaged(entry, exception);
        }
    }

    private static Task OpenAsync(
        PointReader points,
        RecoveryPointId id,
        ArtifactEntry entry,
        Contents? contents,
        CancellationToken cancellationToken
    )
    {
        var plain = contents?.Artifacts.FirstOrDefault(artifact => artifact.Name == entry.Name);
        return points.OpenObjectAsync(
            id,
            entry,
            new ExpectedDigests(entry.StoredDigest, plain?.PlainSize, plain?.PlainDigest),
            (source, stop) => source.CopyToAsync(Stream.Null, 256 * 1024, stop),
            cancellationToken
        );
    }

    private static Finding NotOpened(ArtifactEntry entry) =>
        new(
            Severity.Notice,
            Codes.Point.NotOpened,
            entry.Name.ToString(),
            $"{entry.Name} is stored as recorded and was not opened: it is sealed to recipients of its own",
            "once a quarter, fetch an offline identity of the keys and open the point with it, on a machine other than the service's: docs/guides/back-up-keys.md"
        );

    private static Finding Damaged(ArtifactEntry entry, IntegrityException exception) =>
        new(Severity.Critical, Codes.Point.Damaged, entry.Name.ToString(), exception.Message, exception.Hint)
        {
            IsDamage = true,
        };
}
