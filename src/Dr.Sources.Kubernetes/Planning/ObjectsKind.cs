namespace Dr.Sources.Kubernetes.Planning;

/// <summary>How a restore of named objects into a cluster that is in use differs from one of a whole export.</summary>
/// <param name="ChangesOnlySelection">Only the selected objects may be replaced, and only their types and Secrets are needed.</param>
/// <param name="ExaminesTarget">The plan reports what is missing, what collides and what reconciles it, and finds the former volumes of claims.</param>
/// <param name="RequiresSecrets">If Secrets are asked for and cannot be read, the restore is refused.</param>
/// <param name="WritesRedacted">A new object is written even if one of its values was removed at capture.</param>
/// <param name="DifferenceIsDamage">In a cluster that is in use, webhooks and controllers change what is written.</param>
internal sealed record ObjectsKind(
    bool ChangesOnlySelection,
    bool ExaminesTarget,
    bool RequiresSecrets,
    bool WritesRedacted,
    bool DifferenceIsDamage
)
{
    public static ObjectsKind Whole { get; } =
        new(false, false, RequiresSecrets: true, WritesRedacted: true, DifferenceIsDamage: true);

    public static ObjectsKind Items { get; } =
        new(ChangesOnlySelection: true, ExaminesTarget: true, false, false, false);
}
