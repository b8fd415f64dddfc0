using System.Text;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Converging;

/// <summary>Reads the metadata of an entry without following it. For one thread.</summary>
internal static class MetadataReader
{
    // The kernel's limit for a list of attributes, and for a value.
    private static readonly byte[] s_buffer = new byte[64 << 10];

    /// <remarks>If the entry changes meanwhile, parts are missing, and the next round reads it again.</remarks>
    public static EntryMetadata Read(OpenDirectory parent, string name, in FileStatus status)
    {
        var path = FileName.FromRaw($"{parent.Path}/{name}").Terminated;
        var names = Result(Libc.ListAttributes(path, s_buffer, s_buffer.Length)) ?? [];
        var attributes = new Dictionary<string, byte[]>();
        foreach (var attribute in Encoding.UTF8.GetString(names).Split('\0', StringSplitOptions.RemoveEmptyEntries))
        {
            if (
                Result(Libc.ReadAttribute(path, new FileName(attribute).Terminated, s_buffer, s_buffer.Length)) is
                { } value
            )
            {
                attributes[attribute] = value;
            }
        }

        return new EntryMetadata(
            status.Mode,
            status.User,
            status.Group,
            status.Size,
            status.Modified.Seconds,
            status.Modified.Nanoseconds,
            status.Inode,
            status.Links,
            NumberOf(status.Device),
            NumberOf(status.SpecialDevice),
            status.IsLink ? Result(Libc.ReadLink(path, s_buffer, s_buffer.Length)) : null,
            attributes
        );
    }

    private static byte[]? Result(nint length) => length < 0 ? null : s_buffer[..(int)length];

    // statx has the major and the minor number one after the other. This is makedev(3).
    private static ulong NumberOf(long device)
    {
        var major = (ulong)(uint)device;
        var minor = (ulong)device >> 32;
        return ((major & ~0xFFFUL) << 32) | ((major & 0xFFF) << 8) | ((minor & ~0xFFUL) << 12) | (minor & 0xFF);
    }
}
