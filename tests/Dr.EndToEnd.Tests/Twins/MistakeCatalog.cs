namespace Dr.EndToEnd.Tests.Twins;

/// <summary>The kinds of mistake, each with random details.</summary>
internal sealed class MistakeCatalog(Installation target, Random random)
{
    private static readonly (string Kind, Func<MistakeCatalog, Mistake> Create)[] s_kinds =
    [
        ("namespace", catalog => catalog.InNamespace(["namespace", catalog.Name])),
        ("contents-and-namespace", catalog => catalog.ContentsAndNamespace()),
        ("uninstall", catalog => catalog.Uninstall()),
        ("uninstall-keep-history", catalog => catalog.Uninstall("--keep-history")),
        ("manifests", catalog => catalog.InNamespace(catalog.Manifests())),
        (
            "all-of-kinds",
            catalog => catalog.InNamespace([string.Join(',', catalog.Some(catalog.Types, 1, 3)), "--all"])
        ),
        ("label", catalog => catalog.ByLabel()),
        ("crd", catalog => catalog.Definition()),
        ("owner-background", catalog => catalog.Owner("background")),
        ("owner-foreground", catalog => catalog.Owner("foreground")),
        ("owner-orphan", catalog => catalog.Owner("orphan")),
        ("one-object", catalog => catalog.Named(catalog.Some(catalog.Objects, 1, 1))),
        ("several-objects", catalog => catalog.Named(catalog.Some(catalog.Objects, 2, 4))),
        (
            "owned-secret",
            catalog => catalog.Named(catalog.Some(["secret/red-basket-key", "secret/blue-basket-key"], 1, 1))
        ),
    ];

    public static IReadOnlyList<string> Kinds { get; } = [.. s_kinds.Select(entry => entry.Kind)];

    private string Name => target.Name;

    private string Baskets => $"baskets.{Name}.example";

    // A claim goes only with its StatefulSet: in a cluster with nodes, the running pod would block its deletion.
    private string[] Types =>
        [
            "configmaps",
            "secrets",
            "services",
            "serviceaccounts",
            "deployments",
            "statefulsets,persistentvolumeclaims",
            "jobs",
            "cronjobs",
            "roles,rolebindings",
            Baskets,
        ];

    private string[] Owners =>
        [
            $"{Baskets}/red-basket",
            $"{Baskets}/blue-basket",
            "deployment/web-server",
            "deployment/queue-worker",
            "statefulset/db-server",
            "job/finished-job",
            "job/running-job",
        ];

    // No object is listed together with its owner, because the garbage collector could delete it before kubectl does.
    private string[] Objects =>
        [
            .. Owners.Where(owner => owner != $"{Baskets}/red-basket"),
            "configmap/web-settings",
            "configmap/worker-settings",
            "configmap/db-settings",
            "configmap/red-basket-contents",
            "secret/web-login",
            "secret/worker-login",
            "secret/red-basket-key",
            "service/web-service",
            "service/db-peers",
            "serviceaccount/web-account",
            "cronjob/leap-day-report",
            "rolebinding/db-readers",
            $"clusterrole/{Name}-reader",
            $"clusterrolebinding/{Name}-readers",
        ];

    public Mistake Create(string kind) => s_kinds.Single(entry => entry.Kind == kind).Create(this);

    private static bool IsClusterScoped(string item) => item.StartsWith("cluster", StringComparison.Ordinal);

    private Mistake InNamespace(string[] arguments) => new("kubectl", ["delete", .. arguments], [$"namespace/{Name}"]);

    private Mistake Named(string[] objects, params string[] options) =>
        new(
            "kubectl",
            ["delete", .. objects, .. options],
            objects.All(IsClusterScoped) ? objects : [.. objects, "-n", Name]
        );

    private Mistake Uninstall(params string[] options) =>
        new("helm", ["uninstall", Name, .. options], [$"namespace/{Name}"]);

    private Mistake Definition() => new("kubectl", ["delete", $"crd/{Baskets}"], [$"crd/{Baskets}"]);

    private Mistake Owner(string cascade) => Named(Some(Owners, 1, 1), $"--cascade={cascade}");

    private Mistake ByLabel()
    {
        string[] labels = ["tier=front", "tier=middle", "tier=back", "app.kubernetes.io/managed-by=Helm", "owner=helm"];
        return InNamespace([string.Join(',', Types), $"--selector={Some(labels, 1, 1)[0]}"]);
    }

    private Mistake ContentsAndNamespace() =>
        InNamespace(
            random.Next(2) == 0
                ? [.. Manifests(), $"--filename={target.Manifest("namespace.yaml")}"]
                : [.. Some([.. Objects.Where(item => !IsClusterScoped(item))], 2, 4), $"namespace/{Name}"]
        );

    private string[] Manifests() =>
        [.. Some(["client-side.yaml", "server-side.yaml"], 1, 2).Select(file => $"--filename={target.Manifest(file)}")];

    private string[] Some(string[] choices, int min, int max)
    {
        random.Shuffle(choices);
        return choices[..random.Next(min, max + 1)];
    }
}
