using System.Runtime.InteropServices;

namespace Dr.Modules.Sandboxes;

/// <summary>Finds programs of this machine.</summary>
/// <param name="path">The PATH; null: none.</param>
public sealed class ServerPrograms(string? path)
{
    // why: where packages put servers; the PATH of a service or of a plain user often lacks them
    private static readonly string[] s_more = ["/usr/local/bin", "/usr/local/sbin", "/usr/bin", "/usr/sbin"];

    /// <summary>The CPU of this machine, as <c>uname -m</c> names it.</summary>
    public static string Machine =>
        RuntimeInformation.OSArchitecture switch
        {
            Architecture.X64 => "x86_64",
            Architecture.Arm64 => "aarch64",
            var other => $"{other}".ToLowerInvariant(),
        };

    public IEnumerable<string> Folders => (path ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries).Concat(s_more);

    /// <param name="folder">The only folder to search; null to search all.</param>
    public string? Find(string? folder, string name) =>
        (folder is null ? Folders : [folder])
            .Select(directory => Path.Combine(directory, name))
            .FirstOrDefault(File.Exists);
}
