using Dr.Application.Status;
using Dr.Infrastructure.WebMarkup;
using Dr.Protection;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>The deleted applications of a cluster, each with the command that restores it.</summary>
internal static class DeletedList
{
    /// <param name="options">See <see cref="ApplicationCommands.OptionsFor"/>.</param>
    public static Html Of(ClusterStatus cluster, string options) =>
        cluster.Deleted.Count == 0
            ? Html.None
            : $"""
                <section id="deleted"><h2>{KeptStateText.DeletedHeading}</h2>
                <dl class="commands">{cluster.Deleted.Select(deleted =>
                    Entry(cluster, deleted, options)
                )}</dl></section>
                """;

    private static Html Entry(ClusterStatus cluster, DeletedApplication deleted, string options) =>
        $"""
            <div><dt><a href="/clusters/{cluster.Name}/applications/{deleted.Name}">{deleted.Name}</a>:
            last backup {PageLabels.When(deleted.Backup.Time, cluster.At)}, {deleted.DescribeEnd()}. To restore it:</dt>
            <dd><code>{ApplicationCommands.RestoreOf(deleted, options)}</code></dd></div>
            """;
}
