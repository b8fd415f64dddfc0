using System.Buffers;
using System.Text.RegularExpressions;

namespace Dr.Infrastructure.Redaction;

/// <summary>Classifies a value by the last words of its name.</summary>
public static partial class SensitiveKey
{
    /// <summary>Every sensitive name ends in a word that contains one of these. Few other names in a cluster do.</summary>
    public static readonly SearchValues<string> Marks = SearchValues.Create(
        ["pass", "pwd", "secret", "token", "credential", "key", "masterauth"],
        StringComparison.OrdinalIgnoreCase
    );

    private static readonly string[] s_passwords =
    [
        "password",
        "passwd",
        "passphrase",
        "pwd",
        "requirepass",
        "masterauth",
    ];
    private static readonly string[] s_tokens = ["token", "secret", "credential", "credentials"];

    private static readonly HashSet<string> s_keys =
    [
        "access",
        "account",
        "api",
        "app",
        "auth",
        "client",
        "encryption",
        "hmac",
        "jwt",
        "master",
        "private",
        "secret",
        "session",
        "shared",
        "signing",
        "storage",
        "webhook",
    ];

    // why: what is derived from a secret for comparison, or public by design
    private static readonly HashSet<string> s_harmless =
    [
        "checksum",
        "hash",
        "digest",
        "sha",
        "sha1",
        "sha256",
        "md5",
        "fingerprint",
        "public",
        "thumbprint",
        "version",
    ];

    /// <summary>Null if the name does not suggest a secret.</summary>
    public static LeakKind? Evaluate(string key)
    {
        if (key.AsSpan().IndexOfAny(Marks) < 0)
        {
            return null;
        }

        var words = Word().Matches(key).Select(match => match.Value.ToLowerInvariant()).ToList();
        return words.Count == 0 || words.Exists(s_harmless.Contains) ? null
            : words[^1] == "pass"
            || Array.Exists(s_passwords, word => words[^1].EndsWith(word, StringComparison.Ordinal))
                ? LeakKind.Password
            : Array.Exists(s_tokens, word => words[^1].EndsWith(word, StringComparison.Ordinal)) || IsKey(words)
                ? LeakKind.Token
            : null;
    }

    private static bool IsKey(List<string> words) =>
        words[^1] == "key"
            ? words.Count > 1 && s_keys.Contains(words[^2])
            : words[^1].EndsWith("key", StringComparison.Ordinal) && s_keys.Contains(words[^1][..^3]);

    [GeneratedRegex("[A-Z]+(?![a-z])|[A-Z]?[a-z0-9]+|[0-9]+")]
    private static partial Regex Word();
}
