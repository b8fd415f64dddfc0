using System.Formats.Tar;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.KubernetesApi.Yaml;
using Dr.Infrastructure.Yaml;
using Dr.Json;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>
/// Reads the objects of an archive in order. Each is assembled from its files and verified against its digest in the index.
/// Only the current object is held in memory.
/// </summary>
/// <param name="path">The tar, unsealed, on this machine.</param>
public sealed class ObjectArchive(string path)
{
    private const string Hint = "restore from another point, or put back the file that was changed by hand";

    /// <summary>Extracts a document that is not an object file. An archive without it is not a Dr archive.</summary>
    /// <exception cref="IntegrityException">The document is missing, or the file is not a tar.</exception>
    public void Extract(string name, string to)
    {
        using var tar = Open();
        Find(tar, name).ExtractToFile(to, overwrite: true);
    }

    /// <summary>Lines of the index.</summary>
    /// <exception cref="IntegrityException">There is none, or a line cannot be read.</exception>
    public IEnumerable<IndexEntry> ReadIndex()
    {
        using var tar = Open();
        using var index = new StreamReader(Find(tar, ArchiveEntries.Index).DataStream ?? Stream.Null);
        for (var number = 1; index.ReadLine() is { } line; number++)
        {
            yield return Parse(line, number);
        }
    }

    /// <summary>All objects with their lines.</summary>
    /// <exception cref="IntegrityException">The files do not match the index, or an object differs from the captured one.</exception>
    public IEnumerable<(IndexEntry Entry, ObjectName Name, JsonObject Content)> ReadObjects() =>
        ReadStored(_ => true).Select(item => (item.Entry, item.Name, item.Parse()));

    /// <summary>The wanted objects, each parsed only on demand.</summary>
    /// <inheritdoc cref="ReadObjects"/>
    public IEnumerable<StoredObject> ReadStored(Func<IndexEntry, bool> isWanted)
    {
        using var tar = Open();
        var next = NextFile(tar);
        foreach (var entry in ReadIndex())
        {
            var name = NameOf(entry);
            var below = TreePaths.GenericFile(name)[(TreePaths.Generic.Length + 1)..];
            if (next is null || !IsMain(next.Name, below))
            {
                throw Broken($"expected {name}, found {next?.Name ?? "nothing"}");
            }

            var isGeneric = next.Name.StartsWith(TreePaths.Generic, StringComparison.Ordinal);
            var size = next.Length;
            var main = isWanted(entry) ? Read(next) : null;
            next = NextFile(tar);
            StoredText? patch = null;
            if (isGeneric && next is not null && IsBelow(next.Name, "patches", below))
            {
                size += next.Length;
                patch = main is null ? null : Read(next);
                next = NextFile(tar);
            }

            if (main is not null)
            {
                yield return new StoredObject(entry, name, size, () => Content(main, patch, name, entry.Sha256));
            }
        }

        if (next is not null)
        {
            throw Broken($"its index does not list {next.Name}");
        }
    }

    private static ObjectName NameOf(IndexEntry entry)
    {
        var isNamespaced = entry.Namespace is not null;
        var type = new SourceType(entry.Type, entry.ApiVersion, entry.Kind, isNamespaced, 1).ToResource();
        return new ObjectName(type, entry.Namespace, entry.Name);
    }

    private static bool IsMain(string file, string below) =>
        file == $"{TreePaths.Generic}/{below}" || IsBelow(file, "resources", below) || IsBelow(file, "apart", below);

    // deployment/CLUSTER/FOLDER/…, with any cluster name.
    private static bool IsBelow(string file, string folder, string below) =>
        file.Split('/', 4) is ["deployment", _, var found, var rest] && found == folder && rest == below;

    private TarEntries Open() => new(path);

    private TarEntry Find(TarEntries tar, string name)
    {
        while (Next(tar) is { } entry)
        {
            if (entry.Name == name)
            {
                return entry;
            }
        }

        throw Broken($"it has no {name}");
    }

    private TarEntry? Next(TarEntries tar)
    {
        try
        {
            return tar.Next();
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or FormatException)
        {
            throw Broken(e.Message, e);
        }
    }

    private TarEntry? NextFile(TarEntries tar)
    {
        while (Next(tar) is { } entry)
        {
            var isFile = entry.EntryType is TarEntryType.RegularFile or TarEntryType.V7RegularFile;
            if (isFile && entry.Name.Contains('/', StringComparison.Ordinal) && !IsKustomization(entry.Name))
            {
                return entry;
            }
        }

        return null;
    }

    // why: an object's file is two folders further down
    private static bool IsKustomization(string file) =>
        file.EndsWith($"/{TreePaths.KustomizationFile}", StringComparison.Ordinal) && file.Split('/').Length <= 3;

    private static StoredText Read(TarEntry entry)
    {
        using var text = new StreamReader(entry.DataStream ?? Stream.Null);
        return new StoredText(entry.Name, text.ReadToEnd());
    }

    private JsonObject Content(StoredText main, StoredText? patch, ObjectName name, Digest expected)
    {
        if (TryQuickly(main, patch) is { } quick && CanonicalJson.DigestOf(quick) == expected)
        {
            return quick;
        }

        // The file may have been rewritten with different YAML formatting.
        var document = main.Parse() as JsonObject ?? throw Broken($"{main.File} holds no object");
        var content = Join(document, patch?.Parse());
        return CanonicalJson.DigestOf(content) == expected
            ? content
            : throw new IntegrityException(
                $"{name} is not the object that was captured: its digest differs from the index",
                Hint
            );
    }

    private static JsonObject? TryQuickly(StoredText main, StoredText? patch)
    {
        if (ObjectYamlReader.TryRead(main.Text) is not JsonObject document)
        {
            return null;
        }

        try
        {
            return patch is null ? document
                : ObjectYamlReader.TryRead(patch.Text) is JsonArray operations ? Join(document, operations)
                : null;
        }
        catch (IntegrityException)
        {
            // The slow path reports the error.
            return null;
        }
    }

    private static JsonObject Join(JsonObject main, JsonNode? patch) =>
        new ObjectParts(null, main, patch is null ? null : ObjectPatch.Read(patch)).Join();

    private IndexEntry Parse(string line, int number)
    {
        try
        {
            return JsonSerializer.Deserialize<IndexEntry>(line, DrJson.Line)!;
        }
        catch (JsonException e)
        {
            throw Broken($"line {number} of its index cannot be read: {e.Message}", e);
        }
    }

    private IntegrityException Broken(string why, Exception? cause = null) =>
        new($"cannot read the objects in {Path.GetFileName(path)}: {why}", Hint, cause);
}

/// <param name="Size">Bytes of its files.</param>
/// <param name="Parse">Assembles the object and verifies its digest.</param>
public sealed record StoredObject(IndexEntry Entry, ObjectName Name, long Size, Func<JsonObject> Parse)
{
    /// <summary>Null unless that was decided before planning.</summary>
    public bool? IsSelected { get; init; }

    /// <inheritdoc cref="ObjectSelection.Covers"/>
    public bool IsIn(ObjectSelection selection, JsonObject? content) => IsSelected ?? selection.Covers(Name, content);
}

/// <summary>A file of the trees.</summary>
internal sealed record StoredText(string File, string Text)
{
    /// <exception cref="IntegrityException">The text is not valid YAML, or not exactly one document.</exception>
    public JsonNode Parse() =>
        YamlJson.ReadAll(new StringReader(Text), File).ToList() is [var document]
            ? document
            : throw new IntegrityException(
                $"cannot read {File}: it does not hold exactly one document",
                "restore from another point, or put back the file that was changed by hand"
            );
}
