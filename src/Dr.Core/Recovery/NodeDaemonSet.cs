namespace Dr.Recovery;

/// <summary>The DaemonSet of the Helm chart that gives access to the nodes. Its Secret has the same name.</summary>
public sealed record NodeDaemonSet(string Namespace, string Name)
{
    public const int Port = 2222;

    /// <summary>Null for the account of the pod that Dr runs in.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>Null for the current one.</summary>
    public string? Context { get; init; }

    /// <exception cref="FormatException">It is not <c>NAMESPACE/NAME</c>.</exception>
    public static NodeDaemonSet Parse(string text)
    {
        var (space, name) = NamespacedName.Parse(text, "dr-system/dr-node-access");
        return new(space, name);
    }

    public override string ToString() => $"{Namespace}/{Name}";
}
