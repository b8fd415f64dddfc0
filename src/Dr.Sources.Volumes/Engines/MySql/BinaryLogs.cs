using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>The binary logs of a running server, which are on a volume together with their index. Pure.</summary>
/// <param name="Name">Without a number.</param>
internal sealed record BinaryLogs(VolumePlace Place, string Name, string Index)
{
    /// <param name="logs">Their path without a number, relative to the data directory; null if it writes none.</param>
    /// <param name="index">The same for their index.</param>
    public static BinaryLogs? Find(DatabaseServer server, string? logs, string? index)
    {
        if (logs is null || index is null || Path.GetDirectoryName(logs) != Path.GetDirectoryName(index))
        {
            return null;
        }

        var directory = Path.GetDirectoryName(Path.GetFullPath(logs, server.Data.Seen));
        return server.Parts.Values.FirstOrDefault(part => part.Seen == directory) is { } place
            ? new(place, Path.GetFileName(logs), Path.GetFileName(index))
            : null;
    }

    public IEnumerable<(string, string?)> Facts(VolumePlace data) =>
        [
            (MemberFacts.Logs, Path.Join(Place.Seen, Name)),
            (MemberFacts.RelativeLogs, Path.GetRelativePath(data.Seen, Path.Join(Place.Seen, Name))),
            (MemberFacts.LogIndex, Index),
        ];
}
