using Dr.Capture;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.Wording;
using Dr.Pipelines;
using Dr.Runs;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Git;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>All exported objects as one tar. Writing stops at the first leak that blocks the export.</summary>
internal sealed class ObjectArtifact(
    TypePlan plan,
    OrderedLists lists,
    TreePaths paths,
    string scratch,
    Stream? copy,
    IProgress<RunEvent> progress
) : IArtifactCapture
{
    private const string Step = $"{ObjectsFacts.SourceName}/export";

    // As many as fit on a screen. One leak is enough to fail the run.
    private const int MaxReportedAtOnce = 50;

    // Without a buffer, each header and short file would become its own compression block.
    private const int Buffer = 256 << 10;

    private readonly SortedSet<string> _objectsWithLeaks = new(StringComparer.Ordinal);

    public ArtifactName Name => ObjectsFacts.Archive;

    // Lists have their own retries.
    public bool CanRetry => false;

    public ExportTally Tally { get; } = new();

    /// <summary>The number of objects that kustomize cannot preserve. Set after the archive is written.</summary>
    public int Apart { get; private set; }

    /// <exception cref="DrException">A value looks like a secret and the policy blocks the export. The message lists the locations.</exception>
    public Task WriteAsync(HashedSink sink, CancellationToken cancellationToken) =>
        progress.StepAsync(
            Step,
            $"list {plan.Types.Count} types",
            () => ExportAsync(sink, cancellationToken),
            tally => $"{tally.Objects} objects of {tally.Types.Count} types"
        );

    private async Task<ExportTally> ExportAsync(HashedSink sink, CancellationToken cancellationToken)
    {
        // Not disposed, because that would dispose the caller's sink.
        var output = new BufferedStream(copy is null ? sink : new TeeStream(sink, copy), Buffer);
        await using var index = new ScratchStream(scratch);
        await using var status = new ScratchStream(scratch);
        await using var text = new ScratchStream(scratch);
        await using var writer = new ObjectArchiveWriter(output, paths, index, status, text);
        await foreach (var export in lists.ReadAsync(plan.Types, cancellationToken))
        {
            using (export)
            {
                await TakeAsync(export, writer, cancellationToken);
            }
        }

        if (Tally is { Types.Count: 0, Refused: [var (_, refusal), ..] })
        {
            throw refusal;
        }

        RefuseLeaks();
        NameObjectsWithLeaks();
        await writer.EndAsync(cancellationToken);
        await output.FlushAsync(cancellationToken);
        Apart = writer.Tree.Apart.Count;
        return Tally;
    }

    private async Task TakeAsync(TypeExport export, ObjectArchiveWriter writer, CancellationToken cancellationToken)
    {
        Tally.Add(export);
        foreach (var leak in export.Leaks.Select(leak => leak.ToFinding()))
        {
            _objectsWithLeaks.Add(leak.Subject);
            progress.Report(new RunEvent(Step, RunEventKind.Progressed, $"{leak.Subject}: {leak.Message}"));
        }

        if (Tally.Blocking.Count > 0)
        {
            return;
        }

        foreach (var content in export.Spool.InOrder())
        {
            await writer.AddAsync(content, cancellationToken);
        }
    }

    // The findings name no objects, and only --verbose shows the notes of a running step.
    private void NameObjectsWithLeaks()
    {
        if (_objectsWithLeaks.Count > 0)
        {
            var text = $"found values that look like secrets in {HumanText.Some(_objectsWithLeaks)}";
            progress.Report(new RunEvent($"{ObjectsFacts.SourceName}/leaks", RunEventKind.Progressed, text));
        }
    }

    private void RefuseLeaks()
    {
        if (Tally.Blocking is not { Count: > 0 } leaks)
        {
            return;
        }

        var reported = leaks.Take(MaxReportedAtOnce).Select(leak => $"{leak.Object} {leak.Path}: {leak.Kind.Code}");
        var more = leaks.Count > MaxReportedAtOnce ? $"\n  and {leaks.Count - MaxReportedAtOnce} more" : "";
        var places = leaks.Count == 1 ? "1 place looks" : $"{leaks.Count} places look";
        throw new DrException(
            ErrorCode.Failed,
            $"will not export the cluster's objects: {places} like a secret\n  {string.Join("\n  ", reported)}{more}",
            "move the values into Secrets and refer to those; or set objects.leaks of this cluster to redact or report"
        );
    }
}
