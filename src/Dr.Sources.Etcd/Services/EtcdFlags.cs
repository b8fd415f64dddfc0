namespace Dr.Sources.Etcd.Services;

/// <summary>The flags of etcd 3.4 to 3.6, and how etcd reads them from its command line and its environment. Pure.</summary>
public static class EtcdFlags
{
    public const string ConfigFile = "config-file";
    public const string MetricsUrls = "listen-metrics-urls";

    // These describe one member, its files or its first start. A restore decides them.
    private static readonly HashSet<string> s_perMember = Names(
        "name data-dir wal-dir quota-backend-bytes force-new-cluster initial-cluster initial-cluster-state initial-cluster-token",
        "listen-client-urls listen-client-http-urls advertise-client-urls listen-peer-urls initial-advertise-peer-urls",
        "cert-file key-file trusted-ca-file client-cert-auth auto-tls",
        "peer-cert-file peer-key-file peer-trusted-ca-file peer-client-cert-auth peer-auto-tls",
        "logger log-outputs enable-log-rotation log-rotation-config-json"
    );

    private static readonly HashSet<string> s_forClients = Names(
        "max-request-bytes max-txn-ops max-concurrent-streams auto-compaction-mode auto-compaction-retention enable-grpc-gateway",
        "grpc-keepalive-min-time grpc-keepalive-interval grpc-keepalive-timeout listen-metrics-urls enable-v2 unsafe-no-fsync",
        "watch-progress-notify-interval experimental-watch-progress-notify-interval",
        "auth-token auth-token-ttl bcrypt-cost cors host-whitelist cipher-suites tls-min-version tls-max-version",
        "client-crl-file client-cert-allowed-hostname peer-crl-file peer-cert-allowed-cn peer-cert-allowed-hostname",
        "peer-skip-client-san-verification experimental-peer-skip-client-san-verification"
    );

    private static readonly HashSet<string> s_tuning = Names(
        "heartbeat-interval election-timeout initial-election-tick-advance pre-vote strict-reconfig-check max-learners feature-gates",
        "snapshot-count snapshot-catchup-entries max-snapshots max-wals raft-read-timeout raft-write-timeout v2-deprecation",
        "backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bootstrap-defrag-threshold-megabytes memory-mlock",
        "compaction-batch-limit compaction-sleep-interval corrupt-check-time compact-hash-check-time downgrade-check-time",
        "client-cert-file client-key-file peer-client-cert-file peer-client-key-file self-signed-cert-validity",
        "socket-reuse-port socket-reuse-address metrics enable-pprof log-level log-format",
        "warning-apply-duration warning-unary-request-duration enable-distributed-tracing distributed-tracing-address",
        "distributed-tracing-service-name distributed-tracing-instance-id distributed-tracing-sampling-rate"
    );

    /// <summary>Whether it may be stored. The discovery flags hold secrets, and so may other variables that start with <c>ETCD_</c>.</summary>
    public static bool IsRecorded(string flag) => s_perMember.Contains(flag) || IsPortable(flag);

    /// <summary>Whether its value is valid for another member on another machine.</summary>
    public static bool IsPortable(string flag) =>
        s_forClients.Contains(flag)
        || s_tuning.Contains(flag)
        || flag.StartsWith("experimental-", StringComparison.Ordinal);

    public static bool AffectsClients(string flag) => s_forClients.Contains(flag);

    /// <summary>Whether it is the server, and not a client or a shell. Sites add the version to the name.</summary>
    public static bool IsServer(string program) =>
        Path.GetFileName(program) is var name
        && name.StartsWith("etcd", StringComparison.Ordinal)
        && name[4..].All(letter => char.IsAsciiDigit(letter) || letter is '-' or '.' or '_' or 'v');

    public static string Variable(string flag) => $"ETCD_{flag.ToUpperInvariant().Replace('-', '_')}";

    public static string Argument(KeyValuePair<string, string> flag) => $"--{flag.Key}={flag.Value}";

    /// <param name="arguments">Without the program. etcd takes no operands, so a word without a dash belongs to the flag before it.</param>
    public static Dictionary<string, string> OfArguments(IEnumerable<string> arguments)
    {
        var flags = new Dictionary<string, string?>(StringComparer.Ordinal);
        string? last = null;
        foreach (var word in arguments)
        {
            if (word.StartsWith('-') && word.TrimStart('-') is [>= 'a' and <= 'z', ..] flag)
            {
                var parts = flag.Split('=', 2);
                flags[last = parts[0]] = parts.ElementAtOrDefault(1);
            }
            else if (last is not null)
            {
                flags[last] = flags[last] is { } value ? $"{value} {word}" : word;
            }
        }

        return flags.ToDictionary(flag => flag.Key, flag => Normalize(flag.Key, flag.Value ?? "true"));
    }

    /// <summary>etcd ignores empty variables.</summary>
    public static Dictionary<string, string> OfEnvironment(IEnumerable<KeyValuePair<string, string>> variables) =>
        (
            from variable in variables
            where variable.Key.StartsWith("ETCD_", StringComparison.Ordinal) && variable.Value.Length > 0
            let flag = variable.Key[5..].ToLowerInvariant().Replace('_', '-')
            where Variable(flag) == variable.Key
            select (flag, Normalize(flag, variable.Value))
        )
            .DistinctBy(pair => pair.flag)
            .ToDictionary();

    // Go accepts several spellings of a Boolean, and templates often write "True".
    private static string Normalize(string flag, string value) =>
        bool.TryParse(value, out var isOn) ? (isOn ? "true" : "false")
        : value is "1" or "t" or "T"
        && flag is "force-new-cluster" or "client-cert-auth" or "peer-client-cert-auth" or "enable-v2"
            ? "true"
        : value;

    private static HashSet<string> Names(params string[] lines) => [.. lines.SelectMany(line => line.Split(' '))];
}
