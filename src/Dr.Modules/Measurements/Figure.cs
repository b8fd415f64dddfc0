using System.Globalization;
using Dr.Infrastructure.Wording;

namespace Dr.Modules.Measurements;

/// <summary>A measurable property of a host that a profile can require.</summary>
/// <param name="Key">As profiles name it: <c>fdatasyncP99</c>.</param>
/// <param name="Title">For display: <c>fdatasync p99</c>.</param>
/// <param name="Code">The finding code if the requirement is not met.</param>
/// <param name="Hint">How to fix it.</param>
public sealed record Figure(string Key, string Title, FigureUnit Unit, bool MoreIsBetter, string Code, string Hint)
{
    /// <summary>Whether the requirements of several roles on one host are added up. Otherwise the strictest applies.</summary>
    public bool IsShared { get; init; }

    /// <summary>The fraction by which a value may fall short and still pass, from 0 to 1.</summary>
    public double Slack { get; init; }

    /// <summary>Formats a value for display.</summary>
    public string Text(double value) =>
        Unit switch
        {
            FigureUnit.Bytes => HumanText.Capacity((long)value),
            FigureUnit.BytesPerSecond => $"{HumanText.Capacity((long)value)}/s",
            FigureUnit.Milliseconds => string.Create(CultureInfo.InvariantCulture, $"{value:0.##} ms"),
            FigureUnit.Percent => string.Create(CultureInfo.InvariantCulture, $"{value:0.#} %"),
            _ => value.ToString("N0", CultureInfo.InvariantCulture),
        };

    /// <summary>Whether a value meets the requirement.</summary>
    public bool Suffices(double value, double asked) => MoreIsBetter ? value >= asked * (1 - Slack) : value <= asked;
}

public enum FigureUnit
{
    Count,
    Bytes,
    BytesPerSecond,
    Milliseconds,
    Percent,
}
