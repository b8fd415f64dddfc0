using Dr.Infrastructure.Hosts;

namespace Dr.Distributions.Model;

/// <summary>The command and the variables of a node's unit. They may hold the token, so they are stored with the key material.</summary>
public sealed record UnitSettings(IReadOnlyList<string> Command, IReadOnlyDictionary<string, string> Environment)
{
    /// <summary>Where it is kept among the files of a node. It is never written to a machine.</summary>
    public const string Path = "/etc/dr/unit.json";

    private static readonly Dictionary<string, string> s_shortFlags = new()
    {
        ["c"] = "config",
        ["d"] = "data-dir",
        ["i"] = "node-ip",
        ["l"] = "log",
        ["o"] = "write-kubeconfig",
        ["s"] = "server",
        ["t"] = "token",
    };

    public static UnitSettings None { get; } = new([], new Dictionary<string, string>());

    public static UnitSettings Of(UnitFacts? unit) => unit is null ? None : new(unit.Command, unit.Environment);

    /// <summary>Its arguments as keys of <c>config.yaml</c>, in order. A flag without a value is <c>true</c>.</summary>
    public IReadOnlyList<(string Key, string Value)> Arguments()
    {
        var flags = new List<(string Key, string? Value)>();
        foreach (var word in Command.Skip(1).Where(word => word.Length > 0))
        {
            var (key, value) = flags.LastOrDefault();
            // The value of --kubelet-arg may itself look like a flag.
            if (word.StartsWith('-') && !(value is null && key?.EndsWith("-arg", StringComparison.Ordinal) == true))
            {
                var parts = word.TrimStart('-').Split('=', 2);
                flags.Add((s_shortFlags.GetValueOrDefault(parts[0], parts[0]), parts.ElementAtOrDefault(1)));
            }
            // systemctl prints arguments without quotes, so a value with spaces is several words.
            else if (key is not null && !(value is null && key == "debug"))
            {
                flags[^1] = (key, value is null ? word : $"{value} {word}");
            }
        }

        return [.. flags.Select(flag => (flag.Key, flag.Value ?? "true"))];
    }

    public override string ToString() => nameof(UnitSettings);
}
