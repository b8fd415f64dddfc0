using Dr.Testing.Servers;
using Xunit;

namespace Dr.Testing.Compatibility;

/// <summary>The interfaces and stored data of the released commits (<c>tests/released/README.md</c>).</summary>
public static class Release
{
    public const string First = "e1ff0385";

    /// <summary>The release that added segments, volumes, kubeadm and copies.</summary>
    public const string Second = "d63d2245";

    /// <summary>The release that added CSI volumes, stored programs and the rescue kit.</summary>
    public const string Third = "22afa44f";

    /// <summary>The release that added databases on volumes, RKE2 and k3s.</summary>
    public const string Fourth = "fb845c2f";

    /// <summary>The release that added captures, the logs of databases and rollbacks.</summary>
    public const string Fifth = "386cf6da";

    private static readonly string s_folder = Path.Combine(Lab.Root, "tests", "released");
    private static readonly Lock s_recording = new();

    /// <summary>Its stores, state directory and keys. Tests work on a copy.</summary>
    public static string Site(string release) => Path.Combine(s_folder, release, "site");

    /// <summary>The lines of one file of <c>interface/</c>, from all releases.</summary>
    public static IReadOnlyList<string> Interface(string list)
    {
        var files = Directory
            .GetDirectories(s_folder)
            .Select(release => File.ReadAllLines(Path.Combine(release, "interface", $"{list}.txt")))
            .ToList();
        Assert.All(files, Assert.NotEmpty);
        return [.. files.SelectMany(lines => lines).Distinct()];
    }

    /// <summary>Fails if a line of the released list is not among the current ones.</summary>
    public static void AssertKept(string list, IEnumerable<string> current)
    {
        var lines = current.ToList();
        if (Environment.GetEnvironmentVariable("DR_RECORD_INTERFACE") is { Length: > 0 } folder)
        {
            Record(Path.Combine(folder, $"{list}.txt"), lines);
        }

        var lost = Interface(list).Except(lines, StringComparer.Ordinal).ToList();
        Assert.True(lost.Count == 0, $"{list}: these were released and must stay:\n{string.Join('\n', lost)}");
    }

    // Several tests check the same list.
    private static void Record(string file, List<string> lines)
    {
        lock (s_recording)
        {
            string[] earlier = File.Exists(file) ? File.ReadAllLines(file) : [];
            File.WriteAllLines(file, earlier.Union(lines).Order(StringComparer.Ordinal));
        }
    }
}
