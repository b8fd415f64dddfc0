namespace Dr.Application.Status;

/// <summary>What the status says if no store or copy is known to be on another machine.</summary>
public static class OnlyHereText
{
    public const string NextStep = "Add a copy in a bucket or on another machine";
    public const string Guide = "docs/guides/copies.md";

    public static string Describe(bool isProven) =>
        $"The backups {(isProven ? "have passed a test restore, but " : "")}are only on this machine, and would be lost with it.";
}
