using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Fetching;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Spectre.Console;

namespace Dr.Restore.Commands;

internal sealed class FetchCommand : DrCommand
{
    private readonly Argument<string> _point;
    private readonly Option<string> _cluster;
    private readonly MomentOptions _moment;

    private readonly Option<string> _to = new("--to")
    {
        Description = "the output directory; created if it does not exist",
        HelpName = "DIR",
        Required = true,
    };

    public FetchCommand(ProgramEnvironment environment)
        : base(environment, "fetch", "Decrypt a recovery point to new files, without its volumes.")
    {
        Arguments.Add(_point = RestoreArguments.Point(environment));
        Options.Add(_to);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
        _moment = new MomentOptions(this);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new(
                "dr-restore fetch latest --to /var/tmp/point",
                "get the newest point's files, for use with standard tools"
            ),
            new("dr-restore fetch latest-proven --to point --json", "get the newest proven point from a script"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var points = Points.ForReplay(invocation, invocation.Value(_cluster));
        var modules = invocation.Modules();
        var source = await _moment.OpenAsync(
            invocation,
            points,
            invocation.Required(_point),
            SourceModules.SourceNames(invocation.ProgramEnvironment),
            sandbox: null,
            cancellationToken
        );
        MomentOptions.ReportMoments(invocation, source, source.Holds);
        var computed = modules
            .Where(module => source.Replays.ContainsKey(module.Name))
            .Select(module => module.Changes!)
            .ToDictionary(
                log => log.Output,
                Func<Stream, CancellationToken, Task> (log) =>
                    (file, stop) => log.WriteAsync(source, file, BrowseOptions.ScratchOf(invocation), stop)
            );
        var report = await invocation.WithProgressAsync(progress =>
            new PointFetch(source.Reader, invocation.PathOf(_to)!, progress) { Computed = computed }.RunAsync(
                source.Point,
                cancellationToken
            )
        );
        invocation.Write(report, console => Show(console, report));
        if (source.Point.FilesSize > 0)
        {
            invocation.Note(
                $"The files on volumes were not fetched. `dr-restore get {source.Point.Id} volumes:NAMESPACE/CLAIM` writes one as a tar stream."
            );
        }

        var older = MomentOptions.ReportOlder(
            invocation,
            source,
            modules.Where(module => module.Changes is not null).Select(module => module.Name)
        );
        var isHalfRestored = source.Point.Unusable.Except(source.Point.Missing).Any();
        return report.NotOpened.Count > 0 || isHalfRestored ? ErrorCode.Degraded : older;
    }

    private static void Show(IAnsiConsole console, FetchReport report)
    {
        var table = Tables.Create("FILE", ">SIZE", "DIGEST");
        foreach (var file in report.Files)
        {
            table.Row(file.Path, HumanText.Size(file.Size), $"{file.Digest}");
        }

        console.Write(table);
        console.WriteLine();
        if (report.NotOpened.Count > 0)
        {
            console.WriteLine(
                $"NOT fetched, encrypted for separate recipients: {string.Join(", ", report.NotOpened)}. Add an identity for the keys under identities in dr.yaml."
            );
        }

        console.WriteLine(
            "All digests match the capture. The files contain the cluster's secrets: remove them after use."
        );
    }
}
