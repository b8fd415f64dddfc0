using Dr.Node.Converging;
using Dr.Node.Freezing;
using Dr.Node.Linux;
using Dr.Node.Protocol;
using Dr.Node.Sessions;

namespace Dr.Node;

/// <summary>The program that Dr sends to a node, and runs there for one session at a time.</summary>
internal static class Program
{
    private const int BadArguments = 2;

    public static int Main(string[] arguments)
    {
        switch (arguments)
        {
            case [NodeCommands.Version]:
                return 0;
            case [NodeCommands.Serve, var seconds]:
                FreezeRecord.ThawAbandoned();
                return new Supervisor(TimeSpan.FromSeconds(long.Parse(seconds))).Run();
            case [ThawGuard.Command, var milliseconds, var record, .. var groups]:
                return ThawGuard.Run(TimeSpan.FromMilliseconds(long.Parse(milliseconds)), record, groups);
            case [NodeCommands.PrintUntil, var directory, var name, var position]:
                return FilePrinter.PrintUntil(directory, name, long.Parse(position));
            case [FilePrinter.PrintHeldCommand, var path, var length, var digest]:
                return FilePrinter.PrintHeld(path, long.Parse(length), digest);
            default:
                StandardStreams.Error.Write("dr-node is started by dr-service, and has no commands for users\n"u8);
                return BadArguments;
        }
    }
}
