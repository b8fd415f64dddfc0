using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.History.Browsing;
using Dr.Infrastructure.CommandLine;

namespace Dr.Restore.Commands;

internal sealed class DiffCommand : DrCommand
{
    private readonly Argument<string> _before;
    private readonly Argument<string> _after;
    private readonly Argument<string> _item;
    private readonly BrowseOptions _browse;
    private readonly Option<bool> _patch = new("--patch") { Description = "print a unified diff of each object" };

    public DiffCommand(ProgramEnvironment environment)
        : base(environment, "diff", "List what was added, removed and changed between two recovery points.")
    {
        Arguments.Add(_before = Side(environment, "A", "the earlier point"));
        Arguments.Add(
            _after = Side(environment, "B", "the later point, or live for the objects of the running cluster")
        );
        _after.CompletionSources.Add(PointDiff.Live);
        Arguments.Add(
            _item = BrowseOptions.Item(environment, "NAME", "what to compare, as for `ls`; default: everything")
        );
        Options.Add(_patch);
        _browse = new BrowseOptions(this, environment);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore diff 2026-12-24 latest", "list what has changed since that day"),
            new(
                "dr-restore diff latest live objects:Deployment/shop --patch",
                "show how Deployments differ from the newest point"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var path = await _browse.ReadPathAsync(
            invocation,
            null,
            invocation.Value(_item),
            prefersFiles: false,
            cancellationToken
        );
        var after = invocation.Required(_after);
        if (after == PointDiff.Live && _browse.HasMoment(invocation))
        {
            throw new DrException(
                ErrorCode.Usage,
                "--at and --at-revision apply to B, which cannot be `live` then",
                "write `latest` for B"
            );
        }

        var later =
            after == PointDiff.Live
                ? null
                : await _browse.OpenAsync(invocation, after, path, atMoment: true, cancellationToken);
        // With --at, `latest` is the newest point before that moment. The same word on both sides must mean the same point.
        var before = await _browse.OpenAsync(
            invocation,
            later is not null && invocation.Required(_before) == after
                ? $"{later.Source.Point.Id}"
                : invocation.Required(_before),
            path,
            atMoment: false,
            cancellationToken
        );
        var diff = new PointDiff(before, path, invocation.Value(_patch));
        var report = later is null
            ? await diff.WithLiveAsync(
                _browse.ClusterOf(invocation),
                BrowseOptions.ScratchOf(invocation),
                invocation.Clock,
                cancellationToken
            )
            : await diff.WithPointAsync(later, cancellationToken);
        foreach (var gap in report.NotCompared)
        {
            invocation.Warn($"not compared: {gap}");
        }

        await invocation.WriteLinesAsync(
            report,
            report.Changes.SelectMany(Lines).Append(Summary(report)),
            cancellationToken
        );
        var older = later is null ? null : BrowseOptions.Report(invocation, later, report.Compared);
        return report.NotCompared.Count > 0 ? ErrorCode.Degraded : older;
    }

    private static Argument<string> Side(ProgramEnvironment environment, string name, string description)
    {
        var point = new Argument<string>(name) { Description = description, HelpName = name };
        point.CompleteFromConfiguration(environment, ConfiguredWords.Points);
        return point;
    }

    private static IEnumerable<string> Lines(ItemChange change)
    {
        var rows = (change.RowsBefore ?? change.RowsAfter) is null
            ? ""
            : $"  (rows: {change.RowsBefore ?? 0} -> {change.RowsAfter ?? 0})";
        return
        [
            $"{change.Change.Word(), -8} {change.Part}:{change.Name}{rows}",
            .. change.Patch?.TrimEnd('\n').Split('\n') ?? [],
        ];
    }

    private static string Summary(DiffReport report)
    {
        var counts = Enum.GetValues<ChangeKind>()
            .Select(kind => $"{report.Changes.Count(change => change.Change == kind)} {kind.Word()}");
        return $"{string.Join(", ", counts)} from {report.From} to {report.To}; compared: {string.Join(", ", report.Compared.DefaultIfEmpty("nothing"))}";
    }
}
