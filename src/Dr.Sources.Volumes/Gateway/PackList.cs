using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Dr.Errors;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>
/// The packs that one index of restic names, each with its least size, in plain text. An index is encrypted, so only this list lets a
/// reader without a key see that a pack is missing.
/// </summary>
internal static class PackList
{
    public static ResticFile IndexOf(ResticFile list) => new(ResticFile.Index, list.Id[..64]);

    public static (ResticFile File, byte[] Content) Create(ResticFile index, IReadOnlyDictionary<string, long> packs)
    {
        var content = Encoding.ASCII.GetBytes(
            string.Concat(packs.Select(pack => $"{pack.Key} {pack.Value}\n").Order(StringComparer.Ordinal))
        );
        return (
            new ResticFile(ResticFile.Packs, $"{index.Id}.{Convert.ToHexStringLower(SHA256.HashData(content))}"),
            content
        );
    }

    /// <exception cref="IntegrityException">It is damaged.</exception>
    public static async Task<List<(ResticFile Pack, long Size)>> ReadAsync(
        ResticFiles files,
        ResticFile list,
        CancellationToken cancellationToken
    )
    {
        using var reader = new StreamReader(await files.OpenAsync(list, 0, null, cancellationToken), Encoding.Latin1);
        var text = await reader.ReadToEndAsync(cancellationToken);
        return Digest.Of(Encoding.Latin1.GetBytes(text)) == list.Digest
            ? [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse)]
            : throw Damaged();

        (ResticFile, long) Parse(string line) =>
            line.Split(' ') is [var id, var number]
            && ResticFile.Parse($"{ResticFile.Data}/{id}") is { } pack
            && long.TryParse(number, CultureInfo.InvariantCulture, out var size)
                ? (pack, size)
                : throw Damaged();

        IntegrityException Damaged() => new($"{list} is damaged", "delete it; the next backup writes it again");
    }
}
