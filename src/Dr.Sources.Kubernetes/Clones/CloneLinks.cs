using System.Buffers.Text;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.KubernetesApi;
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

    private static readonly string[] s_certificates = [".crt", ".der", ".jks", ".p12", ".pem", ".pfx"];

    /// <summary>By address outside the cluster: the first object that has it.</summary>
    public Dictionary<string, ObjectName> Outside { get; } = [];

    /// <summary>Also adds to <see cref="Outside"/>.</summary>
    /// <returns>Why a program that reads the object could change data outside the clone; null if Dr sees no way.</returns>
    public string? Inspect(ObjectName name, JsonObject content)
    {
        var dangers = new List<string>();

        // A certificate names its own server.
        foreach (
            var setting in Setting
                .In(name.Type, content)
                .Where(setting => !s_certificates.Contains(Path.GetExtension(setting.Key)))
        )
        {
            dangers.AddRange(TargetsOf(name, setting).Select(target => $"{setting.Key} of {name} leads to {target}"));
        }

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
            .Prepend(text)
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

    private IEnumerable<string> TargetsOf(ObjectName name, Setting setting)
    {
        foreach (var text in FormsOf(setting.Text))
        {
            foreach (
                var service in Dotted()
                    .Matches(text)
                    .Select(match => ServiceAt(match.Value))
                    .OfType<ObjectName>()
                    .Where(service => !IsOfCluster(service))
            )
            {
                yield return $"the Service {service.Namespace}/{service.Name}";
            }

            if (clones.Any(clone => clone.IsNamedIn(text)))
            {
                yield return "the original, in a form that Dr cannot change";
            }

            foreach (
                var address in Address
                    .In(setting.Key, text)
                    .Where(address => !IsInClone(address.Host) && ServiceAt(address.Host) is null)
            )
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

    // The pods of a StatefulSet are named POD.SERVICE.
    private bool IsInClone(string host) =>
        clones.Any(clone =>
            (clone with { Original = clone.Name }).IsNamedIn(host)
            || (host.Split('.') is [_, var service] && clone.Services.Contains(service))
        );

    [GeneratedRegex(@"(?<![\w-])(?>[\w-]+(\.[\w-]+)+)")]
    private static partial Regex Dotted();

    [GeneratedRegex("[A-Za-z0-9+/]{14,}={0,2}")]
    private static partial Regex Encoded();

    [GeneratedRegex("-----BEGIN .*?-----END", RegexOptions.Singleline)]
    private static partial Regex Pem();
}
