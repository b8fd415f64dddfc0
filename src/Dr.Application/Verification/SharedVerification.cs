using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Opening;
using Dr.Pipelines;
using Dr.Stores;
using Dr.Verification;

namespace Dr.Application.Verification;

/// <summary>Verifies the shared data that the points of one store need. Reads each object once, however many points are verified.</summary>
public sealed class SharedVerification(IReadOnlyList<ISourceModule> modules)
{
    private readonly HashSet<SharedObject> _intact = [];

    /// <param name="readsData">False to check only that the objects exist.</param>
    public async Task<VerificationReport> AddAsync(
        VerificationReport report,
        RestoreSource.FromPoint source,
        bool readsData,
        CancellationToken cancellationToken
    )
    {
        var point = source.Point;
        var reader = source.Reader;
        foreach (
            var module in modules.Where(module =>
                module.SharedObjects is not null && point.Sources.Contains(module.Name)
            )
        )
        {
            var status = await module.SharedObjects!.FindMissingAsync(
                reader.Store,
                reader.Layout,
                [point],
                cancellationToken
            );
            report = report with { Findings = [.. report.Findings, .. status.Missing.Values] };
            if (readsData && report.Passed)
            {
                report = await ReadAsync(report, module.SharedObjects, reader, cancellationToken);
            }
            if (readsData && report is { Passed: true, Depth: VerificationDepth.Opened })
            {
                report = report with
                {
                    Findings = [.. report.Findings, .. await module.CheckSharedAsync(source, cancellationToken)],
                };
            }
        }
        return report;
    }

    private async Task<VerificationReport> ReadAsync(
        VerificationReport report,
        ISharedObjects shared,
        PointReader reader,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var expected in (await shared.ListAsync(reader.Store, reader.Layout, cancellationToken))
                .Except(_intact)
                .ToList()
        )
        {
            try
            {
                var (size, digest) = await StoredDigest.OfAsync(reader.Store, expected.Key, cancellationToken);
                report = report with
                {
                    ObjectsChecked = report.ObjectsChecked + 1,
                    BytesRead = report.BytesRead + size,
                };
                if (digest != expected.Digest)
                {
                    return report with { Findings = [.. report.Findings, Damaged(shared.Source, expected.Key)] };
                }
                _intact.Add(expected);
            }
            catch (StoreException exception) when (exception.Kind == StoreErrorKind.NotFound)
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"cannot verify {report.Id}: {expected.Key} was removed meanwhile",
                    "if a prune is running, try again when it has finished",
                    exception
                );
            }
        }
        return report;
    }

    private static Finding Damaged(string source, ObjectKey key) =>
        new(
            Severity.Critical,
            $"{source}.damaged",
            source,
            $"{key} does not have the digest in its name",
            "replace it with the object from a copy of the store, or from an older version in the bucket"
        )
        {
            IsDamage = true,
        };
}
