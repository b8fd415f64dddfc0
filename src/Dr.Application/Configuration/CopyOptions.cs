using Dr.Infrastructure.Yaml;
using Dr.Retention;

namespace Dr.Application.Configuration;

/// <summary>A store with its name: the primary, or an entry of <c>copies</c>.</summary>
public sealed record CopyOptions(string Name, StoreOptions Store)
{
    /// <summary>The name of the store under <c>store</c>.</summary>
    public const string Primary = "primary";

    /// <summary>Turns the retention of a cluster into that of this store.</summary>
    public Func<RetentionPolicy, RetentionPolicy> Retention { get; init; } = policy => policy;

    /// <summary>Whether the scheduled drill restores from this store.</summary>
    public bool Drill { get; init; }

    internal static IReadOnlyList<CopyOptions> BindAll(YamlSection root, StoreOptions primary)
    {
        var copies = root.List("copies", Bind);
        foreach (var twice in copies.GroupBy(copy => copy.Name).Where(same => same.Count() > 1))
        {
            root.Problem("copies", $"has two copies named '{twice.Key}'");
        }

        var places = copies.Prepend(new CopyOptions(Primary, primary)).GroupBy(copy => copy.Store.Location);
        foreach (var same in places.Where(same => same.Key is not null && same.Count() > 1))
        {
            var names = string.Join(" and ", same.Select(copy => $"'{copy.Name}'"));
            root.Problem("copies", $"must be separate stores, but {names} are in the same place");
        }

        if (copies.Count(copy => copy.Drill) > 1)
        {
            root.Problem("copies", "has more than one copy with `drill: true`");
        }

        return copies;
    }

    private static CopyOptions Bind(YamlSection section) =>
        new(section.Required("name", ValidName) ?? "", StoreOptions.Bind(section, "a copy"))
        {
            Retention = RetentionBinding.BindOver(section.SectionOrEmpty("retention")),
            Drill = section.Optional("drill", YamlValues.Boolean, false),
        };

    private static string ValidName(string text) =>
        text == Primary ? throw new FormatException($"'{Primary}' is the name of the store under `store`")
        : ClusterName.TryParse(text, out _) ? text
        : throw new FormatException(
            $"'{text}' must consist of 1 to 63 of a-z, 0-9 and -, and begin and end with a letter or digit"
        );
}
