using System.Collections.Concurrent;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Bench.Etcd;

/// <summary>Writes small values at a fixed rate and measures each latency from the scheduled time.</summary>
/// <remarks>A put that is delayed by a slow predecessor also counts from its scheduled time, which avoids coordinated omission.</remarks>
internal sealed class SteadyWriter(EtcdMember member, TimeProvider clock)
{
    private const int PerSecond = 200;
    private const int Keys = 100;
    private static readonly ByteString s_value = ByteString.CopyFrom(new byte[256]);

    /// <returns>Milliseconds, one for each put that was due while <paramref name="meanwhile"/> ran.</returns>
    public async Task<IReadOnlyList<double>> MeasureAsync(Func<Task> meanwhile, CancellationToken cancellationToken)
    {
        var latencies = new ConcurrentQueue<double>();
        var puts = new List<Task>();
        var startedAt = clock.GetTimestamp();
        var other = meanwhile();
        for (var number = 0; !other.IsCompleted; number++)
        {
            var due = TimeSpan.FromSeconds((double)number / PerSecond);
            if (due - clock.GetElapsedTime(startedAt) is { Ticks: > 0 } early)
            {
                await Task.Delay(early, clock, cancellationToken);
            }

            puts.Add(PutAsync(number, startedAt, due, latencies, cancellationToken));
        }

        await other;
        await Task.WhenAll(puts);
        return [.. latencies];
    }

    private async Task PutAsync(
        int number,
        long startedAt,
        TimeSpan due,
        ConcurrentQueue<double> latencies,
        CancellationToken cancellationToken
    )
    {
        var put = new PutRequest { Key = ByteString.CopyFromUtf8($"bench/latency/{number % Keys}"), Value = s_value };
        // The timer fires up to a millisecond late, which must not count against the member.
        var started = Math.Max(due.TotalMilliseconds, clock.GetElapsedTime(startedAt).TotalMilliseconds - 1.5);
        await member.PutAsync(put, cancellationToken);
        latencies.Enqueue(clock.GetElapsedTime(startedAt).TotalMilliseconds - started);
    }
}
