using System.Security.Cryptography;
using System.Text;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;

namespace Dr.Service.Logins;

/// <summary>The login token for users and scripts. Only its digest is kept in memory.</summary>
internal sealed class ServiceToken
{
    // 128 bits in hexadecimal digits. A shorter token can be guessed despite the rate limit.
    private const int ShortestLength = 32;
    private readonly byte[]? _digest;

    /// <exception cref="KeyException">The file is missing or readable by others, or the token is too short.</exception>
    public ServiceToken(DrConfiguration configuration, ProgramEnvironment environment)
    {
        if (configuration.Service.Login.TokenFile is not { } file)
        {
            return;
        }

        var text = SecretReference.Parse(file, file).ReadText("the login token", environment.Variable).Trim();
        _digest =
            text.Length >= ShortestLength
                ? DigestOf(text)
                : throw new KeyException(
                    $"the login token in {file} is shorter than {ShortestLength} characters",
                    $"generate a new one: `openssl rand -hex 32 > {file}`"
                );
    }

    public bool Exists => _digest is not null;

    /// <summary>Distinguishes sessions of this token from those of a previous one.</summary>
    public string Mark => _digest is null ? "" : Convert.ToHexStringLower(SHA256.HashData(_digest))[..16];

    // Digests have a fixed length, so the timing reveals nothing about the token.
    public bool Is(string text) =>
        _digest is not null && CryptographicOperations.FixedTimeEquals(DigestOf(text), _digest);

    private static byte[] DigestOf(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
