using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Reads what restic prints. Pure.</summary>
internal static class ResticOutput
{
    public const int SomeFilesUnread = 3;
    public const int WrongPassword = 12;

    private const int Longest = 300;

    /// <summary>Null if the line is not a JSON object.</summary>
    public static JsonObject? Parse(string line)
    {
        try
        {
            return line.StartsWith('{') ? JsonNode.Parse(line) as JsonObject : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The first and the last error. They may name files.</summary>
    public static string Reason(HostResult result)
    {
        var lines = result
            .Error.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(line =>
                Parse(line) is { } json ? json.TextAt("message") ?? json.TextAt("error", "message") ?? line : line
            )
            .Select(line => line[..Math.Min(line.Length, Longest)].ReplaceLineEndings(" "))
            .ToList();
        return lines.Count == 0 ? $"exit code {result.ExitCode}" : string.Join("; ", lines.Take(1).Union([lines[^1]]));
    }
}
