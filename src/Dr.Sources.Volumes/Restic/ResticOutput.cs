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

    /// <summary>The summary of a backup; null if it made no snapshot.</summary>
    public static JsonObject? Summary(HostResult result) =>
        result.Output.Split('\n').Select(Parse).LastOrDefault(line => line.TextAt("message_type") == "summary");

    /// <summary>
    /// Whether a backup has all files. restic also exits with an error if it stored files again that a repair had removed, or if an
    /// entry was deleted just as it was read.
    /// </summary>
    public static bool IsComplete(HostResult result) =>
        result.Succeeded
        || (
            result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse).ToArray()
                is [_, .., var last] lines
            && last.TextAt("message_type") == "exit_error"
            && lines[..^1].All(line => IsHarmless(line.TextAt("error", "message") ?? ""))
        );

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

    private static bool IsHarmless(string error) =>
        error.EndsWith(" not found in the repository index; storing the file again", StringComparison.Ordinal)
        || error.EndsWith(": no such file or directory", StringComparison.Ordinal);
}
