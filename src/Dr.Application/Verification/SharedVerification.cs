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

/// <summary>Verifies the data of the applications in one store. Reads each object once, however many points are verified.</summary>
public sealed class SharedVerification(IReadOnlyList<ISourceModule> modules)
{
    private readonly HashSet<SharedObject> _intact = [];

    /// <param name="reads">Whether the data of an application is read. Otherwise it only has to exist.</param>
    public async Task<VerificationReport> AddAsync(
        VerificationReport report,
        RestoreSource.FromPoint source,
        Func<string, bool> reads,
        CancellationToken cancellationToken
    )
    {
        var (point, reader) = source;
        if (modules.ApplicationData() is not { } data || !point.Sources.Contains(data.Name))
        {
            return report;
        }
        var status = await data.SharedObjects.FindMissingAsync(reader.Store, reader.Layout, [point], cancellationToken);
        report = report with { Findings = [.. report.Findings, .. status.Missing[point.Id]] };
        var users = data.SharedObjects.ApplicationsOf(point.Manifest);
        if (!report.HasControlPlanePassed() || !users.SelectMany(group => group).Any(IsLeft))
        {
            return report;
        }
        var objects = await data.SharedObjects.ListAsync(reader.Store, reader.Layout, cancellationToken);
        foreach (var group in objects.GroupBy(stored => stored.Group).Where(group => users[group.Key].Any(IsLeft)))
        {
            (report, var damaged) = await ReadAsync(report, group, reader, cancellationToken);
            var findings = damaged is { } key ? users[group.Key].Select(name => Damaged(data.Name, name, key)) : [];
            report = report with { Findings = [.. report.Findings, .. findings] };
        }
        if (report.Depth != VerificationDepth.Opened)
        {
            return report;
        }
        var intact = users.SelectMany(group => group).Where(IsLeft).ToHashSet();
        var opened = intact.Count == 0 ? [] : await data.CheckDataAsync(source, intact, cancellationToken);
        return report with { Findings = [.. report.Findings, .. opened] };

        bool IsLeft(string application) =>
            reads(application)
            && !report.Findings.Any(finding => finding.IsDamage && finding.Application == application);
    }

    /// <returns>Also the first object that is damaged; null if none is.</returns>
    private async Task<(VerificationReport Report, ObjectKey? Damaged)> ReadAsync(
        VerificationReport report,
        IEnumerable<SharedObject> objects,
        PointReader reader,
        CancellationToken cancellationToken
    )
    {
        foreach (var expected in objects.Where(stored => !_intact.Contains(stored)))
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
                    return (report, expected.Key);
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
        return (report, null);
    }

    private static Finding Damaged(string source, string application, ObjectKey key) =>
        new(
            Severity.Critical,
            $"{source}.damaged",
            $"{ClaimName.AllOf(application)}",
            $"{key} does not have the digest in its name",
            "replace it with the object from a copy of the store, or from an older version in the bucket"
        )
        {
            IsDamage = true,
        };
}
