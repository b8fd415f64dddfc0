using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Runs;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Captures namespaces for <c>dr-service backup</c>, in this process, and waits for all of them.</summary>
public sealed class ManualCaptures(SourceContext context)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    // For a point or a prune of the service.
    private static readonly TimeSpan s_clusterLease = TimeSpan.FromHours(1);

    /// <exception cref="DrException">A namespace has no volume to copy (<see cref="ErrorCode.Usage"/>), or nothing could be committed.</exception>
    public async Task<IReadOnlyList<NamespaceCapture>> RunAsync(
        IReadOnlyList<string> spaces,
        CancellationToken cancellationToken
    )
    {
        using var backups = new NamespaceBackups(context.Clock);
        var dueAt = context.Clock.GetUtcNow();
        var survey = await backups.SurveyAsync(context, cancellationToken);
        if (spaces.Except(survey.Namespaces).FirstOrDefault() is { } unknown)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot back up the namespace '{unknown}': it has no volume that dr.yaml selects",
                survey.Namespaces.Count == 0
                    ? "run `dr-service check`"
                    : $"these have one: {string.Join(", ", survey.Namespaces)}"
            );
        }

        var captures = await CaptureAsync(backups, spaces.Distinct(), CaptureKind.Manual, dueAt, cancellationToken);
        return captures.ConvertAll(capture =>
            capture with
            {
                Findings = [.. capture.Findings, .. Unprotected(capture.Namespace)],
            }
        );

        IEnumerable<Finding> Unprotected(string space) =>
            survey.Findings.Where(finding => finding.Subject.StartsWith($"{space}/", StringComparison.Ordinal));
    }

    /// <summary>Captures all namespaces.</summary>
    /// <exception cref="LeaseHeldException">Another backup, or a prune, is running.</exception>
    internal async Task<IReadOnlyList<NamespaceCapture>> ForPointAsync(CancellationToken cancellationToken)
    {
        var leases = context.RequiredStorage.Leases;
        await leases.RequireFreeAsync(cancellationToken);
        await using var lease = await leases.For("backup").AcquireAsync("backup of all volumes", cancellationToken);
        using var backups = new NamespaceBackups(context.Clock);
        var dueAt = context.Clock.GetUtcNow();
        var captures = await CaptureAsync(
            backups,
            await backups.ListAsync(context, cancellationToken),
            CaptureKind.Point,
            dueAt,
            cancellationToken
        );

        // The point will also have the claims that were created meanwhile.
        var known = captures.SelectMany(capture => capture.Volumes).Select(volume => volume.Uid).ToList();
        var added = (await backups.SurveyAsync(context, cancellationToken)).Wanted.ExceptBy(
            known,
            wanted => wanted.Volume.Uid
        );
        var spaces = added.Select(wanted => wanted.Volume.Namespace).Distinct();
        captures.AddRange(await CaptureAsync(backups, spaces, CaptureKind.Point, dueAt, cancellationToken));

        await new Poll(context.Clock, s_clusterLease, s_interval).UntilAsync(
            () => leases.FindHeldAsync(cancellationToken),
            held => held is null || held.ExpiresAt > context.Clock.GetUtcNow() + s_clusterLease,
            cancellationToken
        );
        return captures;
    }

    private async Task<List<NamespaceCapture>> CaptureAsync(
        NamespaceBackups backups,
        IEnumerable<string> spaces,
        CaptureKind kind,
        DateTimeOffset dueAt,
        CancellationToken cancellationToken
    )
    {
        using var running = new SemaphoreSlim(NamespaceBackups.MaxRunning);
        // The failure of one does not stop the others.
        return
        [
            .. await Task.WhenAll(
                spaces.Select(async space =>
                {
                    await running.WaitAsync(cancellationToken);
                    try
                    {
                        return await CaptureWhenFreeAsync(backups, space, kind, dueAt, cancellationToken);
                    }
                    finally
                    {
                        running.Release();
                    }
                })
            ),
        ];
    }

    private async Task<NamespaceCapture> CaptureWhenFreeAsync(
        NamespaceBackups backups,
        string space,
        CaptureKind kind,
        DateTimeOffset dueAt,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(context.Clock, TimeSpan.MaxValue, s_interval)
        {
            Progress = text => context.Progress.Report(new RunEvent($"volumes/{space}", RunEventKind.Progressed, text)),
        };
        while (true)
        {
            try
            {
                return (
                    await backups.CaptureAsync(
                        context,
                        space,
                        kind,
                        dueAt,
                        isRepeated: true,
                        copiedSince: null,
                        cancellationToken
                    )
                )!;
            }
            catch (LeaseHeldException held)
            {
                poll.Report($"waiting, because {held.Message}");
                await poll.PauseAsync(cancellationToken);
            }
        }
    }
}
