using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Protection;

namespace Dr.Application.Status;

/// <summary>The result of <c>status -n</c>, and the content of an application's page.</summary>
public sealed record ApplicationReport(
    DateTimeOffset At,
    ClusterName Cluster,
    ApplicationStatus Application,
    RestorableMoments Timeline
)
{
    public IReadOnlyList<Example> Commands { get; private init; } = [];

    /// <summary>Its backups, except those that one of its rollbacks has taken for the undo.</summary>
    public List<ApplicationBackup> BackupsToShow() =>
        [
            .. Timeline.Backups.Where(backup =>
                !backup.PrecedesRollback
                || !Application.Rollbacks.Any(rollback =>
                    rollback.StartedAt <= backup.Time && backup.Time <= rollback.ActiveAt
                )
            ),
        ];

    /// <param name="given">The options that select the store, each with a space before it; null for the primary store of that file.</param>
    public ApplicationReport WithCommands(DrConfiguration configuration, string? given = null)
    {
        var file = ApplicationCommands.FileOption(configuration);

        // The packaged service must own what a backup writes.
        var account =
            configuration.Release is { } release ? $"{release.Exec} "
            : InstalledService.Reads(configuration.File) ? $"{InstalledService.Prefix} "
            : "";
        var options = ApplicationCommands.OptionsFor(configuration, Cluster, given);
        return this with
        {
            Commands = [.. ApplicationCommands.Of(this, $"{account}dr-service backup {Cluster}{file}", options)],
        };
    }

    /// <exception cref="DrException">The store cannot be read, or its newest point has no such application.</exception>
    internal static async Task<ApplicationReport> ReadAsync(
        Invocation invocation,
        DrConfiguration configuration,
        ClusterOptions cluster,
        string name,
        CancellationToken cancellationToken
    )
    {
        if (name.Length == 0 || !name.All(character => char.IsAsciiLetterOrDigit(character) || character == '-'))
        {
            throw new DrException(
                ErrorCode.Usage,
                $"'{name}' is not the name of a namespace",
                "`dr-restore status --all` lists the applications"
            );
        }

        var summary = await ClusterSummary.ReadAsync(invocation, configuration, cluster, cancellationToken);
        var listing =
            summary.Listing
            ?? throw new DrException(ErrorCode.Failed, summary.Findings[0].Message, summary.Findings[0].Hint);
        using var points = new ConfiguredPoints(configuration, cluster, invocation.ProgramEnvironment);
        var reader = new ProtectionReader(configuration, cluster, invocation.ProgramEnvironment, points.Reader);
        var timeline = await reader.ReadMomentsAsync(points.Catalog, listing, name, cancellationToken);
        var application =
            summary.Applications.FirstOrDefault(application => application.Name == name)
            ?? summary.Deleted.Where(deleted => deleted.Name == name).Select(ApplicationStatus.Of).FirstOrDefault()
            ?? throw Unknown(summary, name, timeline);
        return new ApplicationReport(invocation.Clock.GetUtcNow(), cluster.Name, application, timeline).WithCommands(
            configuration,
            ApplicationCommands.GivenIn(invocation)
        );
    }

    private static DrException Unknown(ClusterSummary summary, string name, RestorableMoments timeline)
    {
        var nearest = Spelling.Nearest(name, summary.Applications.Select(application => application.Name));
        var hint = (timeline.Backups, nearest) switch
        {
            ([var last, ..], _) =>
                $"its last backup is from {HumanText.Time(last.Time)}{(timeline.Kept is [var kept, ..] ? $", and is {kept.DescribeEnd()}" : "")}; `dr-restore restore namespace/{name} {ApplicationCommands.OptionOf(last)}` restores it",
            (_, not null) => $"did you mean `{nearest}`?",
            _ =>
                $"`dr-restore status --all` lists the applications with data, and `dr-restore ls latest -n {name}` the objects of this one",
        };
        return new(
            ErrorCode.Usage,
            $"the newest backup of {summary.Cluster} has no volume in the namespace '{name}'",
            hint
        );
    }
}
