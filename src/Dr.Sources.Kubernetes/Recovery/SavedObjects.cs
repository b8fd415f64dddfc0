using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Pipelines.Zstd;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>The objects and Secrets of an application before its rollback: one encrypted file in the run's folder, with one on each line.</summary>
public static class SavedObjects
{
    internal const string Part = "rollback";

    private const string FileName = "present.jsonl";

    /// <summary>Where a run has them.</summary>
    public static string FileIn(string folder) => Path.Combine(folder, "replaced", Part, $"{FileName}.zst.age");

    /// <summary>The request that restores them.</summary>
    /// <exception cref="DrException">The file cannot be read.</exception>
    public static ResolvedObjects Resolve(string file, RestoreSource.FromPoint source) =>
        new([.. ReadLines(file, source).Select(line => new ResolvedObject(line.Version, line.Role))])
        {
            SavedIn = file,
        };

    internal static List<byte[]> Read(ResolvedObjects resolved, RestoreSource.FromPoint source)
    {
        var saved = ReadLines(resolved.SavedIn!, source).ToDictionary(line => line.Version, line => line.Content);
        return [.. resolved.Objects.Select(item => ObjectWriter.Bytes(saved[item.Version]))];
    }

    /// <summary>The objects of the application that a run has saved.</summary>
    internal static List<ServedObject> ReadAll(string folder, RestoreSource source) =>
        ReadLines(FileIn(folder), (RestoreSource.FromPoint)source)
            .ConvertAll(line => new ServedObject(line.Version.ToName(), line.Content));

    internal static Task WriteAsync(
        ReplacedData files,
        RecoveryPointId point,
        IEnumerable<(ServedObject Object, ObjectRole Role)> objects
    ) =>
        files.KeepAsync(
            [FileName],
            async output =>
            {
                foreach (var (item, role) in objects)
                {
                    var line = new Line(ObjectVersion.Of(item.Name, item.Key, point, null), role, item.Content);
                    await output.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(line, DrJson.Line));
                    await output.WriteAsync("\n"u8.ToArray());
                }
            }
        );

    private static List<Line> ReadLines(string file, RestoreSource.FromPoint source)
    {
        try
        {
            using var encrypted = File.OpenRead(file);
            using var text = new StreamReader(new ZstdStage().Open(source.Reader.Decrypt(encrypted)));
            var lines = new List<Line>();
            while (text.ReadLine() is { } line)
            {
                lines.Add(JsonSerializer.Deserialize<Line>(line, DrJson.Line)!);
            }

            return lines;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or IntegrityException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot read the saved objects in {file}: {exception.Message}",
                "run the command as the user who ran the rollback, or name a state with --at",
                exception
            );
        }
    }

    private sealed record Line(ObjectVersion Version, ObjectRole Role, JsonObject Content);
}
