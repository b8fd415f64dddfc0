using Dr.Capture;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Client;

namespace Dr.Sources.Etcd.Capture;

/// <summary>How a cluster's etcd is reached and captured.</summary>
public sealed record EtcdOptions(EtcdConnectionOptions Connection, EtcdCaptureOptions Capture) : IConfiguredSource
{
    /// <exception cref="KeyException">The password file or the client key is readable by users other than its owner.</exception>
    public void RefuseOpenSecrets()
    {
        if (Connection.Tls?.KeyFile is { } key)
        {
            SecretReference.RefuseOpen("the client key", key);
        }

        if (Connection.User is { } user)
        {
            SecretReference.RefuseOpen("the password file", user.PasswordFile);
        }
    }

    internal static SourceIdentity Identity { get; } =
        new(RestoreParts.Etcd, "clusterId", "etcd cluster", Codes.Etcd.OtherCluster);

    public string Name => RestoreParts.Etcd;

    /// <summary>The login for the members' machines, without an address; null if there is none.</summary>
    public SshAccess? Ssh { get; init; }

    // These sources capture how their members run.
    internal MemberLogins Logins(SourceContext context) =>
        new(
            Ssh,
            context.Sources.Any(source => source is RestoreParts.Kubeadm or RestoreParts.Distribution)
                ? []
                : [.. context.Configured.SelectMany(source => source.HostLogins)]
        );

    public string? LoginFile => Connection.Tls?.CertificateFile;

    public ISource CreateSource(SourceContext context)
    {
        RefuseOpenSecrets();
        var previous = PreviousPosition.Of(context.NewestWith(Name)?.Manifest);
        // A tenth, because several clusters may be captured at once.
        var options = Capture with
        {
            TakenBytesPerSecond = context.Bandwidth / 10,
        };
        return Identity.Watch(
            new EtcdSource(Connection, options, previous, context.Progress, context.Clock) { Logins = Logins(context) },
            context.Cluster,
            context.Recent
        );
    }

    public Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken) =>
        list.CheckAsync(
            Name,
            $"{context.Cluster}",
            () => new EtcdCheck(context, list).SurveyAsync(this, cancellationToken)
        );

    internal static EtcdOptions Bind(YamlSection section)
    {
        var endpoints = section.Endpoints("endpoints");
        var options = new EtcdOptions(
            new EtcdConnectionOptions
            {
                Endpoints = endpoints,
                Tls = section.Section("tls", BindTls),
                User = BindUser(section),
                ConnectTimeout = section.Optional(
                    "connectTimeout",
                    YamlValues.Duration,
                    DefaultConnection.ConnectTimeout
                ),
                CallTimeout = section.Optional("callTimeout", YamlValues.Duration, DefaultConnection.CallTimeout),
            },
            BindCapture(section)
        )
        {
            Ssh = section.Section("ssh", ssh => SshSection.Read("", ssh, new SshAccess(""))),
        };
        Check(section, endpoints);
        return options;
    }

    private static EtcdConnectionOptions DefaultConnection { get; } = new() { Endpoints = [] };

    private static EtcdTlsOptions BindTls(YamlSection section)
    {
        section.RefuseHalf("certificate", "key");
        return new EtcdTlsOptions(
            section.RequiredPath("ca"),
            section.OptionalPath("certificate"),
            section.OptionalPath("key"),
            section.OptionalText("serverName")
        );
    }

    private static EtcdUser? BindUser(YamlSection section)
    {
        section.RefuseHalf("user", "passwordFile");
        var passwordFile = section.OptionalPath("passwordFile") ?? "";
        return section.OptionalText("user") is { } user ? new EtcdUser(user, passwordFile) : null;
    }

    private static EtcdCaptureOptions BindCapture(YamlSection section)
    {
        var standard = new EtcdCaptureOptions();
        return new EtcdCaptureOptions
        {
            MaximumLag = (ulong)section.Optional("maximumLag", Positive, (int)standard.MaximumLag),
            Stall = section.Optional("stallTimeout", YamlValues.Duration, standard.Stall),
            MinimumDeadline = section.Optional("minimumDeadline", YamlValues.Duration, standard.MinimumDeadline),
            SlowestBytesPerSecond = section.Optional(
                "slowestBytesPerSecond",
                YamlValues.Bytes,
                standard.SlowestBytesPerSecond
            ),
            HashAttempts = section.Optional("hashAttempts", Positive, standard.HashAttempts),
        };
    }

    private static void Check(YamlSection section, IReadOnlyList<Uri> endpoints)
    {
        if (!section.Has("endpoints"))
        {
            section.Problem($"'{section.Name}.endpoints' is missing");
        }

        var secure = endpoints.Count(endpoint => endpoint.Scheme == Uri.UriSchemeHttps);
        if (secure > 0 && !section.Has("tls"))
        {
            section.Problem("endpoints", "are https, so 'tls' with at least 'ca' must be given");
        }

        if (secure == 0 && endpoints.Count > 0 && section.Has("tls"))
        {
            section.Problem("tls", "is set, but no endpoint is https: remove it, or use https:// endpoints");
        }
    }

    private static int Positive(string text) =>
        YamlValues.WholeNumber(text) is > 0 and var number
            ? number
            : throw new FormatException($"'{text}' must be 1 or more");
}
