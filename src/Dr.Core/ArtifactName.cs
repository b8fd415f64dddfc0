using System.Diagnostics.CodeAnalysis;

namespace Dr;

/// <summary>The name of one artifact inside a point, for example <c>etcd/snapshot.db</c>: a relative path of safe characters.</summary>
public readonly record struct ArtifactName
{
    private readonly string? _text;

    private ArtifactName(string text) => _text = text;

    /// <summary>The source that the artifact came from: the first segment.</summary>
    public string Source => ToString().Split('/')[0];

    /// <summary>Whether it holds private keys and is sealed to recipients of its own: <c>keys/*</c> and <c>SOURCE/keys.tar</c>.</summary>
    public bool IsKeyMaterial =>
        Source == "keys" || ToString() == $"{Source}/keys.tar" || ToString() == $"{Source}/nodes.tar";

    public static bool TryParse([NotNullWhen(true)] string? text, out ArtifactName name)
    {
        var valid = ObjectKey.TryParse(text, out _);
        name = valid ? new ArtifactName(text!) : default;
        return valid;
    }

    /// <exception cref="FormatException">The text is not a relative path of safe characters.</exception>
    public static ArtifactName Parse(string text) =>
        TryParse(text, out var name) ? name : throw new FormatException($"'{text}' is not a valid artifact name");

    public override string ToString() => _text ?? "";
}
