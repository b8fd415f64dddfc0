using Dr.Findings;
using Dr.Proofs;

namespace Dr.Modules.Sources;

/// <summary>What a restore shows about one source of a point.</summary>
/// <param name="Covered">What was compared, in a few words.</param>
/// <param name="IsEqual">Whether the restored data matches the capture.</param>
public sealed record SourceVerdict(string Covered, bool IsEqual)
{
    /// <summary>Nothing was captured, so that an equal restore proves nothing.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>A healthy cluster may have none of this data, so that being empty does not prevent a proof by other sources.</summary>
    public bool MayBeEmpty { get; init; }

    /// <summary>Its stored data was checked, and none of it was restored.</summary>
    public bool IsOnlyRead { get; init; }

    /// <summary>The version of the server that it was restored into.</summary>
    public string? Server { get; init; }

    /// <summary>Null unless a sandbox has measured the files of applications.</summary>
    public RestoreTimes? Times { get; init; }

    /// <summary>Another reason why this restore does not prove the point.</summary>
    public Finding? Objection { get; init; }
}
