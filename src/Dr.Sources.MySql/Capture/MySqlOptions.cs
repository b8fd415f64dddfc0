using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Capture;

/// <summary>How a cluster's MySQL or MariaDB server is reached and captured.</summary>
public sealed record MySqlOptions(MySqlConnectionOptions Connection, MySqlCaptureOptions Capture) : IConfiguredSource
{
    private static readonly MySqlConnectionOptions s_connection = new() { User = "" };
    private static readonly MySqlCaptureOptions s_capture = new();

    /// <exception cref="KeyException">Users other than the owner can read the password file or the client key.</exception>
    public void RefuseOpenSecrets(Func<string, string?> variable) =>
        MySqlDialer.RefuseOpenSecrets(Connection, variable);

    internal static SourceIdentity Identity { get; } =
        new(RestoreParts.MySql, "installUuid", "Rancher installation", Codes.Mysql.OtherInstallation);

    public string Name => RestoreParts.MySql;

    public string? LoginFile => Connection.Tls?.CertificateFile;

    public IEnumerable<string> FindUncaptured(Manifest manifest, Inventory? inventory = null) =>
        inventory?.MySql?.IsTargeted != true && MySqlFacts.Of(manifest) is { } facts
            ? Capture.Schemas.Except(facts.Schemas, StringComparer.OrdinalIgnoreCase)
            : [];

    public ISource CreateSource(SourceContext context)
    {
        RefuseOpenSecrets(context.Variable);
        return Identity.Watch(
            new MySqlSource(Connection, Capture, context.Variable, context.Progress, context.Clock),
            context.Cluster,
            context.Recent
        );
    }

    public Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken) =>
        list.CheckAsync(
            Name,
            Connection.Endpoint,
            () => new MySqlCheck(context, list).InspectAsync(this, cancellationToken)
        );

    internal static MySqlOptions Bind(YamlSection section) => new(BindConnection(section), BindCapture(section));

    private static MySqlConnectionOptions BindConnection(YamlSection section)
    {
        var connection = new MySqlConnectionOptions
        {
            Host = section.OptionalText("host"),
            Port = section.Optional("port", YamlValues.Port, s_connection.Port),
            Socket = section.OptionalPath("socket"),
            User = section.RequiredText("user"),
            Password = BindPassword(section),
            Tls = section.Section("tls", BindTls),
            ConnectTimeout = section.Optional("connectTimeout", YamlValues.Duration, s_connection.ConnectTimeout),
            StallTimeout = section.Optional("stallTimeout", YamlValues.Duration, s_connection.StallTimeout),
        };
        if (connection.Host is null == connection.Socket is null)
        {
            section.Problem($"'{section.Name}' must hold exactly one of 'host' and 'socket'");
        }

        if (connection is { Socket: not null, Tls: not null })
        {
            section.Problem("tls", "is for connections to a host; a socket does not leave the machine");
        }

        return connection;
    }

    private static SecretReference? BindPassword(YamlSection section)
    {
        var file = section.OptionalPath("passwordFile");
        var variable = section.OptionalText("passwordVariable");
        if (file is not null && variable is not null)
        {
            section.Problem("'passwordFile' and 'passwordVariable' exclude each other");
        }

        return file is not null ? SecretReference.Parse(file, file)
            : variable is not null ? SecretReference.OfVariable(variable)
            : null;
    }

    private static MySqlTlsOptions BindTls(YamlSection section)
    {
        section.RefuseHalf("certificate", "key");
        return new MySqlTlsOptions(
            section.RequiredPath("ca"),
            section.OptionalPath("certificate"),
            section.OptionalPath("key"),
            section.Optional("verifyName", YamlValues.Boolean, true)
        );
    }

    private static MySqlCaptureOptions BindCapture(YamlSection section)
    {
        var schemas = section.Values("schemas", YamlValues.Text);
        return new MySqlCaptureOptions
        {
            Schemas = schemas.Count > 0 ? [.. schemas.Distinct(StringComparer.Ordinal)] : s_capture.Schemas,
            Connections = section.Optional("connections", YamlValues.Between(1, 32), s_capture.Connections),
            LongestQuery = section.Optional("longestQuery", YamlValues.Duration, s_capture.LongestQuery),
            LockTimeout = section.Optional("lockTimeout", YamlValues.Duration, s_capture.LockTimeout),
            MaximumLag = section.Optional("maximumLag", YamlValues.Duration, s_capture.MaximumLag),
            ChunkSize = section.Optional("chunkSize", ChunkSize, s_capture.ChunkSize),
            RancherNodes = section.Optional("rancherNodes", YamlValues.Between(1, 100), s_capture.RancherNodes),
        };
    }

    private static long ChunkSize(string text) =>
        YamlValues.Bytes(text) is >= 1 << 20 and var size
            ? size
            : throw new FormatException($"'{text}' must be 1MiB or more");
}
