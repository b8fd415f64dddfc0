namespace Dr.Testing.Servers;

/// <summary>A file that takes up all free space on its disk.</summary>
public static class Ballast
{
    public static void Fill(string path)
    {
        using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        var block = new byte[1 << 20];
        try
        {
            while (true)
            {
                file.Write(block);
            }
        }
        catch (IOException)
        {
            // the disk is now completely full
        }
    }
}
