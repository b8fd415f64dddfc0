using System.Text.RegularExpressions;

namespace Dr.Infrastructure.Redaction;

/// <summary>A server that a setting or a configuration file names, without credentials, path or query. Pure.</summary>
/// <param name="IsDatabase">Its protocol, its port or its setting is that of a database or a message queue.</param>
public sealed partial record ServerAddress(string Host, string Port, bool IsDatabase)
{
    private const string HostAndPort = @"(?<host>\w[\w-]*(\.[\w-]+)*|\[[0-9a-f:]+\])\.?(?<port>:\d{1,5})?";
    private const string HostWord = "(host(name)?|server|addr(ess)?|endpoint|broker|data.source)s?";
    private const string DatabasePorts = "(1433|1521|3306|5432|5672|6379|6432|9042|9092|9200|26257|27017)";
    private const RegexOptions Options =
        RegexOptions.IgnoreCase
        | RegexOptions.ExplicitCapture
        | RegexOptions.Multiline
        | RegexOptions.IgnorePatternWhitespace;

    /// <param name="key">The name of the setting or the file.</param>
    /// <param name="context">Related names and values. They say what a key such as <c>host</c> is for.</param>
    public static IEnumerable<ServerAddress> In(string key, string text, string context = "")
    {
        // A password may look like an address.
        if (SensitiveKey.Evaluate(key) == LeakKind.Password)
        {
            return [];
        }

        text = Comment().Replace(text, "").Trim();
        var isFile = text.Contains('\n');
        var inUrls =
            from url in Url().Matches(text)
            let rest = url.Groups["rest"].Value
            from server in rest[(rest.LastIndexOf('@') + 1)..].Split('/', '?', '#')[0].Split(',')
            select Of(Server().Match(server), $"{url.Groups["scheme"]} {(isFile ? "" : key)}", needsDot: false);
        var inSettings =
            from match in Named().Matches($"{key}={Url().Replace(text, "")}")
            let name = match.Groups["key"].Value
            select Of(match, OnlyHostWord().IsMatch(name) ? $"{key} {text} {context}" : name, needsDot: isFile);
        var instances = CloudSqlInstance().Matches(text).Select(match => new ServerAddress(match.Value, "", true));
        return inUrls.Concat(inSettings).OfType<ServerAddress>().Concat(instances);
    }

    public override string ToString() => Host + Port;

    /// <param name="needsDot">Whether a single word is more likely a variable than a host.</param>
    private static ServerAddress? Of(Match match, string context, bool needsDot)
    {
        var host = match.Groups["host"].Value.ToLowerInvariant();
        var port = match.Groups["port"].Value;
        var isDatabase = Database().IsMatch($"{context} {port}");
        var isHost = host.AsSpan().ContainsAny('.', ':') || (isDatabase && !needsDot);
        return match.Success && isHost && !NotRemote().IsMatch(host) ? new(host, port, isDatabase) : null;
    }

    [GeneratedRegex(@"^[ \t]*([#;*]|//\s|/\*).*$", Options)]
    private static partial Regex Comment();

    [GeneratedRegex(
        """
            (?<![a-z0-9+:]) (?!sqlite|file|unix) (?<scheme>[a-z][a-z0-9+:]{1,40}) ://
            ((?<!sqlserver://) [^\s/?@"'<>]* @)?           # the login
            (?<rest> ((?![?;&]\w+=) [^\s"'<>])+ )          # up to the first parameter, which may be a password with an @
            """,
        Options
    )]
    private static partial Regex Url();

    [GeneratedRegex($@"^{HostAndPort}[;)}}\]\\]*$", Options)]
    private static partial Regex Server();

    [GeneratedRegex(
        $$"""
            (
              (?<![\w.-]) (?<key>[\w.-]{0,80}{{HostWord}}) ["']? \]? [ \t]* (=>|:-|[=:]|(?<=["']),) [ \t]* ["']?
              | (?<key>@tcp) \(                                                  # Go
              | (?<key>psql|mysql|mariadb|redis-cli) \b [^\n|;]{0,200}? [ ]-h[ ]*
              | (?<![\w.%$={-]) (?=[\w-]+\.[\w.-]+:{{DatabasePorts}}\b) | = (?=[\w.-]+:{{DatabasePorts}}\b)
            )
            {{HostAndPort}} (?![\w.@:(\[-])
            """,
        Options
    )]
    private static partial Regex Named();

    [GeneratedRegex($"^-*{HostWord}$", Options)]
    private static partial Regex OnlyHostWord();

    // PROJECT:REGION:INSTANCE
    [GeneratedRegex(@"\b[a-z][a-z0-9-]+ : [a-z]+-(north|south|east|west|central)+\d+ : [a-z][a-z0-9-]*", Options)]
    private static partial Regex CloudSqlInstance();

    [GeneratedRegex(
        $"""
            sql|postgres|maria|mongo|redis|valkey|amqp|rabbit|kafka|nats|jdbc|elastic|cassandra|clickhouse
            |database|data.?source|connection.?string|@tcp|(\b|_)(db|pg)|\b{DatabasePorts}\b
            """,
        Options
    )]
    private static partial Regex Database();

    [GeneratedRegex(
        @"^(127\.|localhost\b|(process|os|self|this)\.|(0\.0\.0\.0|\[::1?\]|www\.w3\.org|true|false|yes|no|none|\d+(\.\d+){0,2})$)",
        Options
    )]
    private static partial Regex NotRemote();
}
