using System.Text.Json.Nodes;

namespace Dr.Histories;

/// <param name="Capture">From the start of its backup to the end. Volumes may have been captured earlier.</param>
internal sealed record Point(string Id, Period Capture, IReadOnlyList<string> Sources, bool HasWarnings)
{
    /// <summary>When the copy of each volume started, by the volume's name.</summary>
    public required IReadOnlyDictionary<string, DateTimeOffset> Snapshots { get; init; }

    /// <summary>When its backup was due. Files from before that are not its own.</summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>The namespaces whose captures had not ended.</summary>
    public required IReadOnlyList<string> Pending { get; init; }

    /// <returns>Null if the folder has no readable manifest.</returns>
    public static Point? Read(string folder)
    {
        try
        {
            var manifest = JsonNode.Parse(File.ReadAllText($"{folder}/manifest.json"))!;
            var volumes = manifest["sources"]!["volumes"];
            return new Point(
                Path.GetFileName(folder),
                new Period((DateTimeOffset)manifest["startedAt"]!, (DateTimeOffset)manifest["completedAt"]!),
                [.. manifest["sources"]!.AsObject().Select(source => source.Key)],
                manifest["findings"]!.AsArray().Any(finding => $"{finding!["severity"]}" != "notice")
            )
            {
                Snapshots = (volumes?["snapshots"]?.AsArray() ?? []).ToDictionary(
                    snapshot => $"{snapshot!["volume"]}",
                    snapshot => (DateTimeOffset?)snapshot!["capturedAt"] ?? default
                ),
                DueAt = (DateTimeOffset?)volumes?["captures"]?["since"],
                Pending = [.. (volumes?["captures"]?["pending"]?.AsArray() ?? []).Select(space => $"{space}")],
            };
        }
        catch (Exception exception)
            when (exception
                    is IOException
                        or FormatException
                        or InvalidOperationException
                        or System.Text.Json.JsonException
            )
        {
            return null;
        }
    }
}
