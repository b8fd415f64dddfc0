using System.Buffers.Text;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Redaction;
using Dr.Modules.Restores;

namespace Dr.Sources.Kubernetes.Clones;

/// <summary>Finds what still leads out of a clone after its settings were redirected. Pure.</summary>
/// <param name="services">The cluster's Services outside the clones, by <c>NAME.NAMESPACE</c> and by each of their addresses.</param>
internal sealed partial class CloneLinks(
    IReadOnlyList<ClonedNamespace> clones,
    IReadOnlyDictionary<string, ObjectName> services
)
{
    private const int MaxUnpacked = 4 << 20;
    private const int MaxWord = 12;

    private static readonly string[] s_certificates = [".crt", ".der", ".jks", ".p12", ".pem", ".pfx"];

    /// <summary>By address outside the cluster: the first object that has it.</summary>
    public Dictionary<string, ObjectName> Outside { get; } = [];

    /// <summary>Also adds to <see cref="Outside"/>.</summary>
    /// <param name="variables">The environment variables that a workload takes from the object.</param>
    /// <returns>Why a program that reads the object could change data outside the clone; null if Dr sees no way.</returns>
    public string? Inspect(ObjectName name, JsonObject content, params IEnumerable<string> variables)
    {
        // A certificate names its own server.
        var settings = Setting
            .In(name.Type, content)
            .FindAll(setting => !s_certificates.Contains(Path.GetExtension(setting.Key)));
        var context = string.Join(
            ' ',
            [
                name.Name,
                name.Type.Kind,
                .. variables,
                .. settings.Select(setting =>
                    setting.Text.Length <= MaxWord ? $"{setting.Key} {setting.Text}" : setting.Key
                ),
            ]
        );
        var dangers = settings
            .SelectMany(setting =>
                TargetsOf(name, setting, context).Select(target => $"{setting.Key} of {name} leads to {target}")
            )
            .ToList();
        return dangers.FirstOrDefault();
    }

    /// <summary>The same for a Service without pods of its own, or its endpoints. Any pod of the clone may use it.</summary>
    public string? InspectAlias(ObjectName name, JsonObject content)
    {
        var hosts = content
            .ListAt("subsets")
            .SelectMany(subset => subset.ListAt("addresses"))
            .Where(address => address.At("targetRef") is null)
            .Select(address => address.TextAt("ip"))
            .Concat(
                content
                    .ListAt("endpoints")
                    .Where(endpoint => endpoint.At("targetRef") is null)
                    .SelectMany(endpoint => endpoint.ListAt("addresses"))
                    .Select(address => address.AsText())
            )
            .Append(content.TextAt("spec", "externalName"));
        return hosts.OfType<string>().FirstOrDefault(host => !IsInClone(host)) is { } target
            ? $"{name} leads to {target}"
            : null;
    }

    private static bool IsOfCluster(ObjectName service) =>
        service is { Namespace: ApiCalls.KubeSystem } or { Namespace: "default", Name: "kubernetes" };

    /// <summary>A text, and what it holds in base64 or gzip.</summary>
    private static IEnumerable<string> FormsOf(string text) =>
        Encoded()
            .Matches(Pem().Replace(text, ""))
            .Where(match => Base64.IsValid(match.Value))
            .Select(match => Encoding.Latin1.GetString(Convert.FromBase64String(match.Value)))
            .Prepend(
                text.Contains("%3A%2F%2F", StringComparison.OrdinalIgnoreCase) ? Uri.UnescapeDataString(text) : text
            )
            .Select(form => form is ['\x1f', '\x8b', ..] ? Unpack(form) : form);

    private static string Unpack(string packed)
    {
        try
        {
            using var unpacked = new GZipStream(
                new MemoryStream(Encoding.Latin1.GetBytes(packed)),
                CompressionMode.Decompress
            );
            var bytes = new byte[MaxUnpacked];
            return Encoding.Latin1.GetString(
                bytes,
                0,
                unpacked.ReadAtLeast(bytes, MaxUnpacked, throwOnEndOfStream: false)
            );
        }
        catch (InvalidDataException)
        {
            return packed;
        }
    }

    private IEnumerable<string> TargetsOf(ObjectName name, Setting setting, string context)
    {
        foreach (var text in FormsOf(setting.Text))
        {
            var named = Dotted().Matches(text).Select(match => ServiceAt(match.Value)).OfType<ObjectName>();
            foreach (var service in named.Where(service => !IsOfCluster(service)))
            {
                yield return $"the Service {service.Namespace}/{service.Name}";
            }

            if (clones.Any(clone => clone.IsNamedIn(text)))
            {
                yield return "the original, in a form that Dr cannot change";
            }

            var addresses = ServerAddress.In(setting.Key, text, context);
            foreach (var address in addresses.Where(found => !IsInClone(found.Host) && ServiceAt(found.Host) is null))
            {
                Outside.TryAdd($"{address}", name);
                if (address.IsDatabase)
                {
                    yield return $"the database at {address}";
                }
            }
        }
    }

    private ObjectName? ServiceAt(string host)
    {
        var labels = host.ToLowerInvariant().Split('.').TakeWhile(label => label != "svc");
        return services.GetValueOrDefault(host) ?? services.GetValueOrDefault(string.Join('.', labels.TakeLast(2)));
    }

    private bool IsInClone(string host) => clones.Any(clone => clone.Contains(host));

    [GeneratedRegex(@"(?<![\w-])(?>[\w-]+(\.[\w-]+)+)")]
    private static partial Regex Dotted();

    [GeneratedRegex("[A-Za-z0-9+/]{14,}={0,2}")]
    private static partial Regex Encoded();

    [GeneratedRegex("-----BEGIN .*?-----END", RegexOptions.Singleline)]
    private static partial Regex Pem();
}
