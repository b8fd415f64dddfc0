using System.Globalization;
using System.Net;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>A server's state and settings before a capture or a restore.</summary>
public sealed record ServerSurvey
{
    public required ServerFlavour Flavour { get; init; }

    /// <summary>Global variables. Names are case-insensitive.</summary>
    public required IReadOnlyDictionary<string, string> Variables { get; init; }

    public required Grants Grants { get; init; }

    /// <summary>Null if the server is not a Galera node.</summary>
    public GaleraState? Galera { get; init; }

    /// <summary>One row for each source that the server replicates from.</summary>
    public required IReadOnlyList<SqlRow> Replication { get; init; }

    /// <summary>Whether the account cannot read the replica status, so the server may be an undetected replica.</summary>
    public bool IsReplicationHidden { get; init; }

    /// <summary>Whether the replica status is hidden, and other signs show that the server is or was a replica.</summary>
    public bool IsHiddenReplica { get; init; }

    /// <summary>Whether tables with the same definition could swap names undetected during a dump.</summary>
    public bool IsRenamingHidden { get; init; }

    /// <summary>Null if no schema is Rancher's. Not read from a restore target.</summary>
    public Schemas.RancherInstallation? Rancher { get; init; }

    /// <summary>Whether a transaction holds the tables it has read despite a rollback to a savepoint. MariaDB does so for logged sessions.</summary>
    public bool KeepsReadTables => Flavour.IsMariaDb && (this["log_bin"] == "ON" || Galera is not null);

    /// <summary>Whether the account may turn off logging for its sessions. SUPER is not enough since MariaDB 11.0.</summary>
    public bool MayLeaveLog =>
        Grants.HasGlobal("BINLOG ADMIN") || (Flavour.Version.Major < 11 && Grants.HasGlobal("SUPER"));

    public string Role =>
        Galera is not null ? "galera"
        : Replication.Count > 0 ? "replica"
        : "standalone";

    public string? this[string variable] => Variables.GetValueOrDefault(variable);

    /// <summary>Null if the variable does not exist or is not a number.</summary>
    public long? Number(string variable) =>
        long.TryParse(this[variable], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>Free space in the server's data directory; null if it is not visible from this machine.</summary>
    /// <remarks>
    /// The host name is compared because a remote or container path may also exist here, on a different disk.
    /// <see cref="Environment.MachineName"/> is unsuitable: it ends at the first dot, while the server reports the full name.
    /// </remarks>
    public long? FreeBytes() =>
        this["hostname"] == Dns.GetHostName() && this["datadir"] is { } folder && Directory.Exists(folder)
            ? new DriveInfo(folder).AvailableFreeSpace
            : null;

    public static async Task<ServerSurvey> ReadAsync(MySqlSession session, CancellationToken cancellationToken)
    {
        var replication = await ReplicaStatus.ReadAsync(session, cancellationToken);
        var galera = await GaleraState.WatchAsync(session, cancellationToken);
        return new ServerSurvey
        {
            Flavour = session.Flavour,
            Variables = await session.VariablesAsync([], cancellationToken),
            Grants = await Grants.ReadAsync(session, cancellationToken),
            Galera = galera,
            Replication = replication ?? [],
            IsReplicationHidden = replication is null,
            IsHiddenReplica =
                replication is null
                && await ReplicaStatus.HasTracesAsync(session, galera is not null, cancellationToken),
        };
    }
}
