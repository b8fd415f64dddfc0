using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Redaction;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Secrets;

/// <summary>
/// Decides which values of a Secret belong to the data of an application, like a generated password or an encryption key, and which
/// to the cluster that it runs in. Pure.
/// </summary>
internal static partial class DataKeys
{
    // Certificates, tokens, pull secrets and Helm's records.
    private static readonly string[] s_typesOfCluster =
    [
        "kubernetes.io/tls",
        "kubernetes.io/service-account-token",
        "kubernetes.io/docker",
        "bootstrap.kubernetes.io/",
        "helm.sh/",
    ];

    /// <summary>The Secrets in its namespace that a workload or a custom resource reads.</summary>
    public static IEnumerable<SecretReference> ReadBy(ObjectName name, JsonObject content) =>
        PodSpecs.In(content).Any() || !name.Type.IsKubernetes
            ? SecretReferences
                .In(name, content)
                .Where(reference =>
                    reference.Namespace == name.Namespace
                    && !reference.Path.Contains("imagePullSecrets", StringComparison.Ordinal)
                )
            : [];

    /// <summary>The keys that may belong to the data.</summary>
    public static IEnumerable<string> In(JsonObject secret)
    {
        var type = secret.TextAt("type") ?? "";
        var keys = secret.ObjectAt("data")?.Select(entry => entry.Key).ToList() ?? [];
        var hasCertificate = keys.Exists(key => IsPem(ValueOf(secret, key), "CERTIFICATE"));
        return s_typesOfCluster.Any(prefix => type.StartsWith(prefix, StringComparison.Ordinal))
            ? []
            : keys.Where(key => !IsOfCluster(key, ValueOf(secret, key), hasCertificate));
    }

    /// <summary>Those that both have, with other values. An address that leads elsewhere is a setting of the target.</summary>
    public static List<string> Differing(JsonObject stored, JsonObject live) =>
        [
            .. from key in In(stored).Intersect(In(live))
            let values = (Stored: ValueOf(stored, key), Live: ValueOf(live, key))
            where
                values.Stored != values.Live
                && AddressesIn(key, values.Stored).SequenceEqual(AddressesIn(key, values.Live))
            select key,
        ];

    /// <summary>Whether a text has a password in it. A short one counts only as part of a URL.</summary>
    public static bool Contains(string text, string password) =>
        password.Length > 0
        && new[] { password, Uri.EscapeDataString(password) }.Any(form =>
            text.Contains(password.Length >= 8 ? form : $":{form}@", StringComparison.Ordinal)
        );

    public static string ValueOf(JsonObject secret, string key) =>
        Encoding.Latin1.GetString(Convert.FromBase64String(secret.TextAt("data", key) ?? ""));

    // A configuration file has its passwords beside its addresses.
    private static IEnumerable<ServerAddress> AddressesIn(string key, string value) =>
        value.Trim().Contains('\n') ? [] : ServerAddress.In(key, value);

    private static bool IsPem(string value, string label) =>
        value.TrimStart().Split('\n')[0] is var first
        && first.StartsWith("-----BEGIN", StringComparison.Ordinal)
        && first.Contains(label, StringComparison.Ordinal);

    private static bool IsOfCluster(string key, string value, bool hasCertificate) =>
        IsPem(value, "CERTIFICATE")
        || (hasCertificate && IsPem(value, "PRIVATE KEY"))
        || KeyOfCluster().IsMatch(key)
        || Kubeconfig().IsMatch(value);

    // Addresses, and the logins of services outside the cluster.
    [GeneratedRegex(
        """
            (^|[_.-]|db|pg)(host(name)?|endpoint|port|region|bucket|domain)$
            | (^|[_.-])(aws|s3|azure|gcs|smtp|mailer|oidc|kubeconfig)([_.-]|$)
            | trust-?store
            """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex KeyOfCluster();

    [GeneratedRegex("certificate-authority-data|current-context")]
    private static partial Regex Kubeconfig();
}
