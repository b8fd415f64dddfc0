namespace Dr.EndToEnd.Tests.Twins;

/// <summary>The kinds of mistake that create and change objects, each with random details. Its last command says what is rolled back.</summary>
internal sealed class ChangeCatalog(Installation target, Random random)
{
    private static readonly (string Kind, Func<ChangeCatalog, Mistake[]> Create)[] s_kinds =
    [
        ("apply", catalog => [catalog.Apply()]),
        ("apply-server-side", catalog => [catalog.Apply("--server-side", "--force-conflicts")]),
        ("apply-prune", catalog => [catalog.Prune()]),
        ("apply-force", catalog => [catalog.Force("apply")]),
        ("replace-force", catalog => [catalog.Force("replace")]),
        ("upgrade", catalog => [catalog.Upgrade()]),
        ("two-upgrades", catalog => [catalog.Upgrade(), catalog.Upgrade()]),
        ("scale", catalog => [catalog.Scale()]),
        ("upgrade-apply-scale", catalog => [catalog.Upgrade(), catalog.Apply(), catalog.Scale()]),
        ("upgrade-and-deletion", catalog => [catalog.Upgrade(), catalog.Deletion()]),
        ("apply-and-deletion", catalog => [catalog.Apply(), catalog.Deletion()]),
    ];

    public static IReadOnlyList<string> Kinds { get; } = [.. s_kinds.Select(entry => entry.Kind)];

    private string[] Namespace => [$"namespace/{target.Name}"];

    public Mistake[] Create(string kind) => s_kinds.Single(entry => entry.Kind == kind).Create(this);

    private Mistake Apply(params string[] options) =>
        FromFile(
            "apply",
            "staging.yaml",
            [One("--selector=tier", "--selector=tier!=front", "--selector=tier!=back"), .. options]
        );

    private Mistake Prune() => FromFile("apply", "staging.yaml", "--prune", "--selector=tier=middle");

    private Mistake Force(string verb) => FromFile(verb, "immutable.yaml", "--force");

    private Mistake FromFile(string verb, string file, params string[] options) =>
        new("kubectl", [verb, "--validate=false", $"--filename={target.Manifest(file)}", .. options], Namespace);

    /// <summary>Without the site's values.</summary>
    private Mistake Upgrade() =>
        new(
            "helm",
            [
                "upgrade",
                target.Name,
                Installation.Chart,
                $"--set=version={random.Next(1000, 2000)}",
                "--disable-openapi-validation",
            ],
            One(Namespace, [$"release/{target.Name}", "-n", target.Name])
        );

    private Mistake Scale() =>
        new(
            "kubectl",
            ["scale", One("deployment", "statefulset", "deployment,statefulset"), "--all", $"--replicas={One(0, 3)}"],
            Namespace
        );

    private Mistake Deletion() =>
        new MistakeCatalog(target, random).Create(One("manifests", "all-of-kinds", "label", "uninstall"));

    private T One<T>(params T[] choices) => choices[random.Next(choices.Length)];
}
