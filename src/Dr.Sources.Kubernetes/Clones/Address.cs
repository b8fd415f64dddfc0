using System.Text.RegularExpressions;
using Dr.Infrastructure.Redaction;

namespace Dr.Sources.Kubernetes.Clones;

/// <summary>A server that a setting names, without credentials, path or query. Pure.</summary>
/// <param name="IsDatabase">Its protocol, its port or the name of the setting is that of a database or a message queue.</param>
internal sealed partial record Address(string Host, string Port, bool IsDatabase)
{
    private const string HostAndPort = @"(?<host>[a-z0-9_-]+(\.[a-z0-9_-]+)+|\[[0-9a-f:]+\])\.?(?<port>:\d{1,5})?";
    private const string DatabasePorts = "(1433|1521|3306|5432|5672|6379|6432|9042|9092|9200|26257|27017)";
    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.Multiline;

    public static IEnumerable<Address> In(string key, string text)
    {
        // A password may look like an address.
        if (SensitiveKey.Evaluate(key) == LeakKind.Password)
        {
            return [];
        }

        text = Comment().Replace(text, "");
        var inUrls =
            from url in Url().Matches(text)
            let rest = url.Groups["rest"].Value
            from server in rest[(rest.LastIndexOf('@') + 1)..].Split('/', '?', '#')[0].Split(',')
            select Of(Server().Match(server), $"{url.Groups["scheme"]} {KeyOf(text)}");
        var inSettings = Named()
            .Matches($"{key}={Url().Replace(text, "")}")
            .Select(match => Of(match, $"{match.Groups["key"]} {KeyOf(text)}"));
        return inUrls.Concat(inSettings).OfType<Address>();

        // The name of a file says little about the addresses in it.
        string KeyOf(string value) => value.Trim().Contains('\n') ? "" : key;
    }

    public override string ToString() => Host + Port;

    private static Address? Of(Match match, string context)
    {
        var host = match.Groups["host"].Value.ToLowerInvariant();
        var port = match.Groups["port"].Value;
        return match.Success && !Local().IsMatch(host)
            ? new(host, port, Database().IsMatch($"{context} {port}"))
            : null;
    }

    [GeneratedRegex(@"^[ \t]*(#|;|// ).*$", Options)]
    private static partial Regex Comment();

    // It ends before its first parameter, which may be a password with an @ in it.
    [GeneratedRegex(
        """(?<![a-z0-9+:])(?<scheme>[a-z][a-z0-9+:]{1,40})://(?<rest>((?![?;&]\w+=)[^\s"'<>])+)""",
        Options
    )]
    private static partial Regex Url();

    [GeneratedRegex($@"^{HostAndPort}[;)}}\]\\]*$", Options)]
    private static partial Regex Server();

    [GeneratedRegex(
        $$"""((?<![\w.-])(?<key>[\w.-]{0,80}(host(name)?|server|addr(ess)?|endpoint|broker|data source)s?)["']?[ \t]*[=:][ \t]*["']?|(?<key>@tcp)\(|(?<key>psql|mysql|mariadb|redis-cli)\b[^\n|;]{0,200}? -h *|(?<![\w.-])(?=[\w.-]+:{{DatabasePorts}}\b)){{HostAndPort}}(?![\w.@:(-])""",
        Options
    )]
    private static partial Regex Named();

    [GeneratedRegex(
        $@"sql|postgres|maria|mongo|redis|valkey|amqp|rabbit|kafka|nats|jdbc|elastic|cassandra|clickhouse|database|data.?source|connection.?string|@tcp|(\b|_)(db|pg)|:{DatabasePorts}$",
        Options
    )]
    private static partial Regex Database();

    [GeneratedRegex(@"^(127\.|0\.0\.0\.0$|\[::1?\]$|localhost\.|www\.w3\.org$|\d+\.\d+(\.\d+)?$)", Options)]
    private static partial Regex Local();
}
