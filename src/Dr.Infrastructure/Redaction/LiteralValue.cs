using System.Text.RegularExpressions;

namespace Dr.Infrastructure.Redaction;

/// <summary>Decides whether a value with a sensitive name is an actual secret or only refers to one.</summary>
public static partial class LiteralValue
{
    public const string Redacted = "REDACTED-BY-DR";

    private static readonly HashSet<string> s_words = new(StringComparer.OrdinalIgnoreCase)
    {
        "all",
        "always",
        "any",
        "ask",
        "auto",
        "basic",
        "bool",
        "boolean",
        "bytes",
        "default",
        "disabled",
        "enabled",
        "env",
        "false",
        "file",
        "hidden",
        "ident",
        "input",
        "int",
        "integer",
        "masked",
        "md5",
        "never",
        "nil",
        "no",
        "none",
        "null",
        "number",
        "object",
        "off",
        "on",
        "optional",
        "peer",
        "plain",
        "prompt",
        "reject",
        "required",
        "scram-sha-256",
        "str",
        "string",
        "text",
        "true",
        "trust",
        "undefined",
        "vault",
        "yes",
    };

    // A value made only of these words is a placeholder.
    private static readonly HashSet<string> s_placeholderWords =
    [
        "a",
        "here",
        "my",
        "passphrase",
        "passwd",
        "password",
        "placeholder",
        "pwd",
        "secret",
        "some",
        "the",
        "token",
        "your",
    ];

    /// <summary>Whether the value is a secret, given the kind of its name.</summary>
    public static bool IsSecret(LeakKind kind, string value)
    {
        var text = value.Trim();
        if (
            text.Length < 2
            || s_words.Contains(text)
            || text == Redacted
            || Reference().IsMatch(text)
            || IsProse(text)
            || SealedValue().IsMatch(text)
        )
        {
            return false;
        }

        return kind == LeakKind.Password ? !IsPlaceholder(text) : AppearsRandom(text);
    }

    /// <summary>
    /// Whether some part of the text is long and mixes letters and digits more than a name would. Object names
    /// (<c>web-token-v2</c>) and generated five-letter suffixes are not random.
    /// </summary>
    public static bool AppearsRandom(string text) =>
        !text.Contains(' ') && (Uuid().IsMatch(text) || Part().Matches(text).Any(part => IsRandom(part.Value)));

    private static bool IsRandom(string part)
    {
        if (part.Length < 8)
        {
            return false;
        }

        var changes = 0;
        for (var i = 1; i < part.Length; i++)
        {
            changes += char.IsAsciiDigit(part[i]) != char.IsAsciiDigit(part[i - 1]) ? 1 : 0;
        }

        // Names switch between letters and digits once or twice (oauth2client). Random base 16 to 64 text switches often.
        return changes >= 3 && changes * 8 >= part.Length;
    }

    // why: a sentence about a password, not a passphrase of four words
    private static bool IsProse(string text) => text.Contains(' ') && Prose().IsMatch(text);

    private static bool IsPlaceholder(string text) =>
        Instruction().IsMatch(text)
        || text.Split('-', '_', ' ', '.').All(word => s_placeholderWords.Contains(word.ToLowerInvariant()));

    // why: variables, templates, placeholders, encrypted values, paths, addresses in a store
    [GeneratedRegex(
        """
            ^(\$[A-Za-z_]\w*$|%\w+%?$|%\(|<[^>]*>?$|@\w+@$|\*+$|[xX]{3,}$|\.\.\.|!\w+\ |`|/[\w.@/-]+$|\.{1,2}/|~/|sha\d+:|ENC[\[(]|\{cipher\}|\$ANSIBLE_VAULT;|__\w+__$
            |(file|vault|env|ref|secret|arn|op|awssm|gcpsm)\+?:)|\$\{|\{\{|\$\(
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Reference();

    [GeneratedRegex(
        @"(?i)\b(the|your|a|an|is|are|must|should|for|to|of|if|not|use|used|enter|password|passphrase|token)\b"
    )]
    private static partial Regex Prose();

    // Words that ask for a replacement: replace-default-auth, INSERT_PASSWORD_HERE.
    [GeneratedRegex("(?i)^(replace|insert|placeholder)([-_][a-z]+)+$")]
    private static partial Regex Instruction();

    // Base64 of a SealedSecret's ciphertext, which begins with the size of an RSA block: 256, 384 or 512 as two bytes.
    [GeneratedRegex("^(AQ[A-D]|AY[A-D]|Ag[A-D])[A-Za-z0-9+/]{360,}={0,2}$")]
    private static partial Regex SealedValue();

    [GeneratedRegex("^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$")]
    private static partial Regex Uuid();

    [GeneratedRegex("[A-Za-z0-9+/=~!#^&]+")]
    private static partial Regex Part();
}
