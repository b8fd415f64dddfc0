using Dr.Application.Status;
using Dr.Infrastructure.WebMarkup;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>Says that the backups would be lost with this machine, if no store or copy is known to be on another.</summary>
internal static class OnlyHereLine
{
    public static Html Of(IReadOnlyList<ClusterStatus> clusters) =>
        clusters.Any(cluster => cluster.IsOnlyOnThisMachine)
            ? $"""
                <p class="why">{OnlyHereText.Describe(clusters.All(cluster => cluster.NewestProven is not null))}
                {OnlyHereText.NextStep}: see <code>{OnlyHereText.Guide}</code>.</p>
                """
            : Html.None;
}
