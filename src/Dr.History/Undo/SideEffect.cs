using Dr.Modules.Restores;
using Dr.Segments;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.History.Undo;

/// <summary>An object that a mistaken command has created or changed.</summary>
/// <param name="Before">Null if the command has created it.</param>
/// <param name="Start">The first change of the command.</param>
/// <param name="Cause">Completes "it was changed".</param>
internal sealed record SideEffect(ObjectState Change, ObjectState? Before, ObjectState Start, string Cause)
{
    public LossKind Kind { get; init; } = LossKind.Changed;

    /// <param name="name">As <c>restore</c> takes it.</param>
    public string Describe(string name)
    {
        var when = $"{(Change.After is null ? "before" : "at")} {RestoreMoment.Text(Change.Time)}";
        return $"it was {(Before is null ? "created" : "changed")} {when} {Cause}, and stays as it is; {NextStep(name)}";
    }

    private string NextStep(string name)
    {
        var option = Start.After is { } after ? $"--at-revision {after}" : $"--from {Start.Interval.Start.Point.Id}";
        if (Start.Facts?.Record?.Release.Split('/') is [var space, var release])
        {
            return $"`{new Rollback(space, release).CommandFor(option)}` undoes that";
        }

        if (Change.Name.Namespace is not null)
        {
            return $"`{new Rollback(Change.Name.Namespace).CommandFor(option)}` undoes that";
        }

        return Before is null
            ? Terminations.DeleteAfterBackup("`kubectl delete`")
            : $"`dr-restore restore {name} {option} --overwrite` undoes that";
    }
}
