namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Simulates damage from disks and human error.</summary>
internal static class Bits
{
    /// <summary>Flips one bit in the middle of a file.</summary>
    public static void Flip(string file)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.ReadWrite);
        stream.Position = stream.Length / 2;
        var value = stream.ReadByte();
        stream.Position--;
        stream.WriteByte((byte)(value ^ 0x10));
    }
}
