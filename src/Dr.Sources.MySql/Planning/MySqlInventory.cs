using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Planning;

/// <summary>The target database server. Holds references to secrets, never the secrets.</summary>
public sealed record MySqlInventory
{
    /// <summary>A name or address; null if a socket is used.</summary>
    public string? Host { get; init; }

    public int Port { get; init; } = 3306;

    /// <summary>A Unix socket on this machine; null: TCP.</summary>
    public string? Socket { get; init; }

    public required string User { get; init; }

    /// <summary>On this machine, readable by its owner only.</summary>
    public string? PasswordFile { get; init; }

    /// <summary>The environment variable with the password, instead of a file. If neither is set, no password is sent.</summary>
    public string? PasswordVariable { get; init; }

    /// <summary>If set, the server's certificate is verified. If null, TLS is not required.</summary>
    public MySqlTlsFiles? Tls { get; init; }

    public OverwriteMode Overwrite { get; init; }

    /// <summary>Maps captured names to target names. Unlisted schemas keep their names.</summary>
    public IReadOnlyDictionary<string, string> Schemas { get; init; } = new Dictionary<string, string>();

    /// <summary>The tables to restore, as <c>schema.table</c>; null for whole schemas. Set from the command line.</summary>
    public IReadOnlyList<string>? Tables { get; init; }

    /// <summary>The schemas to restore, which must be missing or empty; null for all. Set by <c>restore</c>.</summary>
    public IReadOnlyList<string>? OnlySchemas { get; init; }

    /// <summary>Whether single tables or schemas are restored into a server that is in use.</summary>
    internal bool IsTargeted => (Tables ?? OnlySchemas) is not null;

    /// <summary>The number of Rancher servers that will use it; each needs 50 connections.</summary>
    public int RancherNodes { get; init; } = 3;

    /// <summary>The new URL that hosts and agents connect to; null keeps the captured one.</summary>
    public Uri? HostRegistrationUrl { get; init; }

    /// <summary>How many connections load at once.</summary>
    public int Connections { get; init; } = 4;

    /// <summary>For messages.</summary>
    public string Address => Socket ?? $"{Host}:{Port}";

    /// <summary>The server of dr.yaml, with its account.</summary>
    public static MySqlInventory Of(MySqlConnectionOptions connection) =>
        new()
        {
            Host = connection.Host,
            Port = connection.Port,
            Socket = connection.Socket,
            User = connection.User,
            PasswordFile = connection.Password?.ToString(),
            Tls = connection.Tls is { } tls
                ? new MySqlTlsFiles(tls.CaFile, tls.CertificateFile, tls.KeyFile, tls.VerifyName)
                : null,
        };

    /// <summary>The name under which a captured schema is restored.</summary>
    public string NameOf(string captured) => Schemas.GetValueOrDefault(captured, captured);
}

/// <summary>PEM files on this machine. Set the certificate and key together.</summary>
/// <param name="Ca">The CAs trusted for the server's certificate.</param>
/// <param name="Certificate">The client certificate; null if the server requires none.</param>
/// <param name="VerifyName">Whether the server's certificate must match the host name. Auto-generated certificates do not.</param>
public sealed record MySqlTlsFiles(string Ca, string? Certificate = null, string? Key = null, bool VerifyName = true);

/// <summary>What a restore does with an existing schema.</summary>
public enum OverwriteMode
{
    /// <summary>A schema that holds anything is refused.</summary>
    Refuse,

    /// <summary>A schema that exists is dropped, with all that it holds.</summary>
    Replace,

    /// <summary>Of single tables, only the missing ones are restored. Set from the command line.</summary>
    Keep,
}
