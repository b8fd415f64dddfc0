using System.Globalization;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>A replica's connection to one primary: a row of the replica status, in the column names of any flavour.</summary>
/// <param name="Heartbeats">How many the replica has received; null if unknown.</param>
internal sealed record ReplicaChannel(SqlRow Row, long? Heartbeats = null)
{
    /// <summary>Empty for the default channel.</summary>
    public string Name => Row["Connection_name"] ?? Row.Text("Channel_Name");

    public string Primary => $"{Text("Master_Host")}:{Text("Master_Port")}";

    public long? PrimaryId => Number("Master_Server_Id");

    /// <summary>The position in the primary's binary log up to which the replica has received events.</summary>
    public (long File, long Offset) Received => Position("Master_Log_File", "Read_Master_Log_Pos");

    /// <summary>The position up to which it has applied them.</summary>
    public (long File, long Offset) Applied => Position("Relay_Master_Log_File", "Exec_Master_Log_Pos");

    /// <summary>The age of the event that is being applied; 0 if there is none, and null if it is unknown.</summary>
    public long? SecondsBehind => Number("Seconds_Behind_Master");

    public long DelaySeconds => Number("SQL_Delay") ?? 0;

    /// <summary>Null if both threads run. It names errors by number only, because their text may quote rows.</summary>
    public string? WhyStopped =>
        (Text("Slave_IO_Running"), Text("Slave_SQL_Running")) switch
        {
            ("Yes", "Yes") => null,
            ("No", "No") =>
                $"the I/O and SQL threads are not running{Error("Last_SQL_Errno") ?? Error("Last_IO_Errno")}",
            (_, not "Yes") => $"the SQL thread is not running{Error("Last_SQL_Errno")}",
            ("No", _) => $"the I/O thread is not running{Error("Last_IO_Errno")}",
            _ => $"the I/O thread is not connected{Error("Last_IO_Errno")}",
        };

    private string? Error(string column) => Number(column) is > 0 and var number ? $" (error {number})" : null;

    private (long, long) Position(string file, string offset) =>
        (
            long.TryParse(Path.GetExtension(Text(file)).TrimStart('.'), CultureInfo.InvariantCulture, out var number)
                ? number
                : 0,
            Number(offset) ?? 0
        );

    private string Text(string column) => Row[column] ?? Row.Text(Renamed(column));

    private long? Number(string column) => Row.Number(column) ?? Row.Number(Renamed(column));

    // Since MySQL 8.0.22.
    private static string Renamed(string column) =>
        column
            .Replace("Master", "Source", StringComparison.Ordinal)
            .Replace("Slave", "Replica", StringComparison.Ordinal);
}
