using System.Text.Json.Serialization;

namespace Dr.Modules.Topology;

/// <summary>How an etcd member runs. Holds no secret.</summary>
/// <param name="Settings">By flag name without dashes, whether they come from flags, the environment or a configuration file.</param>
public sealed record MemberService(IReadOnlyDictionary<string, string> Settings)
{
    /// <summary>The account of the process; null if only its command line is known.</summary>
    public string? User { get; init; }

    /// <summary>The systemd unit, without <c>.service</c>; null if there is none, or it is not known.</summary>
    public string? Unit { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsWrittenByDr { get; init; }

    /// <summary>Whether a setting that is absent is known to have its default value.</summary>
    [JsonIgnore]
    public bool IsComplete => User is not null;

    /// <summary>Null if the setting is absent or empty.</summary>
    public string? Get(string flag) => Settings.GetValueOrDefault(flag) is { Length: > 0 } value ? value : null;

    public bool IsOn(string flag) => Get(flag) == "true";

    /// <summary>etcd requires client certificates as soon as it has a CA for them, even without <c>client-cert-auth</c>.</summary>
    /// <param name="prefix">Empty for clients, <c>peer-</c> for peers.</param>
    public bool RequiresCertificates(string prefix = "") =>
        IsOn($"{prefix}client-cert-auth") || Get($"{prefix}trusted-ca-file") is not null;

    /// <summary>The valid URLs of a setting.</summary>
    public IReadOnlyList<Uri> Urls(string flag) =>
        [
            .. (Get(flag) ?? "")
                .Split(',', StringSplitOptions.TrimEntries)
                .Select(text => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null)
                .OfType<Uri>()
                .Where(url => url.Scheme is "http" or "https"),
        ];
}
