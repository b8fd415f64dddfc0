using System.Text.Json;
using Dr.Findings;
using Dr.Json;

namespace Dr.Application.Configuration;

/// <summary>What the Job of a <see cref="HelmRelease"/> has last found. It is an entry of that release's Secret.</summary>
public sealed record SetupState
{
    public const string Entry = "setup.json";

    // The Job runs every hour, and one failure may be that of a node which reboots.
    private static readonly TimeSpan s_tolerance = TimeSpan.FromMinutes(90);

    /// <summary>What is not protected, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Identifies the values and the chart that the Job had.</summary>
    public string? Revision { get; init; }

    /// <summary>Null if the last run has succeeded.</summary>
    public SetupFailure? Failure { get; init; }

    /// <summary>The version of Kubernetes and the store for which the programs of proofs were stored.</summary>
    public string? ProgramsFor { get; init; }

    /// <summary>A digest of the files with which the service was last started.</summary>
    public string? StartedWith { get; init; }

    /// <param name="text">Null if the Job has not run yet.</param>
    public static SetupState Parse(string? text)
    {
        try
        {
            return text is null ? new() : JsonSerializer.Deserialize<SetupState>(text, DrJson.Options) ?? new();
        }
        catch (JsonException)
        {
            // The next run writes it again.
            return new();
        }
    }

    /// <returns>Null unless this is the pod of a release whose Job no longer follows the values and the cluster.</returns>
    public static Finding? Check(DrConfiguration configuration, ClusterOptions cluster, DateTimeOffset now)
    {
        var file = HelmRelease.PathOf(configuration, Entry);
        if (configuration is not { Release: { } release, Kit: null } || !File.Exists(file))
        {
            return null;
        }

        return
            Parse(File.ReadAllText(file)).Failure is { } failure
            && (failure.NeedsUser || now - failure.Since > s_tolerance)
            ? new Finding(
                Severity.Warning,
                Codes.Work.ConfigurationRefused,
                $"{cluster.Name}",
                $"the setup of {release} fails, so the previous configuration stays in use: {failure.Message}",
                failure.Hint
            )
            : null;
    }

    public string ToText() => JsonSerializer.Serialize(this, DrJson.Options);
}

/// <param name="Since">When the runs began to fail.</param>
/// <param name="NeedsUser">Whether it does not end by itself.</param>
public sealed record SetupFailure(string Message, string Hint, DateTimeOffset Since, bool NeedsUser);
