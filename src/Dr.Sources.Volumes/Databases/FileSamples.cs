using Dr.Node.Protocol;

namespace Dr.Sources.Volumes.Databases;

/// <summary>Some files of a volume, with their sizes and their first bytes. Paths are relative to the volume.</summary>
internal sealed class FileSamples
{
    private readonly Dictionary<string, FileSample> _byPath = [];

    public FileSamples(IEnumerable<FileSample> samples)
    {
        // Two names that are not valid UTF-8 may look the same.
        foreach (var sample in samples)
        {
            _byPath[sample.Path] = sample;
        }
    }

    public IEnumerable<FileSample> All => _byPath.Values;

    private ILookup<string, FileSample> ByDirectory => field ??= All.ToLookup(file => DirectoryOf(file.Path));

    /// <summary>Empty for an entry of the volume's root.</summary>
    public static string DirectoryOf(string path) => Path.GetDirectoryName(path) ?? "";

    public FileSample? Find(string path) => _byPath.GetValueOrDefault(path);

    public IEnumerable<FileSample> In(string directory) => ByDirectory[directory];

    /// <summary>The directories that have a file with such a name.</summary>
    public IEnumerable<string> DirectoriesWith(Func<string, bool> name) =>
        All.Where(file => name(Path.GetFileName(file.Path))).Select(file => DirectoryOf(file.Path)).Distinct();
}
