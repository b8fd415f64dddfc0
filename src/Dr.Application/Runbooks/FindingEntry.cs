namespace Dr.Application.Runbooks;

/// <summary>One row of the <see cref="FindingIndex"/>. Its texts are Markdown, with links relative to the repository root.</summary>
public sealed record FindingEntry(string Code, string Meaning, string Action)
{
    /// <summary>The part of the code before the dot.</summary>
    public string Prefix => Code.Split('.')[0];
}
