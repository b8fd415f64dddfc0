namespace Dr.Sources.Kubernetes.Naming;

/// <summary>What a typed name means.</summary>
public enum NameKind
{
    /// <summary>Objects, keys, tables or a whole part.</summary>
    Item,

    /// <summary><c>namespace/shop</c>: an application, or its Namespace object.</summary>
    Application,

    /// <summary><c>release/shop/gitea</c></summary>
    Release,

    /// <summary><c>pvc/shop/data</c>: a claim with its files, or its object.</summary>
    Claim,

    /// <summary><c>pvc/shop/data/uploads</c> or <c>volumes:shop/data</c>: files, and never an object.</summary>
    Files,

    /// <summary><c>shop/data:/pgdata</c></summary>
    Database,
}
