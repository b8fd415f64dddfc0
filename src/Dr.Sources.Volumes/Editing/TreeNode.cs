using System.Text;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Node.Protocol;

namespace Dr.Sources.Volumes.Editing;

/// <summary>An entry of one of restic's trees. Its mode is Go's <c>fs.FileMode</c>. Pure.</summary>
internal static class TreeNode
{
    private const int TypeMask = 0xF000;
    private const int Permissions = 0x1FF;

    private static readonly Dictionary<int, (string Name, uint Bits)> s_types = new()
    {
        [0x1000] = ("fifo", 1U << 25),
        [0x2000] = ("chardev", (1U << 26) | (1U << 21)),
        [0x4000] = ("dir", 1U << 31),
        [0x6000] = ("dev", 1U << 26),
        [0x8000] = ("file", 0),
        [0xA000] = ("symlink", 1U << 27),
    };

    /// <remarks>It has no ctime, see <see cref="SnapshotDirectory.ForgetChangeTime"/>.</remarks>
    public static JsonObject Of(EntryMetadata entry)
    {
        var (type, bits) = s_types[entry.Mode & TypeMask];
        var node = new JsonObject
        {
            ["type"] = type,
            ["mode"] = bits | AccessBitsOf(entry.Mode),
            ["mtime"] = TimeOf(entry),
            ["atime"] = TimeOf(entry),
            ["uid"] = entry.User,
            ["gid"] = entry.Group,
            ["inode"] = (ulong)entry.Inode,
            ["device_id"] = entry.Device,
            ["device"] = entry.SpecialDevice,
            ["links"] = entry.Links,
            ["extended_attributes"] = new JsonArray([.. entry.Attributes.Select(AttributeOf)]),
        };
        if (type == "file")
        {
            node["size"] = entry.Size;
            node["content"] = new JsonArray();
        }

        if (entry.Target is { } target)
        {
            node["linktarget"] = Encoding.UTF8.GetString(target);
            node["linktarget_raw"] = Convert.ToBase64String(target);
        }

        return node;
    }

    /// <param name="copy">The entry whose content it gets.</param>
    /// <exception cref="SourceUnavailableException">That is missing, or has another size.</exception>
    public static JsonObject WithContent(JsonObject node, JsonObject? copy)
    {
        if (copy is null || (long?)copy["size"] != (long?)node["size"])
        {
            throw new SourceUnavailableException(
                "a temporary copy on its node was removed or cut short",
                "run the backup again"
            );
        }

        node["content"] = copy["content"]!.DeepClone();
        return node;
    }

    private static uint AccessBitsOf(int mode)
    {
        return (uint)(mode & Permissions)
            | Bit(UnixFileMode.SetUser, 23)
            | Bit(UnixFileMode.SetGroup, 22)
            | Bit(UnixFileMode.StickyBit, 20);

        uint Bit(UnixFileMode flag, int position) => ((UnixFileMode)mode).HasFlag(flag) ? 1U << position : 0;
    }

    private static JsonObject AttributeOf(KeyValuePair<string, byte[]> attribute) =>
        new() { ["name"] = attribute.Key, ["value"] = Convert.ToBase64String(attribute.Value) };

    private static string TimeOf(EntryMetadata entry)
    {
        var seconds = Math.Clamp(
            entry.ModifiedSeconds,
            DateTimeOffset.MinValue.ToUnixTimeSeconds(),
            DateTimeOffset.MaxValue.ToUnixTimeSeconds()
        );
        return $"{DateTimeOffset.FromUnixTimeSeconds(seconds):s}.{entry.ModifiedNanoseconds:D9}Z";
    }
}
