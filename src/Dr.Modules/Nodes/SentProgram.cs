using System.Security.Cryptography;
using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Nodes;

/// <summary>A static program that Dr sends to a node, and leaves there.</summary>
/// <param name="Name">Of its file on the node. With the argument <c>version</c>, it must succeed.</param>
/// <param name="Open">Opens it for a CPU, as <c>uname -m</c> prints that; returns null if there is none for it.</param>
public sealed record SentProgram(string Name, Func<string, Stream?> Open)
{
    // A power cut leaves unfinished transfers.
    private const string SurveyScript = """
        [ ! -d "$1" ] || find "$1" -maxdepth 1 -name "$2-new.*" -mmin +360 -delete
        uname -m
        [ ! -x "$1/$2" ] || sha256sum <"$1/$2"
        """;

    private const string StartScript = """ "$2" version && mv -f "$2" "$1" """;

    /// <summary>A script that first removes what earlier runs have left. <c>$1</c> is the folder, and <c>$2</c> the name.</summary>
    public string Cleanup { get; init; } = "";

    /// <summary>For a CPU for which there is none.</summary>
    public required Func<string, string> MissingHint { get; init; }

    /// <summary>Sends it, unless the node has the same file.</summary>
    /// <returns>Its path on the node.</returns>
    /// <exception cref="HostException">The node cannot be reached, or cannot run it.</exception>
    public async Task<string> InstallAsync(IHost host, string folder, CancellationToken cancellationToken)
    {
        var command = HostCommand.Shell($"{Cleanup}\n{SurveyScript}", folder, Name);
        var survey = await host.RequireAsync($"look for {Name} in {folder}", command, cancellationToken);
        await using var content = OpenFor(survey.Split('\n')[0], host);
        var digest = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, CancellationToken.None));
        var path = $"{folder}/{Name}";
        if (!survey.Contains(digest, StringComparison.Ordinal))
        {
            content.Position = 0;
            await SendAsync(host, path, content, cancellationToken);
        }

        return path;
    }

    private Stream OpenFor(string machine, IHost host)
    {
        var isName = machine.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');
        return (isName ? Open(machine) : null)
            ?? throw new HostException(
                $"cannot run {Name} on {host.Name}: this machine has none for its CPU, {machine}",
                MissingHint(machine)
            );
    }

    private static async Task SendAsync(IHost host, string path, Stream content, CancellationToken cancellationToken)
    {
        // Another instance may be sending it at the same time.
        var sent = $"{path}-new.{Path.GetRandomFileName()}";
        var files = new HostFiles(host);
        await host.PutAsync(sent, content, cancellationToken);
        try
        {
            await files.MakeExecutableAsync([sent], cancellationToken);
            var result = await host.RunAsync(HostCommand.Shell(StartScript, path, sent), cancellationToken);
            if (!result.Succeeded)
            {
                throw new HostException(
                    $"cannot run {path} on {host.Name}: {result.LastLine}",
                    $"check that {Path.GetDirectoryName(path)} is not mounted noexec, and that the program is static or the node has its C library"
                );
            }
        }
        catch (HostException exception) when (!exception.IsUnreachable)
        {
            await files.RemoveAsync(sent, cancellationToken);
            throw;
        }
    }
}
