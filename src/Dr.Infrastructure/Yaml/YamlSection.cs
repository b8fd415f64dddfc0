using Dr.Errors;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Wording;
using YamlDotNet.RepresentationModel;

namespace Dr.Infrastructure.Yaml;

/// <summary>
/// One mapping of a YAML file. A key that is never read is an error, as are a missing required key and an invalid value.
/// See <see cref="YamlFile"/> for how errors are reported.
/// </summary>
public sealed class YamlSection
{
    private const string Below = ": put its settings below it, indented and without #";
    private readonly OrderedDictionary<string, (YamlNode Key, YamlNode Value)> _entries;
    private readonly string _file;
    private readonly YamlProblems _problems;
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);
    private readonly List<YamlSection> _children = [];

    internal YamlSection(YamlMappingNode node, string name, string file, YamlProblems problems)
    {
        _entries = YamlEntries.Of(node, problems);
        Line = node.Start.Line;
        Name = name;
        _file = file;
        _problems = problems;
    }

    /// <summary>Its path in the file, for messages: <c>etcd.members[2]</c>; empty for the root.</summary>
    public string Name { get; }

    /// <summary>From 1.</summary>
    public long Line { get; }

    /// <summary>The keys as written, for mappings with user-defined keys.</summary>
    public IReadOnlyList<string> Keys => [.. _entries.Keys];

    public bool Has(string key) => Find(key) is not null;

    /// <summary>Whether the value is a mapping, for keys that also accept a single value.</summary>
    public bool HasSection(string key) => Find(key) is YamlMappingNode;

    /// <summary>Whether the value is <c>[]</c>.</summary>
    public bool IsEmptyList(string key) => Find(key) is YamlSequenceNode { Children.Count: 0 };

    /// <param name="parse">Throws <see cref="FormatException"/> or <see cref="DrException"/>; see <see cref="YamlValues"/>.</param>
    public T Required<T>(string key, Func<string, T> parse)
    {
        if (Find(key) is { } node)
        {
            return Parse(key, node, parse);
        }

        Miss(key);
        return default!;
    }

    public T Optional<T>(string key, Func<string, T> parse, T otherwise) =>
        Find(key) is { } node ? Parse(key, node, parse) : otherwise;

    public string RequiredText(string key) => Required(key, YamlValues.Text) ?? "";

    public string? OptionalText(string key) => Optional<string?>(key, YamlValues.Text, null);

    /// <summary>A path, see <see cref="PathOf"/>.</summary>
    public string RequiredPath(string key) => Required(key, PathOf) ?? "";

    /// <inheritdoc cref="RequiredPath"/>
    public string? OptionalPath(string key) => Optional<string?>(key, PathOf, null);

    /// <summary>A list of single values; empty when the key is missing.</summary>
    public IReadOnlyList<T> Values<T>(string key, Func<string, T> parse) =>
        [.. Items(key).Select((item, index) => Parse($"{key}[{index}]", item, parse))];

    /// <summary>A list of URLs, or one value that separates them with commas, as <c>etcdctl --endpoints</c> does.</summary>
    public IReadOnlyList<Uri> Endpoints(string key) =>
        Find(key) is YamlScalarNode
            ? Required(key, YamlValues.HttpUrls) ?? []
            : [.. Values(key, YamlValues.HttpUrls).SelectMany(urls => urls ?? [])];

    /// <summary>A list of mappings; empty when the key is missing.</summary>
    public IReadOnlyList<T> List<T>(string key, Func<YamlSection, T> read) =>
        [.. Items(key).Select((item, index) => Child($"{key}[{index}]", item)).OfType<YamlSection>().Select(read)];

    /// <summary>A mapping inside of this one, or null when the key is missing.</summary>
    public YamlSection? Section(string key) => Find(key) is { } node ? Child(key, node) : null;

    /// <summary>Reads a nested mapping; null if the key is missing.</summary>
    /// <remarks>Such a section enables a feature, so a key with nothing below it is an error.</remarks>
    public T? Section<T>(string key, Func<YamlSection, T> read)
        where T : class
    {
        if (Find(key) is null && KeyOf(key) is not null)
        {
            Miss(key, Below);
        }

        return Section(key) is { } section ? read(section) : null;
    }

    /// <summary>A nested mapping. If the key is missing, an empty one, so that all defaults apply.</summary>
    public YamlSection SectionOrEmpty(string key) =>
        Section(key) ?? new YamlSection([], Full(key), _file, new YamlProblems());

    /// <summary>A nested mapping. If the key is missing, reports an error and returns an empty one.</summary>
    public YamlSection RequiredSection(string key)
    {
        if (!Has(key))
        {
            Miss(key, Below);
        }

        return SectionOrEmpty(key);
    }

    /// <summary>Parses a path: a relative one starts from the folder of the file, <c>~/</c> from the user's home.</summary>
    public string PathOf(string text) => SecretReference.PathFrom(text, _file);

    /// <summary>Parses where a secret is: a path too, or <c>env:NAME</c>.</summary>
    public SecretReference Secret(string text) => SecretReference.Parse(text, _file);

    /// <summary>Reports an error if only one of two keys is present.</summary>
    public void RefuseHalf(string one, string other)
    {
        if (Has(one) != Has(other))
        {
            Problem($"'{one}' and '{other}' belong together: name both or none");
        }
    }

    /// <summary>Reports an error that the caller found, at the line of a key.</summary>
    public void Problem(string key, string message) =>
        _problems.Add((Find(key) ?? KeyOf(key))?.Start.Line ?? Line, $"'{Full(key)}' {message}");

    /// <summary>Reports an error for the whole section.</summary>
    public void Problem(string message) => _problems.Add(Line, message);

    internal void ReportUnknownKeys()
    {
        foreach (var key in _entries.Keys.Where(key => !_asked.Contains(key) && !IsExtension(key)))
        {
            var nearest = Spelling.Nearest(key, _asked);
            var hint = nearest is null
                ? $"known here: {string.Join(", ", _asked.Order(StringComparer.Ordinal))}"
                : $"did you mean '{nearest}'?";
            _problems.Add(_entries[key].Key.Start.Line, $"unknown key '{Full(key)}'; {hint}");
        }

        _children.ForEach(child => child.ReportUnknownKeys());
    }

    // Shared anchors need a place of their own. The prefix is the one that Docker Compose uses.
    private bool IsExtension(string key) => Name.Length == 0 && key.StartsWith("x-", StringComparison.Ordinal);

    private string Full(string key) => Name.Length == 0 ? key : $"{Name}.{key}";

    private void Miss(string key, string below = "") =>
        Problem(key, KeyOf(key) is null ? "is missing" : $"is empty{below}");

    private YamlNode? KeyOf(string key) => _entries.GetValueOrDefault(key).Key;

    // A key without a value (`retention:`) has its default, since users leave it like that when they comment out its content.
    private YamlNode? Find(string key)
    {
        _asked.Add(key);
        return _entries.GetValueOrDefault(key).Value is { } node && !YamlEntries.IsNull(node) ? node : null;
    }

    private T Parse<T>(string key, YamlNode node, Func<string, T> parse)
    {
        // `dr-service init` marks the values that the user must fill in like this.
        if (node is YamlScalarNode { Value: ['<', .. var wanted, '>'] })
        {
            _problems.Add(node.Start.Line, $"'{Full(key)}' must be filled in: {wanted}");
            return default!;
        }

        try
        {
            return node is YamlScalarNode { Value: { } text }
                ? parse(text)
                : throw new FormatException("must be a single value");
        }
        catch (Exception exception) when (exception is FormatException or DrException or OverflowException)
        {
            var hint = exception is DrException { Hint.Length: > 0 } known ? $"; {known.Hint}" : "";
            _problems.Add(node.Start.Line, $"'{Full(key)}': {exception.Message}{hint}");
            return default!;
        }
    }

    private IEnumerable<YamlNode> Items(string key)
    {
        switch (Find(key))
        {
            case null:
                return [];
            case YamlSequenceNode list:
                return list.Children;
            case var other:
                _problems.Add(
                    other.Start.Line,
                    $"'{Full(key)}' must be a list: its lines begin with `- `, as in `- name: production`"
                );
                return [];
        }
    }

    private YamlSection? Child(string key, YamlNode node)
    {
        if (node is not YamlMappingNode mapping)
        {
            _problems.Add(node.Start.Line, $"'{Full(key)}' must hold `key: value` lines");
            return null;
        }

        var child = new YamlSection(mapping, Full(key), _file, _problems);
        _children.Add(child);
        return child;
    }
}
