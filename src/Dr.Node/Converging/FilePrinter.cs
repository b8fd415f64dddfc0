using System.IO.Hashing;
using System.Text;
using Dr.Node.Linux;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Converging;

/// <summary>Prints a file that has grown as it was earlier. restic stores the output if the exit code is 0.</summary>
internal static class FilePrinter
{
    public const string PrintHeldCommand = "print-held";

    /// <inheritdoc cref="Protocol.NodeCommands.PrintUntil"/>
    public static int PrintUntil(string directory, string name, long position) =>
        Run(() =>
        {
            using var parent = OpenDirectory.Open(directory);
            using var file = parent.OpenFile(OpenDirectory.NameOf(name));
            Print(file, position);
            var zeros = new byte[FileBlocks.Size];
            for (var rest = FileStatus.Of(file).Size - position; rest > 0; rest -= zeros.Length)
            {
                StandardStreams.Output.Write(zeros, 0, (int)Math.Min(rest, zeros.Length));
            }
        });

    /// <param name="path">Of a descriptor of the session.</param>
    /// <param name="digest">From <see cref="FileBlocks.DigestOf"/>.</param>
    public static int PrintHeld(string path, long length, string digest) =>
        Run(() =>
        {
            // .NET would lock the file, which belongs to an application.
            var descriptor = Libc.Open(path, Libc.NonBlocking | Libc.CloseOnExec);
            using var file =
                descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw Libc.Failure($"open {path}");
            if (Print(file, length) != digest)
            {
                throw new IOException("a file that did not fit into volumes.directory changed before it was stored");
            }
        });

    private static string Print(SafeFileHandle file, long length)
    {
        var hashes = new List<UInt128>();
        for (var position = 0L; position < length; position += FileBlocks.Size)
        {
            var block = FileBlocks.Read(file, position, length);
            if (block.Length < Math.Min(FileBlocks.Size, length - position))
            {
                throw new IOException("a file was truncated before it was stored");
            }

            hashes.Add(XxHash128.HashToUInt128(block));
            StandardStreams.Output.Write(block);
        }

        return FileBlocks.DigestOf(hashes);
    }

    private static int Run(Action print)
    {
        try
        {
            print();
            return 0;
        }
        catch (IOException exception)
        {
            StandardStreams.Error.Write(Encoding.UTF8.GetBytes($"{exception.Message}\n"));
            return 1;
        }
    }
}
