using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Service.Copying;

namespace Dr.Service.Pages;

/// <summary>How far each copy of a cluster is behind the primary store.</summary>
internal static class CopyLines
{
    public static Html Of(IReadOnlyList<CopyStatus> copies) =>
        copies.Count == 0
            ? Html.None
            : $"""
                <section><h2>Copies</h2>
                <dl class="pairs">{copies.Select(Line)}</dl></section>
                """;

    private static Html Line(CopyStatus copy)
    {
        var state = copy.NewestPoint is { } newest
            ? $"{(copy.Lag > TimeSpan.Zero ? $"Lag: {HumanText.Duration(copy.Lag)}" : "Up to date")}. Newest point: {newest}."
            : "No point has been seen in it.";
        var failure = copy.Failure is { } failed
            ? $" Failing since {HumanText.Time(failed.Since)}: {failed.Message}."
            : "";
        return $"<div><dt>{copy.Name}</dt><dd>{state}{failure}</dd></div>";
    }
}
