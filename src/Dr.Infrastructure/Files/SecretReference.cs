using Dr.Errors;

namespace Dr.Infrastructure.Files;

/// <summary>Where a secret is: a file that only its owner can read, or an environment variable. It never prints the secret.</summary>
public sealed record SecretReference
{
    /// <summary>Names the folder in which a service manager passes secrets.</summary>
    public const string CredentialsVariable = "CREDENTIALS_DIRECTORY";

    private const string VariablePrefix = "env:";

    private const UnixFileMode Others =
        UnixFileMode.GroupRead
        | UnixFileMode.GroupWrite
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherWrite
        | UnixFileMode.OtherExecute;

    private readonly string _place;

    private readonly string? _text;

    private SecretReference(string place, string? text = null)
    {
        _place = place;
        _text = text;
    }

    /// <param name="text">A path, or <c>env:NAME</c>.</param>
    /// <param name="file">The configuration file: relative paths begin at its folder.</param>
    public static SecretReference Parse(string text, string file) =>
        text.StartsWith(VariablePrefix, StringComparison.Ordinal)
            ? new SecretReference(text)
            : new SecretReference(PathFrom(text, file));

    /// <summary>The secret that an environment variable holds.</summary>
    public static SecretReference OfVariable(string name) => new($"{VariablePrefix}{name}");

    /// <summary>A secret that was read from a cluster, and is written to no file.</summary>
    public static SecretReference OfText(string place, string text) => new(place, text);

    /// <summary>The path that a text in a configuration file means: relative to that file, <c>~/</c> is the user's home.</summary>
    public static string PathFrom(string text, string file) =>
        text.StartsWith("~/", StringComparison.Ordinal)
            ? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), text[2..])
            : Path.GetFullPath(text, Path.GetDirectoryName(Path.GetFullPath(file))!);

    /// <param name="what">For messages, with its article.</param>
    /// <param name="variable">Environment variables.</param>
    /// <param name="missing">The hint if the file does not exist.</param>
    /// <exception cref="KeyException">The secret is missing, unreadable, or readable by other users.</exception>
    public string ReadText(
        string what,
        Func<string, string?> variable,
        string missing = "create the file and `chmod 600` it, or correct the path"
    )
    {
        if (_text is not null)
        {
            return _text;
        }

        if (!_place.StartsWith(VariablePrefix, StringComparison.Ordinal))
        {
            var text = KeyFile.ReadText(what, _place, missing);
            // A public key may be world-readable. A caller that needs a private key reports the wrong key type.
            if (!IsOnlyPublicKey(text))
            {
                RefuseOpen(what, _place);
            }

            return text;
        }

        var name = _place[VariablePrefix.Length..];
        return variable(name)
            ?? throw new KeyException(
                $"cannot read {what}: ${name} is not set",
                $"set ${name}, or name a file instead"
            );
    }

    /// <summary>Throws <see cref="KeyException"/> if other users can access the file. Links are followed.</summary>
    public static void RefuseOpen(string what, string path)
    {
        if (File.Exists(path) && (File.GetUnixFileMode(TargetOf(path)) & OthersOf(path)) is not UnixFileMode.None)
        {
            throw new KeyException(
                $"will not use {what} {path}: other users can read it",
                $"run `chmod 600 {path}`, and replace the key if it may have been exposed"
            );
        }
    }

    /// <summary>Whether the file is visible to this process only if a service manager passes it in.</summary>
    internal static bool IsHandedOver(string path) =>
        Environment.GetEnvironmentVariable(CredentialsVariable) is { Length: > 0 } folder
        && path.StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    public override string ToString() => _place;

    private static bool IsOnlyPublicKey(string text) =>
        text.StartsWith("-----BEGIN PUBLIC KEY", StringComparison.Ordinal)
        && !text.Contains("PRIVATE KEY", StringComparison.Ordinal);

    private static string TargetOf(string path) =>
        File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;

    // systemd and the kubelet create a private credentials folder for the service, and grant access through the files' group.
    private static UnixFileMode OthersOf(string path) => IsHandedOver(path) ? Others & ~UnixFileMode.GroupRead : Others;
}
