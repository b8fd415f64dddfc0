using System.Text.Json;
using System.Text.Json.Serialization;
using Dr.Errors;

namespace Dr.Json;

/// <summary>
/// A document to which source modules add sections, each a top-level member of its JSON. A module declares a section as an extension
/// property that calls <see cref="Section{T}"/> and <see cref="SetSection"/> with the JSON name.
/// </summary>
public abstract record Sectioned
{
    [JsonIgnore]
    public IEnumerable<string> SectionNames => Sections.Keys;

    // Replaced on every change, so that a copy made by `with` never changes the original. A section is a JsonElement until it is first read.
    [JsonInclude]
    [JsonExtensionData]
    private IDictionary<string, object> Sections { get; set; } =
        new SortedDictionary<string, object>(StringComparer.Ordinal);

    public bool HasSection(string name) => Sections.ContainsKey(name);

    /// <summary>The default of its type if the document has no such section.</summary>
    /// <exception cref="IntegrityException">The stored section is not of that type.</exception>
    public T? Section<T>(string name)
    {
        Sections.TryGetValue(name, out var value);
        if (value is not JsonElement stored)
        {
            return value is null ? default : (T)value;
        }

        try
        {
            var section = stored.Deserialize<T>(DrJson.Options);
            SetSection(name, section);
            return section;
        }
        catch (JsonException exception)
        {
            throw new IntegrityException(
                $"cannot read the section {name} of a stored {GetType().Name}: {exception.Message}",
                "use the release of Dr that wrote it, or start a new run",
                exception
            );
        }
    }

    /// <summary>For setters, which are to be used only in object initializers and <c>with</c> expressions. Null removes the section.</summary>
    public void SetSection(string name, object? value)
    {
        var changed = new SortedDictionary<string, object>(Sections, StringComparer.Ordinal);
        changed.Remove(name);
        if (value is not null)
        {
            changed.Add(name, value);
        }

        Sections = changed;
    }

    /// <exception cref="InvalidOperationException">The document has no such section.</exception>
    public T Required<T>(string name) =>
        Section<T>(name) ?? throw new InvalidOperationException($"the {GetType().Name} has no section {name}");
}
