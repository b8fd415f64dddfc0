using System.Text.Json.Serialization;
using Dr.Infrastructure.KeyMaterial;
using Dr.Recovery;

namespace Dr.Modules.Topology;

/// <summary>Which bundles of key material go onto which hosts.</summary>
public sealed record KeysInventory
{
    /// <summary>By the bundle's name: the hosts that get it.</summary>
    public required IReadOnlyDictionary<string, IReadOnlyList<string>> Bundles { get; init; }

    /// <summary>Stands for the host that takes the place of the one with the old address: see <c>KeyAddresses</c>.</summary>
    public const string OwnAddress = "{address}";

    /// <summary>
    /// Old to new: IP addresses and DNS names, or <see cref="OwnAddress"/>. Certificates with an old one are reissued, and text is
    /// rewritten. Machines whose keys are restored need no entry, see <c>KeyAddresses</c>; one that stays is mapped to itself.
    /// </summary>
    public IReadOnlyDictionary<string, string> Addresses { get; init; } = new Dictionary<string, string>();

    /// <summary>The hosts that get any.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> Hosts =>
        [.. Bundles.Values.SelectMany(hosts => hosts).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>The bundles that a host gets, by name.</summary>
    public IReadOnlyList<string> BundlesOn(string host) =>
        [
            .. Bundles
                .Where(bundle => bundle.Value.Contains(host))
                .Select(bundle => bundle.Key)
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Whether the bundles that a host gets put a file there.</summary>
    /// <param name="captured">The bundles' contents. If null, they are unknown and assumed to include the file.</param>
    public bool Brings(HostEntry host, string path, KeyFacts? captured) =>
        Brings(host, file => KeyPaths.PathOn(host, file) == path, captured);

    /// <summary>Whether they include a unit's file, at any path: the links by which systemd finds it are not recorded.</summary>
    public bool BringsUnit(HostEntry host, string unit, KeyFacts? captured) =>
        Brings(host, file => IsUnit(Path.GetFileName(file), unit), captured);

    private bool Brings(HostEntry host, Func<string, bool> isIt, KeyFacts? captured)
    {
        var theirs = BundlesOn(host.Name);
        return captured is null
            ? theirs.Count > 0
            : captured
                .Bundles.Where(bundle => theirs.Contains(bundle.Name))
                .SelectMany(bundle => bundle.Files)
                .Any(file => isIt(file.Path));
    }

    // why: `kubelet` is kubelet.service and not /etc/default/kubelet, and `etcd@a` is made from etcd@.service
    private static bool IsUnit(string file, string unit) =>
        file == $"{unit}.service"
        || (file == unit && unit.Contains('.'))
        || (unit.Contains('@') && file.StartsWith($"{unit.Split('@')[0]}@.", StringComparison.Ordinal));
}
