using System.Text.RegularExpressions;
using Dr.Errors;

namespace Dr.Sources.Volumes.Databases;

/// <summary>For a server whose files have all its data at each moment. Dr needs no account, and only asks its program for the version.</summary>
internal sealed partial record FilesOnlyLogin(DatabaseEngine Engine, string? Version, string Method) : IServerLogin
{
    private const string VersionScript = """exec "$program" --version""";

    public IReadOnlyDictionary<string, string> DataSettings { get; } = new Dictionary<string, string>();

    /// <param name="method">Follows the engine and its version.</param>
    /// <exception cref="DrException">The node does not answer, or the server has ended.</exception>
    public static async Task<FilesOnlyLogin> CreateAsync(
        DatabaseServer server,
        string method,
        CancellationToken cancellationToken
    )
    {
        var process = server.Process;
        var variables = process.Variables(
            await process.ReadEnvironmentAsync(cancellationToken),
            ("program", process.Program)
        );
        var version = VersionIn((await process.RunAsync(VersionScript, variables, cancellationToken)).Output);
        var name = $"{server.Engine.Name} {version}".TrimEnd();
        return new FilesOnlyLogin(server.Engine, version, $"{name} {method}");
    }

    /// <summary>The first version with three numbers; null if there is none.</summary>
    public static string? VersionIn(string banner) =>
        VersionNumber().Match(banner) is { Success: true } match ? match.Value : null;

    public Task<IServerCopy?> StartAsync(SessionHost node, CancellationToken cancellationToken) =>
        Task.FromResult<IServerCopy?>(null);

    [GeneratedRegex(@"[0-9]{1,4}\.[0-9]{1,4}\.[0-9]{1,4}")]
    private static partial Regex VersionNumber();
}
