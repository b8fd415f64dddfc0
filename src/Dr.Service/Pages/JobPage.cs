using Dr.Infrastructure.WebMarkup;
using Dr.Service.Status;
using Dr.Service.Work;

namespace Dr.Service.Pages;

/// <summary>The jobs of all clusters. Drills have their own section, because auditors ask for them and they come from the store.</summary>
internal static class JobPage
{
    public static Html Of(JobTracker tracker, StatusTracker status, DateTimeOffset now) =>
        $"""
            <h1>Work</h1>
            <section><h2>Now</h2>{(
                tracker.Running.Count == 0 ? (Html)$"<p>No job is running.</p>" : JobLines.Running(tracker.Running, now)
            )}{Others(status)}</section>
            <section><h2>Next</h2>{JobLines.Next(status.Next, now)}</section>
            <section><h2>Drills</h2>{DrillLines.Of(status.Drills, now)}</section>
            <section><h2>Ended</h2>{JobLines.Ended(tracker.Ended, now)}</section>
            """;

    private static Html Others(StatusTracker status) =>
        status.HasOthers
            ? (Html)$"""<p class="small">For jobs on other instances, see <a href="/queue">the queue</a>.</p>"""
            : Html.None;
}
