using Dr.Infrastructure.WebMarkup;
using Dr.Service.Status;

namespace Dr.Service.Pages;

/// <summary>The status indicator. Shape, colour and text each convey the status on their own.</summary>
internal static class HealthMark
{
    public static Html Of(Health health) =>
        $"""
            <span class="standing {health.Word()}"><svg viewBox="0 0 24 24" aria-hidden="true">{Shape(
                health
            )}</svg>{PageLabels.Of(health)}</span>
            """;

    private static Html Shape(Health health) =>
        health switch
        {
            Health.Protected => $"""<circle cx="12" cy="12" r="11"/><path d="M7 12.5l3.5 3.5L17 9"/>""",
            Health.Attention => $"""<path class="body" d="M12 1.5L23 22H1z"/><path d="M12 9v6M12 18v.5"/>""",
            Health.Unprotected =>
                $"""<rect x="1.5" y="1.5" width="21" height="21" rx="3"/><path d="M8 8l8 8M16 8l-8 8"/>""",
            _ =>
                $"""<circle class="open" cx="12" cy="12" r="10"/><path d="M9 9.5a3 3 0 1 1 4 2.8c-.7.3-1 .8-1 1.7M12 17v.5"/>""",
        };
}
