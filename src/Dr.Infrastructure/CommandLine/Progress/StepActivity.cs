namespace Dr.Infrastructure.CommandLine.Progress;

/// <summary>What one running step does.</summary>
/// <param name="Transfer">Its bytes, rate and time left; null if it has reported none.</param>
internal sealed record StepActivity(string Text, string? Transfer)
{
    /// <summary>The figures come first, because a terminal cuts the end.</summary>
    public override string ToString() => Transfer is null ? Text : $"{Transfer}; {Text}";
}
