using System.Text;

namespace Dr.Infrastructure.CommandLine;

/// <summary>Ignores write errors, such as a closed terminal or a full log disk, so that a failed message never aborts the work.</summary>
internal sealed class BrokenPipeTolerantWriter(TextWriter writer) : TextWriter
{
    public override Encoding Encoding => writer.Encoding;

    public override void Write(char value) => Try(() => writer.Write(value));

    public override void Write(char[] buffer, int index, int count) => Try(() => writer.Write(buffer, index, count));

    public override void Write(string? value) => Try(() => writer.Write(value));

    public override void WriteLine(string? value) => Try(() => writer.WriteLine(value));

    public override void Flush() => Try(writer.Flush);

    private static void Try(Action write)
    {
        try
        {
            write();
        }
        // .NET reports a closed file descriptor as denied access.
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // There is nowhere left to report this.
        }
    }
}
