using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;

namespace Dr.Modules.Sources;

/// <summary>What a source is given to find the programs that it needs on this machine.</summary>
/// <param name="IsContinuous">Whether the changes between points are stored.</param>
/// <param name="Fetched">By path: the programs that were copied from the cluster.</param>
public sealed partial record ProgramSearch(
    SourceContext Context,
    bool IsContinuous,
    IReadOnlyDictionary<string, Tool> Fetched
)
{
    public const string Fetch = "run `dr-service tools fetch`";

    public ServerPrograms Installed => new(Context.Variable("PATH"));

    public RequiredProgram Ssh => new("ssh", "keys and volumes", Installed.Find(null, "ssh"), "install openssh-client");

    /// <summary>Whether this machine proves that part.</summary>
    public bool Proves(string part) => !Context.Programs.ExcludedParts.Contains(part);

    /// <summary>Finds a program that can be copied from the cluster.</summary>
    /// <param name="part">See <see cref="RequiredProgram.ProvesPart"/>.</param>
    public Task<RequiredProgram> OfClusterAsync(string name, string? part, CancellationToken cancellationToken) =>
        InFolderAsync(Context.Programs.FolderOf(Tool.FolderOf(name)!), name, part, cancellationToken);

    /// <inheritdoc cref="OfClusterAsync"/>
    /// <param name="folder">Null for the PATH.</param>
    public async Task<RequiredProgram> InFolderAsync(
        string? folder,
        string name,
        string? part,
        CancellationToken cancellationToken
    )
    {
        var path = Installed.Find(folder, name);
        var tool = Fetched.GetValueOrDefault(path ?? "");
        return new(name, "proofs", path, $"{Fetch}, or install the cluster's version on the PATH")
        {
            Version =
                tool is null && path is not null && Tool.IsServer(name)
                    ? await AskVersionAsync(path, cancellationToken)
                    : tool?.Version,
            Origin = tool?.Origin,
            Sha256 = tool?.Sha256,
            ProvesPart = part,
        };
    }

    private async Task<string?> AskVersionAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            var host = new LocalHost("this machine", Context.Clock);
            var result = await host.RunAsync(new HostCommand([path, "--version"]), cancellationToken);
            return Full().Match(result.Output) is { Success: true } match ? match.Value : null;
        }
        catch (HostException)
        {
            // The proof reports why it does not start.
            return null;
        }
    }

    [GeneratedRegex(@"[0-9]+\.[0-9]+\.[0-9]+")]
    private static partial Regex Full();
}
