using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Modules.Sources;

/// <summary>The single items that <c>restore</c> was asked for, and its options.</summary>
/// <param name="Names">By part.</param>
/// <param name="Sources">As dr.yaml configures them, for their logins.</param>
public sealed record ItemRequest(ILookup<string, string> Names, IReadOnlyList<IConfiguredSource> Sources)
{
    /// <summary>Null if no objects are restored.</summary>
    public KubectlContext? Target { get; init; }

    /// <summary>The name of the copy of the namespace or schema; null to restore the original.</summary>
    public string? As { get; init; }

    /// <summary>The target is not the cluster that was captured. Known once the state is chosen.</summary>
    public bool IsElsewhere { get; init; }

    public bool Overwrite { get; init; }

    /// <summary>The storage of the selected claims is lost, so each gets a new volume.</summary>
    public bool Refill { get; init; }

    /// <summary>By storage class: the one that restored claims get instead.</summary>
    public IReadOnlyDictionary<string, string> StorageClasses { get; init; } = new Dictionary<string, string>();

    /// <summary>How long the workloads may take to become ready.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>An account to use instead of the one in dr.yaml, which may be allowed to read only.</summary>
    public (string User, string? PasswordFile)? DatabaseAccount { get; init; }

    /// <summary>The name of the copy, by that of its original.</summary>
    /// <param name="noun">What is copied, such as a namespace.</param>
    /// <param name="originals">Those that the items belong to.</param>
    /// <param name="check">Throws <see cref="FormatException"/> for an invalid name.</param>
    /// <exception cref="DrException">They are not of one original, or the name is wrong (<see cref="ErrorCode.Usage"/>).</exception>
    public Dictionary<string, string> MapToCopy(
        string noun,
        IReadOnlyCollection<string>? originals,
        Func<string, string> check
    )
    {
        try
        {
            return originals is { Count: 1 } && originals.Single() != As && Names.Count == 1
                ? new() { [originals.Single()] = check(As!) }
                : throw new FormatException($"it needs items of exactly one {noun}, and a name that differs from it");
        }
        catch (FormatException exception)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--as: {exception.Message}",
                "write for example `dr-restore restore namespace/shop --as shop-copy`"
            );
        }
    }
}
