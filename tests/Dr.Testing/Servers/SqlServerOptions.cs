namespace Dr.Testing.Servers;

/// <summary>Options for a test MariaDB or MySQL server. The default is plain TCP, a binary log and GTIDs.</summary>
public sealed record SqlServerOptions
{
    /// <value>Server variables, as on its command line: <c>["max_allowed_packet"] = "1M"</c>, <c>["sql_mode"] = "ANSI_QUOTES"</c>.</value>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <value>
    /// The server presents a certificate from <see cref="SqlServer.Certificates"/> and verifies client certificates. Off by default:
    /// MariaDB 10.11 then has no TLS, and the other servers present a certificate that they generate.
    /// </value>
    public bool Tls { get; init; }

    /// <value>Whether it writes a binary log with GTIDs; on by default.</value>
    public bool BinaryLog { get; init; } = true;

    /// <value>
    /// If set, the data is on an in-memory disk of this size, which can fill up and is lost when the server stops. An empty server uses
    /// about 50 MiB (MariaDB) or 100 MiB (MySQL).
    /// </value>
    public int? DiskMiB { get; init; }

    public override string ToString() =>
        $"{(Tls ? "TLS, " : "")}{(BinaryLog ? "binary log" : "no binary log")}{string.Concat(Variables.Select(variable => $", {variable.Key}={variable.Value}"))}";
}
