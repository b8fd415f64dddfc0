using System.Collections.Concurrent;
using System.Text.Json;
using Dr.Application.Configuration;
using Dr.Json;
using Dr.Protection;
using Dr.Service.Logging;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Watching;

/// <summary>Keeps each night's state after its points are removed. For display only: no decision depends on it.</summary>
internal sealed class NightHistory(DrConfiguration configuration, ILogger<NightHistory> log) : IProtectionObserver
{
    // A year, to allow comparison with the same season.
    private const int Days = 366;
    private readonly ConcurrentDictionary<ClusterName, IReadOnlyDictionary<DateOnly, NightState>> _nights = new();
    private readonly Lock _recording = new();

    /// <summary>By date; empty if there is no history.</summary>
    public IReadOnlyDictionary<DateOnly, NightState> Of(ClusterName cluster) =>
        _nights.GetOrAdd(cluster, name => Try(name, () => Read(name)) ?? new Dictionary<DateOnly, NightState>());

    public void Seen(ClusterProtection protection)
    {
        // Two polls of the store can end at the same time.
        lock (_recording)
        {
            Record(protection);
        }
    }

    private void Record(ClusterProtection protection)
    {
        var today = Nights.DateOf(protection.At);
        var before = Of(protection.Cluster);
        var after = before.Where(night => night.Key > today.AddDays(-Days)).ToDictionary();
        foreach (var (date, state) in Nights.Of(protection.Listing, today))
        {
            after[date] = state;
        }

        if (after.Count != before.Count || after.Except(before).Any())
        {
            _nights[protection.Cluster] = after;
            Try(protection.Cluster, () => Write(protection.Cluster, after));
        }
    }

    private string FileOf(ClusterName cluster) => Path.Combine(configuration.State, "nights", $"{cluster}.json");

    private Dictionary<DateOnly, NightState>? Read(ClusterName cluster) =>
        File.Exists(FileOf(cluster))
            ? JsonSerializer.Deserialize<Dictionary<DateOnly, NightState>>(
                File.ReadAllBytes(FileOf(cluster)),
                DrJson.Options
            )
            : null;

    private Dictionary<DateOnly, NightState> Write(ClusterName cluster, Dictionary<DateOnly, NightState> nights)
    {
        var file = FileOf(cluster);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllBytes($"{file}.new", DrJson.ToBytes(nights));
        File.Move($"{file}.new", file, overwrite: true);
        return nights;
    }

    private T? Try<T>(ClusterName cluster, Func<T?> use)
        where T : class
    {
        try
        {
            return use();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            log.NightsForgotten(cluster.ToString(), exception.Message);
            return null;
        }
    }
}
