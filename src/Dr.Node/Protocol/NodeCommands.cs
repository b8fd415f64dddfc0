namespace Dr.Node.Protocol;

/// <summary>The first argument of dr-node.</summary>
public static class NodeCommands
{
    /// <summary>Exits with 0, which shows that the node can run the program.</summary>
    public const string Version = "version";

    /// <summary>Runs a session. The second argument is the number of seconds without a heartbeat after which it ends.</summary>
    /// <remarks>It exits with 0 unless a <see cref="DeferHook"/> has not succeeded.</remarks>
    public const string Serve = "serve";

    /// <summary>Prints a file with zeros from a position on. The arguments are its directory, its name and that position.</summary>
    public const string PrintUntil = "print-until";
}
