using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Yaml;

namespace Dr.Sources.Etcd.Services;

/// <summary>Converts the file of <c>etcd --config-file</c> to flags. Pure.</summary>
internal static class EtcdConfigFile
{
    /// <param name="place">The file and its host, for messages.</param>
    /// <exception cref="HostException">It cannot be parsed.</exception>
    public static Dictionary<string, string> Parse(string text, string place)
    {
        try
        {
            var flags = new Dictionary<string, string>(StringComparer.Ordinal);
            foreach (
                var (key, node) in YamlJson.ReadAll(new StringReader(text), place).FirstOrDefault() as JsonObject ?? []
            )
            {
                var entries = node is JsonObject security
                    ? security.Select(entry => (Flag: SecurityFlag(key, entry.Key), entry.Value))
                    : [(key, node)];
                foreach (var (flag, value) in entries.Where(entry => entry.Value is not null))
                {
                    flags[flag] = Text(flag, value!);
                }
            }

            return flags;
        }
        catch (IntegrityException exception)
        {
            throw new HostException(
                exception.Message,
                "write that file as plain YAML, without anchors or repeated keys",
                exception
            );
        }
    }

    private static string SecurityFlag(string section, string key) =>
        (section, key.StartsWith("allowed-", StringComparison.Ordinal)) switch
        {
            ("peer-transport-security", true) => $"peer-cert-{key}",
            ("peer-transport-security", false) => $"peer-{key}",
            ("client-transport-security", true) => $"client-cert-{key}",
            ("client-transport-security", false) => key,
            _ => $"{section}.{key}",
        };

    // The file has durations in nanoseconds, and flags need a unit. Only Raft's two timeouts are milliseconds in both.
    private static string Text(string flag, JsonNode value) =>
        value is JsonArray list ? string.Join(',', list)
        : flag is not ("heartbeat-interval" or "election-timeout")
        && flag.Split('-')[^1] is "interval" or "time" or "timeout" or "duration"
        && long.TryParse($"{value}", out _)
            ? $"{value}ns"
        : $"{value}" switch
        {
            "True" or "TRUE" or "yes" => "true",
            "False" or "FALSE" or "no" => "false",
            var text => text,
        };
}
