using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Linux;

/// <summary>The standard streams, without a buffer and without the terminal handling of <c>Console</c>.</summary>
internal static class StandardStreams
{
    public static Stream Input { get; } = Open(0, FileAccess.Read);

    public static Stream Output { get; } = Open(1, FileAccess.Write);

    public static Stream Error { get; } = Open(2, FileAccess.Write);

    private static FileStream Open(int descriptor, FileAccess access) =>
        new(new SafeFileHandle(descriptor, ownsHandle: false), access, bufferSize: 0);
}
