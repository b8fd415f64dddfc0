using System.Reflection;
using Dr.Infrastructure.Files;

namespace Dr.Application.Configuration;

/// <summary>
/// The JSON Schema from which editors complete a YAML file (docs/reference/editors.md). It is written beside that file, so that it
/// needs no network and matches the program's version.
/// </summary>
/// <param name="Name">The name of the schema file, and of the program's embedded resource.</param>
public sealed record EditorSchema(string Name)
{
    public static EditorSchema Configuration { get; } = new("dr.schema.json");

    public static EditorSchema Inventory { get; } = new("inventory.schema.json");

    /// <summary>The first line of the YAML file. Editors resolve the name from the folder of that file.</summary>
    public string Line => $"# yaml-language-server: $schema=./{Name}";

    /// <summary>Keeps a schema that is already there.</summary>
    /// <param name="file">The YAML file.</param>
    /// <param name="program">The assembly that embeds the schema.</param>
    public void WriteBeside(string file, Assembly program)
    {
        var path = Path.Combine(Path.GetDirectoryName(file)!, Name);
        if (!Path.Exists(path))
        {
            using var reader = new StreamReader(program.GetManifestResourceStream(Name)!);
            NewFile.Write(path, reader.ReadToEnd());
        }
    }
}
