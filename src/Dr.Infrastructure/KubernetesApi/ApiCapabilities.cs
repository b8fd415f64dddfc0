using System.Globalization;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>The features of an API server by version, from 1.8 up. All version checks belong here.</summary>
/// <param name="Version">Major, minor and patch.</param>
/// <param name="Text">As the server gives it: <c>v1.20.2+k3s1</c>.</param>
public sealed record ApiCapabilities(Version Version, string Text)
{
    public static Version Oldest { get; } = new(1, 8);

    public bool IsSupported => Version >= Oldest;

    /// <summary>Whether lists are paginated. Older servers ignore the limit.</summary>
    public bool ListPages => Is(9);

    /// <summary>Whether <c>dryRun=All</c> is honoured. Before 1.13 the server ignores it and writes.</summary>
    public bool DryRun => Is(13);

    /// <summary>Whether server-side apply exists. Until 1.22 some defaulted list keys (a port's protocol) must be explicit.</summary>
    public bool ServerSideApply => Is(16);

    public bool ApplyNeedsPortProtocols => ServerSideApply && !Is(22);

    /// <summary>Whether discovery returns all types in two responses.</summary>
    public bool AggregatedDiscovery => Is(26);

    /// <summary>Parses the response of <c>/version</c>.</summary>
    /// <exception cref="FormatException">The response is not from a Kubernetes server.</exception>
    public static ApiCapabilities Parse(JsonObject version)
    {
        var text = (string?)version["gitVersion"] ?? "";
        var parts = text.TrimStart('v').Split('-', '+')[0].Split('.');
        return
            parts.Length >= 2
            && int.TryParse(parts[0], CultureInfo.InvariantCulture, out var major)
            && int.TryParse(parts[1], CultureInfo.InvariantCulture, out var minor)
            ? new ApiCapabilities(new Version(major, minor, Patch(parts.ElementAtOrDefault(2))), text)
            : throw new FormatException($"'{text}' is not a Kubernetes version");
    }

    private static int Patch(string? text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var patch) ? patch : 0;

    private bool Is(int minor) => Version >= new Version(1, minor);
}
