namespace Dr.EndToEnd.Tests.Twins;

/// <summary>A command that a user should not have run.</summary>
/// <param name="Tool"><c>kubectl</c> or <c>helm</c>.</param>
/// <param name="Arguments">The tool's arguments, without the namespace.</param>
/// <param name="What">What the user then names to <c>dr-restore</c>.</param>
internal sealed record Mistake(string Tool, IReadOnlyList<string> Arguments, IReadOnlyList<string> What)
{
    public Task MakeAsync(Installation target) =>
        Tool == "helm"
            ? target.HelmAsync(Arguments)
            : target.KubectlAsync(Arguments[0] == "delete" ? [.. Arguments, "--wait=false"] : Arguments);

    public override string ToString() => $"{Tool} {string.Join(' ', Arguments)}";
}
