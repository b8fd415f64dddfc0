using System.Text.RegularExpressions;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Finds the packs that an error or a finding names. Pure.</summary>
internal static partial class NamedPacks
{
    public static IEnumerable<ResticFile> In(string text, IEnumerable<ResticFile> stored) =>
        Id().Matches(text).Select(id => new ResticFile(ResticFile.Data, id.Value)).Intersect(stored);

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex Id();
}
