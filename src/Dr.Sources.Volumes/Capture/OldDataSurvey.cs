using System.Globalization;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Finds the directories in which restores have kept the earlier files of a volume, or have left staged ones for a day.</summary>
internal static class OldDataSurvey
{
    // Such a directory does not change, so only a new one is measured.
    private const string Script = $$"""
        path=$(readlink -m -- "$1"); shift
        stage={{FileScan.StagePrefix}}run-
        for old in "$path".before-run-* "$path"/{{FileScan.OldDataPrefix}}run-* "$path/$stage"* "$path/../$stage"????????T??????Z-??????"-${path##*/}"; do
          [ -d "$old" ] || continue
          name=${old#"$path"}
          case $name in */"$stage"*) [ -n "$(find "$old" -maxdepth 0 -mtime +0)" ] || continue ;; esac
          case " $* " in *" $name "*) echo "0 $name" ;; *) echo "0$(timeout 60 du -sk -- "$old" | cut -f 1) $name" ;; esac
        done
        """;

    /// <param name="known">What the last backup has found; null for nothing.</param>
    /// <returns>Null if there are none. If the node fails, the known ones.</returns>
    public static async Task<IReadOnlyList<OldData>?> RunAsync(
        IHost host,
        string path,
        IReadOnlyList<OldData>? known,
        CancellationToken cancellationToken
    )
    {
        var measured = (known ?? []).Where(old => old.Bytes > 0).ToList();
        try
        {
            var output = await host.RequireAsync(
                "list the old data of restores",
                HostCommand.Shell(Script, [path, .. measured.Select(old => old.Suffix)]),
                cancellationToken
            );
            var found = new List<OldData>();
            foreach (var line in output.Split('\n'))
            {
                if (
                    line.Split(' ', 2) is [var size, var suffix]
                    && long.TryParse(size, CultureInfo.InvariantCulture, out var kibibytes)
                )
                {
                    found.Add(measured.Find(old => old.Suffix == suffix) ?? new(suffix, kibibytes << 10));
                }
            }
            return found.Count > 0 ? found : null;
        }
        catch (HostException)
        {
            return known;
        }
    }
}
