using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Packaging;

/// <summary>The packages in artifacts/release.</summary>
internal static class BuiltRelease
{
    public static string Folder { get; } = Path.Combine(Lab.Root, "artifacts", "release");

    public static string Deb { get; } = Path.Combine(Folder, "dr-linux-x64.deb");

    /// <summary>Returns at once if they are current.</summary>
    public static async Task BuildAsync(CancellationToken cancellationToken) =>
        (
            await StockTools.RunAsync(
                Path.Combine(Lab.Root, "eng", "release.sh"),
                [],
                cancellationToken: cancellationToken
            )
        ).Succeeded();
}
