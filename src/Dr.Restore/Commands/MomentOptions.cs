using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Application.Recovery;
using Dr.Catalogs;
using Dr.Errors;
using Dr.History.Decoding;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Segments;

namespace Dr.Restore.Commands;

/// <summary><c>--at</c> and <c>--at-revision</c>.</summary>
internal sealed class MomentOptions
{
    private readonly Option<string> _at = new("--at")
    {
        Description =
            $"replay changes up to this time: {TypedTime.Examples}; or now for the newest stored state, with or without changes",
        HelpName = "TIME",
    };

    private readonly Option<long?> _revision = new("--at-revision")
    {
        Description = "replay changes up to this revision of etcd",
        HelpName = "N",
    };

    // A relative time is resolved once.
    private DateTimeOffset? _time;

    public MomentOptions(Command command)
    {
        _at.CompletionSources.Add(RestoreMoment.Now);
        command.Options.Add(_at);
        command.Options.Add(_revision);
    }

    /// <param name="sandbox">Null if the command reads no objects at a moment.</param>
    /// <param name="isPreview">Whether the changes are only described, and not restored.</param>
    public static MomentChoice ChoiceOf(
        Invocation invocation,
        ConfiguredPoints points,
        PointSandbox? sandbox,
        bool isPreview = false
    ) =>
        new(points, invocation.Modules(), BrowseOptions.ScratchOf(invocation), invocation.Clock)
        {
            FindMissingProgram = sandbox is null ? null : sandbox.FindMissingProgram,
            DefersVerification = isPreview,
        };

    /// <summary>Warns of each of these parts that does not reach the requested moment.</summary>
    /// <returns>The exit code of a command that reads them.</returns>
    public static ErrorCode? ReportOlder(
        Invocation invocation,
        RestoreSource.FromPoint source,
        IEnumerable<string> parts,
        string item = ""
    )
    {
        var older = source
            .Request.Moments.Select(part => (part.Key, Value: part.Value.Of(item)))
            .Where(part => part.Value.Shortfall is not null && parts.Contains(part.Key))
            .ToList();
        foreach (var (part, moment) in older)
        {
            invocation.Warn(
                $"{part} is older than requested, as of {RestoreMoment.Text(moment.Reached)}: {moment.Shortfall}"
            );
        }
        return older.Count > 0 ? ErrorCode.Degraded : null;
    }

    /// <summary>Says on stderr which moments these parts reach.</summary>
    public static void ReportMoments(Invocation invocation, RestoreSource.FromPoint source, IEnumerable<string> parts)
    {
        foreach (var decision in MomentDecisions.Of(source, [.. source.Holds.Intersect(parts)], invocation.Modules()))
        {
            invocation.Note($"{decision.What}: {decision.Value}; {decision.Why}");
        }
    }

    /// <summary>Null if neither option is given.</summary>
    /// <exception cref="DrException">Both are given, or a value is invalid (<see cref="ErrorCode.Usage"/>).</exception>
    public RestoreMoment? Read(Invocation invocation) =>
        (invocation.Value(_at), invocation.Value(_revision)) switch
        {
            (null, null) => null,
            (null, > 0 and var revision) => new RestoreMoment(Offset: revision),
            (null, _) => throw new DrException(
                ErrorCode.Usage,
                "--at-revision must be 1 or more",
                "a Kubernetes resourceVersion is such a revision"
            ),
            (RestoreMoment.Now, null) => new RestoreMoment(),
            ({ } text, null) => new RestoreMoment(_time ??= invocation.ReadTime(text, _at.Name)),
            _ => throw new DrException(
                ErrorCode.Usage,
                "--at and --at-revision cannot be used together",
                "remove one of them"
            ),
        };

    /// <summary>Opens a point for reading, with the replays that the options ask for.</summary>
    /// <param name="text">Null for the newest state, or for that at the moment of the options.</param>
    /// <param name="parts">The parts to replay; null to ignore the options.</param>
    public async Task<RestoreSource.FromPoint> OpenAsync(
        Invocation invocation,
        ConfiguredPoints points,
        string? text,
        IReadOnlyList<string>? parts,
        PointSandbox? sandbox,
        CancellationToken cancellationToken
    )
    {
        var reader = points.Opening();
        var moment = parts is null ? null : Read(invocation) ?? (text is null ? new RestoreMoment() : null);
        text ??= PointSelector.Latest;
        var source =
            parts is not null && moment is not null
                ? await ChoiceOf(invocation, points, sandbox).ChooseAsync(text, moment, parts, cancellationToken)
                : new RestoreSource.FromPoint(
                    await invocation.WaitForAsync(points.Reader.Description, points.OpenAsync(text, cancellationToken)),
                    reader
                );
        if (source.At is null)
        {
            source = await new CaptureChoice(points, invocation.Modules()).CompleteAsync(
                source,
                text,
                parts ?? source.Holds,
                cancellationToken
            );
        }

        if (text == PointSelector.Latest && parts is [var only] && source.Request.NewerChanges.ContainsKey(only))
        {
            invocation.Note(
                $"reading point {source.Point.Id}; there are newer backups of {only}, which `--at now` reads"
            );
        }

        if (source.Request.Choice is { } choice)
        {
            invocation.Warn(choice);
        }

        if (source.Point.DescribeGaps() is { } gaps)
        {
            invocation.Warn($"point {source.Point.Id} is {gaps}");
        }

        return sandbox?.Attach(source) ?? source;
    }
}
