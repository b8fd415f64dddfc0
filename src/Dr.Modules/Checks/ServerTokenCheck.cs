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
        "name the servers of this cluster under clusters[].distribution in dr.yaml, which captures the token";

    private readonly List<string> _keys = [];
    private readonly List<BundleFile> _tokens = [];
    private bool _isInEscrow;

    /// <summary>Whether a file with the name of a token is captured, or the token is in escrow.</summary>
    public static bool IsKeptIn(KeyFacts facts) =>
        facts.IsKeptElsewhere("token") || facts.Bundles.Any(bundle => bundle.Files.Any(file => IsToken(file.Path)));

    public void AddBootstrapKeys(IEnumerable<string> keys) => _keys.AddRange(keys);

    public void AddKeyMaterial(IEnumerable<BundleFile> files, KeyFacts facts)
    {
        _tokens.AddRange(files.Where(file => file.IsFile && IsToken(file.Path)));
        _isInEscrow |= facts.IsKeptElsewhere("token");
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
                    Hint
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

    private static bool IsToken(string path) => Path.GetFileName(path) is "token" or "node-token";

    /// <summary>The key of the data that a token decrypts. A token is <c>K10CA-HASH::USER:PASSWORD</c>, or the password alone.</summary>
    public static string KeyOf(BundleFile file)
    {
        var token = KeyReading.Text(file).Trim();
        var password = token.StartsWith("K10", StringComparison.Ordinal)
            ? token[3..].Split("::", 2)[^1].Split(':', 2)[^1]
            : token;
        return Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)))[..12];
    }
}
