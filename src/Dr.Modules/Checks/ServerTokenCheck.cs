using System.Security.Cryptography;
using System.Text;
using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;

namespace Dr.Modules.Checks;

/// <summary>
/// k3s and RKE2 encrypt their certificate authorities with the server token, and store them under <c>/bootstrap/</c> and the first 12 hex
/// digits of the SHA-256 of its password. Their snapshot cannot be restored without that token.
/// </summary>
public sealed class ServerTokenCheck
{
    public const string Prefix = "/bootstrap/";

    private const string Hint =
        "add /var/lib/rancher/rke2/server/token (k3s: /var/lib/rancher/k3s/server/token) to a bundle under clusters[].keys in dr.yaml";

    private readonly List<string> _keys = [];
    private readonly List<BundleFile> _tokens = [];
    private bool _isInEscrow;

    public void AddBootstrapKeys(IEnumerable<string> keys) => _keys.AddRange(keys);

    public void AddKeyMaterial(IEnumerable<BundleFile> files, KeyFacts facts)
    {
        _tokens.AddRange(files.Where(file => file.IsFile && Path.GetFileName(file.Path) is "token" or "node-token"));
        _isInEscrow = facts.IsKeptElsewhere("token");
    }

    /// <summary>Evaluates what was added for one cluster, and resets.</summary>
    public IReadOnlyList<Finding> Evaluate()
    {
        var findings = Compare();
        _keys.Clear();
        _tokens.Clear();
        _isInEscrow = false;
        return findings;
    }

    private IReadOnlyList<Finding> Compare()
    {
        if (_keys.Count == 0 || _tokens.Exists(token => _keys.Contains(KeyOf(token))))
        {
            return [];
        }

        if (_tokens.Count > 0)
        {
            return
            [
                new Finding(
                    Severity.Warning,
                    Codes.Keys.ServerTokenWrong,
                    _tokens[0].Path,
                    $"{_tokens[0].Path} is not the server token of this RKE2 or k3s cluster, so its snapshot cannot be restored with it",
                    $"{Hint}, from a server node of this cluster"
                ),
            ];
        }

        return _isInEscrow
            ? []
            :
            [
                new Finding(
                    Severity.Warning,
                    Codes.Keys.ServerTokenMissing,
                    KeyFacts.SourceName,
                    "this is an RKE2 or k3s cluster, and its server token is neither captured nor in escrow; its snapshot cannot be restored without it",
                    $"{Hint}; if it is kept elsewhere, declare that under clusters[].keys.escrow with `what: server token`"
                ),
            ];
    }

    // A token is K10<CA hash>::<user>:<password>, or the password alone.
    private static string KeyOf(BundleFile file)
    {
        var token = KeyReading.Text(file).Trim();
        var password = token.StartsWith("K10", StringComparison.Ordinal)
            ? token[3..].Split("::", 2)[^1].Split(':', 2)[^1]
            : token;
        return Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)))[..12];
    }
}
