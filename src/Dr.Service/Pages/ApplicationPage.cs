using Dr.Application.Status;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Protection;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>The page of one application.</summary>
internal static class ApplicationPage
{
    private const int Few = 8;

    /// <param name="whyUnknown">Why the store cannot be read; null if it can.</param>
    public static Html Of(ApplicationReport report, Health health, string? whyUnknown, bool all)
    {
        var (now, cluster, application, timeline) = report;
        if (application.Deleted is { } deleted)
        {
            return OfDeleted(report, deleted, all);
        }

        var why = whyUnknown is null ? application.Problem : $"its backups cannot be read: {whyUnknown}";

        // The timeline may have a backup that the last poll has not seen.
        if (
            health == Health.Protected
            && report.BackupsToShow() is [{ Point: null, HasOnlyFiles: false, Problem: { } problem }, ..]
        )
        {
            health = Health.Attention;
            why = $"its newest backup: {problem}";
        }

        var interval = application.Interval is { } slower
            ? $"<dd>{slower.ToString()}, because {slower.Reason}</dd>"
            : Html.None;
        return $"""
            <header class="head"><h1>{application.Name}</h1>{HealthMark.Of(health)}</header>
            <p class="small">A namespace of <a href="/clusters/{cluster}#applications">{cluster}</a></p>
            {(why is null ? Html.None : $"""<p class="why">{why}</p>""")}
            <dl class="facts">
            <div><dt>Loss now</dt><dd>{application.DescribeLoss(now, HumanText.Rough)}</dd>{interval}</div>
            <div><dt>Last proven</dt><dd>{ApplicationTable.Proven(application, now)}</dd></div>
            <div><dt>Restore time</dt><dd>{ApplicationTable.RestoreTime(application)}</dd><dd>{RestoreTimeText.Of(
                application
            )?.Basis
                ?? ""}</dd></div>
            <div><dt>Size</dt><dd>{HumanText.Size(application.Bytes)}</dd></div>
            </dl>
            {FindingList.Of(application.Findings)}
            <section><h2>Restorable moments</h2>{TimelineChart.Of(timeline, now)}{Backups(report, all)}</section>
            {Rollbacks(application.Rollbacks, all)}
            <section><h2>Commands</h2><dl class="commands">{report.Commands.Select(Command)}</dl></section>
            <section><h2>Claims</h2>
            <div class="wide" tabindex="0" role="region" aria-label="Claims"><table>
            <thead><tr><th scope="col">Claim</th><th scope="col" class="number">Size</th><th scope="col" class="number">Files</th>
            <th scope="col">Backed up</th><th scope="col">Snapshot</th></tr></thead>
            <tbody>{application.Claims.Select(claim => Row(claim, now))}</tbody></table></div></section>
            {DatabaseTable.Of(application.Databases)}{KeptTable.Of(timeline.Kept, [])}
            """;
    }

    private static Html OfDeleted(ApplicationReport report, DeletedApplication deleted, bool all) =>
        $"""
            <header class="head"><h1>{deleted.Name}</h1><span class="standing attention">Deleted</span></header>
            <p class="small">A namespace of <a href="/clusters/{report.Cluster}#deleted">{report.Cluster}</a></p>
            <p class="why">It has no claim any more. Its last backup is {deleted.DescribeEnd()}.</p>
            <dl class="commands">{report.Commands.Select(Command)}</dl>
            <section><h2>Backups</h2>{Backups(report, all)}</section>
            """;

    private static Html Command(Example command) =>
        $"<div><dt>{command.Purpose}</dt><dd><code>{command.CommandLine}</code></dd></div>";

    private static Html Backups(ApplicationReport report, bool all)
    {
        var backups = report.BackupsToShow();
        if (backups.Count == 0)
        {
            return $"<p>No backup is known.</p>";
        }

        var rows = backups.Take(all ? backups.Count : Few).Select(backup => Row(backup, report.At));
        return $"""
            <div class="wide" tabindex="0" role="region" aria-label="Backups"><table>
            <thead><tr><th scope="col">Backup (UTC)</th><th scope="col">Age</th><th scope="col" class="number">Size</th>
            <th scope="col">State</th><th scope="col">Option for rollback and restore</th></tr></thead>
            <tbody>{rows}</tbody></table></div>
            {(
                all || backups.Count <= Few
                    ? Html.None
                    : $"""<p><a href="?all=true">All {backups.Count} backups</a></p>"""
            )}
            """;
    }

    private static Html Rollbacks(IReadOnlyList<RollbackRecord> rollbacks, bool all) =>
        rollbacks.Count == 0
            ? Html.None
            : $"""
                <section><h2>Rollbacks</h2>
                <div class="wide" tabindex="0" role="region" aria-label="Rollbacks"><table>
                <thead><tr><th scope="col">Started (UTC)</th><th scope="col">Run</th><th scope="col">Command to undo it</th></tr></thead>
                <tbody>{rollbacks.Take(all ? rollbacks.Count : Few).Select(Row)}</tbody></table></div></section>
                """;

    private static Html Row(RollbackRecord rollback) =>
        $"""
            <tr><th scope="row">{PageLabels.Exactly(
                rollback.StartedAt
            )}</th><td>The {rollback.Name} {rollback.DescribeState()}.</td>
            <td>{(rollback.CanBeUndone ? $"<code>{rollback.Undo}</code>" : Html.None)}</td></tr>
            """;

    private static Html Row(ApplicationBackup backup, DateTimeOffset now) =>
        $"""
            <tr><th scope="row">{PageLabels.Exactly(backup.Time)}</th><td>{PageLabels.When(backup.Time, now)}</td>
            <td class="number">{HumanText.Size(backup.Bytes)}</td>
            <td class="state {(
                backup.Problem is null || backup.HasOnlyFiles ? backup.Kind : "suspect"
            )}">{backup.Problem ?? backup.Kind}</td>
            <td><code class="whole">{ApplicationCommands.OptionOf(backup)}</code></td></tr>
            """;

    private static Html Row(StoredClaim claim, DateTimeOffset now) =>
        $"""
            <tr><th scope="row">{Path.GetFileName(claim.Name)}</th>
            <td class="number">{HumanText.Size(claim.Bytes)}</td><td class="number">{claim.Files}</td>
            <td>{(claim.Moment is { } moment ? PageLabels.When(moment, now) : $"no")}</td><td>{claim.Copy}</td></tr>
            """;
}
