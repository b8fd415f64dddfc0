using System.Globalization;
using Dr.Infrastructure.Wording;

namespace Dr.Service.Pages;

/// <summary>One fact that a manifest records about a source: a count, a size or a text.</summary>
/// <param name="Name">Unique within the source.</param>
internal sealed record PointFigure(string Source, string Name)
{
    /// <summary>Null for a text.</summary>
    public long? Number { get; init; }

    public string Text { get; init; } = "";

    public bool IsSize { get; init; }

    /// <summary>One of many, such as a type or a file. If the manifest has its source but not this figure, the point has none of it.</summary>
    public bool IsItem { get; init; }

    /// <summary>The singular noun for the list of points; null if only the point's own page shows the figure.</summary>
    public string? Headline { get; init; }

    public string Value => Number is { } number ? Format(number) : Text;

    /// <summary>For example <c>+12</c> or <c>was 3.5.15</c>; empty if nothing changed.</summary>
    public string ChangeSince(PointFigure before) =>
        (Number - before.Number) switch
        {
            null => Text == before.Text ? "" : $"was {before.Value}",
            0 => "",
            > 0 and var more => $"+{Format(more)}",
            { } less => $"−{Format(-less)}",
        };

    private string Format(long number) =>
        IsSize ? HumanText.Size(number) : number.ToString("N0", CultureInfo.InvariantCulture);
}
