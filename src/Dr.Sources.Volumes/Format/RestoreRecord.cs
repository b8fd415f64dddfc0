using System.Text.Json;
using Dr.Json;
using Dr.Recovery;

namespace Dr.Sources.Volumes.Format;

/// <summary>What a restore has written into a claim. The next backup compares the claim with this, and not with its last snapshot.</summary>
/// <param name="IsRebuild">The cluster was restored too, so its nodes may have other disks.</param>
public sealed record RestoreRecord(DateTimeOffset At, VolumeOutline Restored, bool IsRebuild)
{
    /// <summary>What it wrote is itself a state after a reported loss.</summary>
    public bool HasLoss { get; init; }

    /// <summary>Null if an earlier release has written it.</summary>
    public RunId? Run { get; init; }

    /// <summary>See <see cref="StateOf"/>. Null if an earlier release has written it.</summary>
    public string? State { get; init; }

    /// <summary>Identifies what a restore writes. The stored changes count, because a database's log may continue the snapshot.</summary>
    public static string StateOf(VolumeSnapshot snapshot, RestoreOrigin origin) =>
        $"{snapshot.Snapshot} {origin.Offsets}".Trim();

    /// <returns>Null without a valid annotation.</returns>
    public static RestoreRecord? Parse(string? annotation)
    {
        try
        {
            return annotation is null ? null : JsonSerializer.Deserialize<RestoreRecord>(annotation, DrJson.Line);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ToAnnotation() => JsonSerializer.Serialize(this, DrJson.Line);
}
