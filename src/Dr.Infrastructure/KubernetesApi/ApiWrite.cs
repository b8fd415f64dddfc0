using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>The options of a write request.</summary>
public sealed record ApiWrite
{
    /// <summary>The name under which the server records the fields that Dr writes.</summary>
    public const string FieldManager = "dr-restore";

    public static ApiWrite Plain { get; } = new();

    /// <summary>Runs admission and validation, and stores nothing (<c>dryRun=All</c>). Refused if the server is too old to honour it.</summary>
    public bool DryRun { get; init; }

    /// <summary>For a merge: for example <c>status</c>; null for the object itself.</summary>
    public string? Subresource { get; init; }

    /// <summary>The object before the write, if it was read. Its values are kept out of errors and warnings.</summary>
    public JsonObject? Existing { get; init; }
}
