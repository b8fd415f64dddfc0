using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;

namespace Dr.Sources.Keys.Recovery;

/// <summary>Finds text files that still refer to machines that no longer exist. No other check would detect them. Pure.</summary>
public static class LostAddresses
{
    /// <param name="files">The files as they will be written to a host.</param>
    public static IEnumerable<Finding> Evaluate(IEnumerable<BundleFile> files, IReadOnlyList<string> lost)
    {
        if (lost.Count == 0)
        {
            return [];
        }

        var names = BundleMove.WholeWords(lost);
        return files
            .Where(IsCalledFrom)
            .Select(file => (File: file, Found: names.Matches(KeyReading.Text(file)).Select(match => match.Value)))
            .Where(pair => pair.Found.Any())
            .Select(pair => Reported(pair.File, string.Join(", ", pair.Found.Distinct())));
    }

    // Some tools prepend a text dump to a certificate, and a certificate may list addresses that are not in use.
    private static bool IsCalledFrom(BundleFile file) =>
        KeyReading.IsText(file) && KeyReading.Facts(file).Kind is not (KeyKind.Certificate or KeyKind.PrivateKey);

    private static Finding Reported(BundleFile file, string found) =>
        new(
            Severity.Warning,
            Codes.Keys.LostAddress,
            file.Path,
            $"{file.Path} refers to {found} of the captured cluster, which no host in the inventory has",
            "map it under keys.addresses in the inventory with `OLD: NEW`, or keep it with `OLD: OLD`; "
                + "if the files are already in place, rewrite them with `dr-restore run POINT --inventory FILE --only keys,services`"
        );
}
