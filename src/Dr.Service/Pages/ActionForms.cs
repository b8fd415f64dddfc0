using Dr.Infrastructure.WebMarkup;
using Dr.Service.Work;

namespace Dr.Service.Pages;

/// <summary>The forms for logged-in users. Each carries an antiforgery token.</summary>
internal static class ActionForms
{
    public static Html OfCluster(ClusterName cluster, IReadOnlyList<JobKind> kinds, JobPause? pause, Html token) =>
        $"""
            <section class="actions" aria-label="Actions">
            {kinds.Select(kind => Button($"/clusters/{cluster}/work", "kind", kind.ToString(), $"Run {PageLabels.Of(kind)} now", token))}
            {(pause is null
                ? Button($"/clusters/{cluster}/pause", "", "", "Pause", token)
                : Button($"/clusters/{cluster}/resume", "", "", "Resume", token))}
            </section>
            """;

    public static Html OfPoint(ClusterName cluster, RecoveryPointId point, bool held, Html token) =>
        $"""
            <form class="actions" method="post" action="/clusters/{cluster}/points/{point}/{(
                held ? "release" : "hold"
            )}">{token}
            <label>{(
                held ? "Why is it no longer needed?" : "Why must it be kept?"
            )} <input name="because" required maxlength="200" autocomplete="off"></label>
            <button>{(held ? "Release" : "Hold")}</button></form>
            """;

    private static Html Button(string address, string name, string value, string text, Html token) =>
        $"""
            <form method="post" action="{address}">{token}<input type="hidden" name="{name}" value="{value}"><button>{text}</button></form>
            """;
}
