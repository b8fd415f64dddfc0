using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Manifests;

namespace Dr.Sources.MySql.Format;

/// <summary>The non-secret facts about a captured server: <c>sources.mysql</c> in the manifest.</summary>
public sealed record MySqlFacts
{
    public const string SourceName = "mysql";

    /// <summary><c>mysql</c>, <c>mariadb</c> or <c>percona</c>.</summary>
    public required string Flavour { get; init; }

    /// <summary>As the server gives it, for example <c>10.11.11-MariaDB-0+deb12u1</c>.</summary>
    public required string ServerVersion { get; init; }

    /// <summary><c>host:port</c>, or the path of the socket.</summary>
    public required string Endpoint { get; init; }

    /// <summary><c>standalone</c>, <c>replica</c> or <c>galera</c>.</summary>
    public required string Role { get; init; }

    /// <summary>Rancher's installation ID. Null if no schema is Rancher's, or if an older release wrote the point.</summary>
    public string? InstallUuid { get; init; }

    /// <summary>The <c>host:port</c> that agents connect to. Null if no schema has it, or if an older release wrote the point.</summary>
    public string? RancherEndpoint { get; init; }

    /// <summary>Null if the exact position of the snapshot is unknown.</summary>
    public MySqlPosition? Position { get; init; }

    /// <summary>Null if the server was not behind, or if an older release wrote the point.</summary>
    public MySqlBehind? Behind { get; init; }

    /// <summary>How the connections were synchronized: <c>backup-stage</c>, <c>read-lock</c>, <c>table-locks</c> …</summary>
    public required string LockStrategy { get; init; }

    /// <summary>How long commits were blocked.</summary>
    public required double SecondsLocked { get; init; }

    /// <summary>Connections that read at the same time.</summary>
    public required int Connections { get; init; }

    public required IReadOnlyList<string> Schemas { get; init; }

    public required int Tables { get; init; }

    public required long Rows { get; init; }

    /// <summary>Bytes of the largest statement: what a server's max_allowed_packet has to hold.</summary>
    public required long LargestStatement { get; init; }

    /// <summary>The server's global value.</summary>
    public required string SqlMode { get; init; }

    public required string CharacterSet { get; init; }

    public required string Collation { get; init; }

    /// <summary>Variables that a restore target must match or allow for. Only those that the server has.</summary>
    public required IReadOnlyDictionary<string, string> Settings { get; init; }

    public required DateTimeOffset SnapshotAt { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required DateTimeOffset EndedAt { get; init; }

    /// <summary>Null if the point has no MySQL source.</summary>
    /// <exception cref="IntegrityException">The section cannot be parsed.</exception>
    public static MySqlFacts? Of(Manifest manifest) =>
        SourceFacts.Read<MySqlFacts>(manifest.Sources, SourceName, $"the manifest of {manifest.Id}");

    public JsonObject ToJson() => SourceFacts.ToJson(this);
}
