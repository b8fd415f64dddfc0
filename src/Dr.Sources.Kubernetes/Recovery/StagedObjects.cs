using System.Globalization;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Clones;
using Dr.Sources.Kubernetes.Leaks;
using Microsoft.Win32.SafeHandles;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>
/// The selected, verified and ordered objects of a run, stored in its folder. Only names and offsets are in memory. Written by
/// <see cref="StagedObjectsWriter"/>; a resumed run opens the files of the earlier process.
/// </summary>
public sealed class StagedObjects : IDisposable
{
    private readonly SafeFileHandle _file;
    private HashSet<string> _stopped = [];

    private StagedObjects(SafeFileHandle file, IReadOnlyList<StagedObject> objects, IReadOnlyList<StagedWave> waves)
    {
        _file = file;
        Objects = objects;
        Waves = waves;
    }

    /// <summary>In the order in which they are written.</summary>
    public IReadOnlyList<StagedObject> Objects { get; }

    public IReadOnlyList<StagedWave> Waves { get; }

    public required RequiredStatus RequiredStatus { get; init; }

    public static string FileIn(string folder) => Path.Combine(folder, "staged.objects");

    /// <summary>One <see cref="StagedEntry"/> a line.</summary>
    public static string NamesIn(string folder) => Path.Combine(folder, "staged.names");

    /// <summary>Numbers of the objects that were there before the run, one a line.</summary>
    public static string ExistingIn(string folder) => Path.Combine(folder, "staged.existing");

    public static string StatusIn(string folder) => Path.Combine(folder, "staged.status");

    /// <summary>Deletes all files of staging and later steps, because they contain unencrypted cluster data.</summary>
    public static void Remove(string folder)
    {
        foreach (var file in Directory.EnumerateFiles(folder, "staged.*"))
        {
            File.Delete(file);
        }
    }

    /// <exception cref="DrException">The files are gone.</exception>
    public static StagedObjects Open(string folder)
    {
        foreach (var path in new[] { FileIn(folder), NamesIn(folder) })
        {
            if (!File.Exists(path))
            {
                throw new DrException(
                    ErrorCode.Failed,
                    $"{path} is gone: the files that this run unpacked were deleted",
                    "start a new run; it does not harm the objects already written"
                );
            }
        }

        var (objects, waves) = Read(NamesIn(folder));
        foreach (var number in File.Exists(ExistingIn(folder)) ? File.ReadLines(ExistingIn(folder)) : [])
        {
            objects[int.Parse(number, CultureInfo.InvariantCulture)].WasThere = true;
        }

        return new StagedObjects(File.OpenHandle(FileIn(folder)), objects, waves)
        {
            RequiredStatus = new(StatusIn(folder)),
            _stopped = File.Exists(StoppedIn(folder)) ? [.. File.ReadLines(StoppedIn(folder))] : [],
        };
    }

    /// <summary>Makes <see cref="Read(StagedObject)"/> return these workloads without pods, also in later steps.</summary>
    public void Stop(string folder, IEnumerable<string> names)
    {
        _stopped.UnionWith(names);
        File.WriteAllLines(StoppedIn(folder), _stopped);
    }

    /// <summary>Records, also for later steps, which objects have appeared or were deleted since they were staged.</summary>
    public void Correct(string folder, IEnumerable<string> present, IEnumerable<string> deleted)
    {
        var existing = Objects
            .Where(item => item.WasThere)
            .Select(item => $"{item.Name}")
            .Union(present)
            .Except(deleted)
            .ToHashSet();
        foreach (var item in Objects)
        {
            item.WasThere = existing.Contains($"{item.Name}");
        }

        var partial = $"{ExistingIn(folder)}.part";
        File.WriteAllLines(
            partial,
            Objects.Where(item => item.WasThere).Select(item => item.Number.ToString(CultureInfo.InvariantCulture))
        );
        File.Move(partial, ExistingIn(folder), overwrite: true);
    }

    /// <summary>The object as it is to be written, without owners. Safe for concurrent use.</summary>
    public JsonObject Read(StagedObject one)
    {
        var content = ReadStaged(one);
        if (_stopped.Count > 0 && _stopped.Contains($"{one.Name}"))
        {
            StoppedWorkloads.Stop(one.Name, content);
        }

        return content;
    }

    /// <summary>The same, regardless of <see cref="Stop"/>.</summary>
    public JsonObject ReadStaged(StagedObject one)
    {
        var bytes = new byte[one.Length];
        for (var filled = 0; filled < bytes.Length; )
        {
            var count = RandomAccess.Read(_file, bytes.AsSpan(filled), one.Offset + filled);
            filled +=
                count > 0
                    ? count
                    : throw new IntegrityException($"the staged {one.Name} is truncated", "start a new run");
        }

        one.IsRedacted = LeakScanner.Marks.Any(mark => bytes.AsSpan().IndexOf(mark) >= 0);
        return ServedJson.Read(bytes);
    }

    public void Dispose() => _file.Dispose();

    private static string StoppedIn(string folder) => Path.Combine(folder, "staged.stopped");

    private static (List<StagedObject> Objects, List<StagedWave> Waves) Read(string path)
    {
        var names = new StagedNames();
        var objects = new List<StagedObject>();
        var waves = new List<StagedWave>();
        var wave = new List<StagedObject>();
        foreach (var entry in StagedLines.Read<StagedEntry>(path))
        {
            if (waves.Count == 0 || (waves[^1].Stage, waves[^1].Level) != (entry.Stage, entry.Level))
            {
                waves.Add(new StagedWave(entry.Stage, entry.Level, wave = []));
            }

            var one = new StagedObject(
                objects.Count,
                names.Of(entry.Name),
                entry.Name.KeptOwners(),
                entry.Offset,
                entry.Length,
                entry.IsRelinked
            );
            objects.Add(one);
            wave.Add(one);
        }

        return (objects, waves);
    }
}
