using System.Text;

namespace Dr.Node.Linux;

internal static class KernelFile
{
    /// <summary>Writes a setting in <c>/proc</c> or <c>/sys</c> with one call, and without truncating the file.</summary>
    public static void Write(string path, string value)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, Encoding.ASCII.GetBytes(value), 0);
    }
}
