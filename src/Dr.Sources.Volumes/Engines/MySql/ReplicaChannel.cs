namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>A row of <c>SHOW REPLICA STATUS</c>. The texts of its errors may hold data, and are not read. Pure.</summary>
internal sealed class ReplicaChannel(IReadOnlyDictionary<string, string> columns)
{
    public string Host => Text("Source_Host");

    public long Port => Number("Source_Port");

    public long SourceId => Number("Source_Server_Id");

    public bool IsConnected => Text("Replica_IO_Running") == "Yes";

    public bool IsApplying => Text("Replica_SQL_Running") == "Yes";

    public long ConnectionError => Number("Last_IO_Errno");

    public long ApplierError => Number("Last_SQL_Errno");

    /// <summary>The binary log of its primary that it applies; empty if that is unknown.</summary>
    public string Log => Text("Relay_Source_Log_File");

    public bool UsesGtids => Text("Auto_Position") == "1" || Text("Using_Gtid") is not ("" or "No");

    /// <summary>In seconds, as it is configured.</summary>
    public long Delay => Number("SQL_Delay");

    /// <summary>In seconds, beyond <see cref="Delay"/>.</summary>
    public long Lag => Number("Seconds_Behind_Source") - Delay;

    /// <param name="lines">The header and the rows, with tabs between the columns.</param>
    public static List<ReplicaChannel> Parse(IEnumerable<string> lines)
    {
        var names = lines
            .FirstOrDefault("")
            .Replace("Master", "Source", StringComparison.Ordinal)
            .Replace("Slave", "Replica", StringComparison.Ordinal)
            .Split('\t');
        var rows = lines.Skip(1).Select(line => names.Zip(line.Split('\t')).DistinctBy(cell => cell.First));
        return [.. rows.Select(row => new ReplicaChannel(row.ToDictionary()))];
    }

    private string Text(string name) => columns.GetValueOrDefault(name, "");

    private long Number(string name) => long.TryParse(Text(name), null, out var number) ? number : 0;
}
