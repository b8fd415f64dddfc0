using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Packaging;

/// <summary>The packages in artifacts/release.</summary>
internal static class BuiltRelease
{
    private static readonly Lazy<Task<string>> s_image = new(LoadImageAsync);

    public static string Folder { get; } = Path.Combine(Lab.Root, "artifacts", "release");

    public static string Deb { get; } = Path.Combine(Folder, "dr-linux-x64.deb");

    public static string ImageArchive { get; } = Path.Combine(Folder, "dr-image-linux-x64.tar.gz");

    public static string Chart { get; } = Path.Combine(Folder, "dr-chart.tgz");

    private static string Script => Path.Combine(Lab.Root, "eng", "release.sh");

    /// <summary>Without the image and the chart. Returns at once if the packages are current.</summary>
    public static async Task BuildAsync(CancellationToken cancellationToken) =>
        (await StockTools.RunAsync(Script, ["--no-image"], cancellationToken: cancellationToken)).Succeeded();

    /// <summary>Builds all packages, and loads the image into the container engine.</summary>
    /// <returns>The name of the image, with its tag.</returns>
    public static Task<string> BuildImageAsync(CancellationToken cancellationToken) =>
        s_image.Value.WaitAsync(cancellationToken);

    private static async Task<string> LoadImageAsync()
    {
        (await StockTools.RunAsync(Script, [])).Succeeded();
        var loaded = await StockTools.RunAsync("docker", ["load", "--quiet", "--input", ImageArchive]);
        return loaded.Succeeded().Output.Trim().Split(' ')[^1];
    }
}
