using Dr.Infrastructure.Files;
using Dr.Infrastructure.Yaml;

namespace Dr.Application.Configuration;

/// <summary>How <c>dr-service run</c> is reached, and how much it does at once.</summary>
public sealed record ServiceOptions
{
    /// <summary>Where its page, its API and its metrics are served.</summary>
    /// <value><c>http://127.0.0.1:8420</c>: this machine alone.</value>
    public Uri Listen { get; init; } = new("http://127.0.0.1:8420");

    /// <summary>The connection string of a PostgreSQL database that several instances share; null for a single instance.</summary>
    public SecretReference? Database { get; init; }

    /// <summary>The number of concurrent backups and checks per instance. The same limit applies separately to verifications and prunes.</summary>
    public int AtOnce { get; init; } = 2;

    /// <summary>The number of concurrent proofs per instance, in addition to the other jobs.</summary>
    /// <value>1: a proof starts every server of a cluster on this machine.</value>
    public int ProofsAtOnce { get; init; } = 1;

    /// <summary>How long after an instance's last heartbeat another instance takes over its jobs.</summary>
    public TimeSpan TakeOver { get; init; } = TimeSpan.FromMinutes(1);

    public LogFormat Log { get; init; } = LogFormat.Auto;

    /// <summary>Null if <see cref="Listen"/> is <c>http</c>.</summary>
    public ServerTlsOptions? Tls { get; init; }

    public LoginOptions Login { get; init; } = new();

    internal static ServiceOptions Bind(YamlSection section)
    {
        var defaults = new ServiceOptions();
        var listen = section.Optional("listen", YamlValues.HttpUrl, defaults.Listen) ?? defaults.Listen;
        var options = new ServiceOptions
        {
            Listen = listen,
            Tls = section.Section("tls", ServerTlsOptions.Bind),
            Login = LoginOptions.Bind(section.SectionOrEmpty("login"), listen),
            Database = section.Optional<SecretReference?>("database", section.Secret, null),
            AtOnce = section.Optional("atOnce", YamlValues.Between(1, 100), defaults.AtOnce),
            ProofsAtOnce = section.Optional("proofsAtOnce", YamlValues.Between(1, 100), defaults.ProofsAtOnce),
            TakeOver = section.Optional("takeOver", WaitTimeout, defaults.TakeOver),
            Log = section.Optional("log", YamlValues.Word<LogFormat>, defaults.Log),
        };
        RefuseContradictions(section, options);
        return options;
    }

    private static void RefuseContradictions(YamlSection section, ServiceOptions options)
    {
        if ((options.Listen.Scheme == Uri.UriSchemeHttps) != (options.Tls is not null))
        {
            section.Problem("listen", "must be https:// if 'service.tls' names a certificate, and http:// otherwise");
        }

        if (options.Login is { Required: false } && !options.Listen.IsLoopback)
        {
            section.Problem("listen", "is reachable from other machines, so 'service.login.required' cannot be false");
        }

        if (options.Login is { Required: true, IsPossible: false })
        {
            section.Problem(
                options.Listen.IsLoopback
                    ? "'service.login' is required, but no login method is configured: set 'tokenFile' or 'oidc'"
                    : $"'service.listen' is reachable from other machines ({options.Listen}), but no login method is configured: set 'service.login.tokenFile' or 'service.login.oidc'"
            );
        }
    }

    // Instances send five heartbeats in that time, and the database counts whole seconds.
    private static TimeSpan WaitTimeout(string text) =>
        YamlValues.Duration(text) is var time && time >= TimeSpan.FromSeconds(5)
            ? time
            : throw new FormatException($"'{text}' is too short; at least 5s are needed");
}
