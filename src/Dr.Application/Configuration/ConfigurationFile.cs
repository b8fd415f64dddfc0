using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Application.Configuration;

/// <summary>Locates dr.yaml: the specified path, or else the first default location that has one.</summary>
public static class ConfigurationFile
{
    public const string Name = "dr.yaml";
    public const string Variable = "DR_CONFIG";
    public const string SystemWide = "/etc/dr/dr.yaml";

    // A machine for a restore may have only dr-restore. runbooks/README.md has the same lines.
    private const string ForRestore = """
        clusters: [{name: production}]             # in the store, the folder that holds `points`
        store: {file: {directory: /mnt/recovery-points}}
        #store: {prefix: dr, s3: {bucket: recovery-points, region: eu-central-1}}
        signing: {trusted: [signing.pub.pem]}      # of the machine that made the points
        identities: [recovery.age]                 # that of the keys too, where they have another one
        """;

    /// <param name="named">The path from the command line, if any.</param>
    /// <param name="environment">For <c>$DR_CONFIG</c> and the current folder.</param>
    /// <exception cref="DrException">There is none (<see cref="ErrorCode.Usage"/>).</exception>
    public static string Find(string? named, ProgramEnvironment environment) =>
        TryFind(named, environment)
        ?? throw new DrException(
            ErrorCode.Usage,
            $"there is no configuration file: looked at {string.Join(" and ", Places(environment))}",
            $"specify another path with --config FILE or ${Variable}, or create a file with `dr-service init`; for a Helm release, run dr-service in its pod with `kubectl exec`; for a restore, give the rescue kit with --kit FILE, or write this as {Name}:\n{ForRestore}"
        );

    /// <summary>Null if no path was specified and no default location has a file. A specified file need not exist.</summary>
    public static string? TryFind(string? named, ProgramEnvironment environment) =>
        (named ?? environment.Variable(Variable)) is { } path
            ? environment.PathOf(path)
            : Array.Find(Places(environment), File.Exists);

    private static string[] Places(ProgramEnvironment environment) => [environment.PathOf(Name), SystemWide];
}
