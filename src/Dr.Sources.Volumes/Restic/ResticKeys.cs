using System.Text;
using System.Text.Json;
using Dr.Randomness;
using Org.BouncyCastle.Crypto.Generators;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Makes the key files and the configuration of a repository, in the format of restic's <c>doc/design.rst</c>.</summary>
/// <remarks>
/// <c>restic init</c> chooses a key derivation that takes half a second in every later run, to protect a password that can be guessed.
/// Dr's password has 256 random bits, so a cheap one is as safe.
/// </remarks>
internal sealed class ResticKeys(IRandomSource random, TimeProvider clock)
{
    private const int KeySize = 64;
    private const int SaltSize = 64;
    private const int Cost = 16;
    private const int Degree = 53;

    public ResticCipher NewMasterKey() => CipherOf(RandomBytes(KeySize));

    /// <summary>The file that gives the master key to the holder of the password.</summary>
    public byte[] NewKeyFile(ResticCipher master, string password)
    {
        var salt = RandomBytes(SaltSize);
        var user = CipherOf(SCrypt.Generate(Encoding.UTF8.GetBytes(password), salt, Cost, r: 1, p: 1, KeySize));
        var data = user.Seal(JsonSerializer.SerializeToUtf8Bytes(master.MasterKey));
        return JsonSerializer.SerializeToUtf8Bytes(
            new
            {
                created = clock.GetUtcNow(),
                username = "dr",
                hostname = "",
                kdf = "scrypt",
                N = Cost,
                r = 1,
                p = 1,
                salt,
                data,
            }
        );
    }

    public byte[] NewConfiguration(ResticCipher master)
    {
        var id = Convert.ToHexStringLower(RandomBytes(32));
        return master.Seal(
            JsonSerializer.SerializeToUtf8Bytes(
                new
                {
                    version = 2,
                    id,
                    chunker_polynomial = $"{NewPolynomial():x}",
                }
            )
        );
    }

    /// <summary>
    /// Rabin's test over GF(2). The degree is prime, so a polynomial without a root is irreducible if it divides x^(2^53) - x.
    /// restic checks the polynomial again whenever it opens the repository.
    /// </summary>
    private ulong NewPolynomial()
    {
        const ulong X = 0b10;
        while (true)
        {
            var candidate = (BitConverter.ToUInt64(RandomBytes(sizeof(ulong))) % (1UL << Degree)) | (1UL << Degree) | 1;
            var power = Enumerable.Range(0, Degree).Aggregate(X, (value, _) => Square(value, candidate));
            if (power == X && ulong.IsOddInteger(ulong.PopCount(candidate)))
            {
                return candidate;
            }
        }
    }

    private static ulong Square(ulong value, ulong modulus)
    {
        var product = 0UL;
        for (var bit = Degree - 1; bit >= 0; bit--)
        {
            product <<= 1;
            product ^= (product >> Degree) * modulus;
            product ^= ((value >> bit) & 1) * value;
        }

        return product;
    }

    private ResticCipher CipherOf(byte[] key) =>
        new(
            JsonSerializer.SerializeToNode(new { mac = new { k = key[32..48], r = key[48..] }, encrypt = key[..32] })!,
            random
        );

    private byte[] RandomBytes(int count)
    {
        var bytes = new byte[count];
        random.Fill(bytes);
        return bytes;
    }
}
