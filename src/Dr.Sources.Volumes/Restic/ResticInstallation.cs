using System.Security.Cryptography;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Puts restic on a node.</summary>
internal static class ResticInstallation
{
    // A power cut leaves temporary files, which are encrypted.
    private const string SurveyScript = """
        for work in "$1"/restic.[0-9]*; do [ -d "/proc/${work##*.}" ] || rm -rf "$work"; done
        [ ! -d "$1" ] || find "$1" -maxdepth 1 -name 'restic-new.*' -mmin +360 -delete
        uname -m
        [ ! -x "$1/restic" ] || sha256sum <"$1/restic"
        """;

    private const string StartScript = """chmod 700 "$2" && "$2" version && mv -f "$2" "$1/restic" """;

    /// <summary>Sends restic for the node's CPU, unless the node has the same one.</summary>
    /// <exception cref="HostException">The node cannot be reached, or cannot run it.</exception>
    public static async Task RunAsync(VolumeTools tools, IHost host, string folder, CancellationToken cancellationToken)
    {
        var survey = await host.RequireAsync(
            $"look for restic in {folder}",
            HostCommand.Shell(SurveyScript, folder),
            cancellationToken
        );
        var machine = survey.Split('\n')[0];
        var path =
            (
                machine.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_')
                    ? tools.ProgramFor(machine)
                    : null
            )
            ?? throw new HostException(
                $"cannot run restic on {host.Name}: this machine has none for its CPU, {machine}",
                $"put a static restic for that CPU on the PATH of this machine, named restic-{machine}"
            );
        await using var program = File.OpenRead(path);
        var digest = Convert.ToHexStringLower(await SHA256.HashDataAsync(program, CancellationToken.None));
        if (survey.Contains(digest, StringComparison.Ordinal))
        {
            return;
        }

        program.Position = 0;
        // Another instance may be sending it at the same time.
        var sent = $"{folder}/restic-new.{Path.GetRandomFileName()}";
        await host.PutAsync(sent, program, cancellationToken);
        if (
            await host.RunAsync(HostCommand.Shell(StartScript, folder, sent), cancellationToken) is
            { Succeeded: false } result
        )
        {
            await new HostFiles(host).RemoveAsync(sent, cancellationToken);
            throw new HostException(
                $"cannot run {folder}/restic on {host.Name}: {result.LastLine}",
                $"check that {path} is static or the node has its C library, and that {folder} is not mounted noexec"
            );
        }
    }
}
