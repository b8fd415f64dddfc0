namespace Dr.Modules.Restores;

/// <summary>What <c>restore --data-only</c> adds to a <see cref="Rollback"/>. Claims are <c>NAMESPACE/CLAIM</c>.</summary>
public sealed record DataRequest
{
    /// <summary>The claims whose files the restored state has.</summary>
    public IReadOnlyList<string> Claims { get; init; } = [];

    /// <summary>Those of them that have a database server.</summary>
    public IReadOnlyList<string> Databases { get; init; } = [];

    /// <summary>The claims that are not meant to have a backup.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>What the target keeps although it may belong to the data, each as <c>SECRET</c> or <c>SECRET/KEY</c>.</summary>
    public IReadOnlyList<string> KeptSecrets { get; init; } = [];

    /// <summary>Files are also replaced on storage that the captured cluster has used.</summary>
    public bool OverwritesOldStorage { get; init; }
}
