using System.Diagnostics;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// A small disk mounted at a folder, visible to programs started through <see cref="Prefix"/>. It is in its own mount namespace, which ends
/// with the test, even if the test fails.
/// </summary>
internal sealed class SmallDisk : IDisposable
{
    private static readonly string[] s_enter = Environment.IsPrivilegedProcess
        ? ["nsenter"]
        : ["nsenter", "--user", "--preserve-credentials"];

    private readonly Process _holder;
    private readonly string _folder;

    private SmallDisk(Process holder, string folder) => (_holder, _folder) = (holder, folder);

    /// <summary>A wrapper command that enters the namespace and execs a program.</summary>
    public IReadOnlyList<string> Prefix =>
        [.. s_enter, $"--target={_holder.Id}", "--mount", $"--wd={System.IO.Path.GetDirectoryName(_folder)}"];

    /// <summary>The path at which this process can reach the disk.</summary>
    public string Path => $"/proc/{_holder.Id}/root{_folder}";

    public static async Task<SmallDisk> MountAsync(string folder, int kib, CancellationToken cancellationToken)
    {
        // why: a new namespace inherits all mounts, and would keep the disks of lab machines busy when they reboot
        var script =
            $"umount --lazy {Lab.Labs}/dr-lab*/*/root 2>/dev/null; mount -t tmpfs -o size={kib}k,mode=755 tmpfs '{folder}' && echo mounted && exec cat";
        string[] unshare = Environment.IsPrivilegedProcess ? ["--mount"] : ["--mount", "--map-root-user"];
        var start = new ProcessStartInfo("unshare", [.. unshare, "sh", "-c", script])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        var holder = Process.Start(start) ?? throw new InvalidOperationException("unshare did not start");
        var message = await holder.StandardOutput.ReadLineAsync(cancellationToken);
        return message == "mounted"
            ? new SmallDisk(holder, folder)
            : throw new InvalidOperationException($"cannot mount a small disk at {folder}");
    }

    public async Task GrowAsync(string size, CancellationToken cancellationToken)
    {
        string[] grow = [.. Prefix.Skip(1), "mount", "-o", $"remount,size={size}", _folder];
        (await StockTools.RunAsync(Prefix[0], grow, cancellationToken: cancellationToken)).Succeeded();
    }

    public void Dispose()
    {
        _holder.StandardInput.Close();
        _holder.WaitForExit();
        _holder.Dispose();
    }
}
