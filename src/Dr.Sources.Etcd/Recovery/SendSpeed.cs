using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Measures the upload rate to the other machines, in parallel as in a restore. Leaves nothing on them.</summary>
internal static class SendSpeed
{
    // Subtracting the time of a tiny transfer removes the fixed cost of running a command.
    private const int Small = 1 << 14;
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    // 1 MB per host takes seconds even on a slow link. On a fast link it mostly measures connection ramp-up, and so do the first 8 MB:
    // the next 8 MB take half as long.
    private static readonly int[] s_sizes = [1 << 20, 1 << 23, 1 << 23];
    private static readonly TimeSpan s_slowMegabyte = TimeSpan.FromSeconds(0.5);

    /// <returns>Bytes per second; null if all hosts are on this machine, or the link is too fast or too slow to measure.</returns>
    public static async Task<double?> MeasureAsync(
        IEnumerable<IHost> hosts,
        RestoreSetup setup,
        CancellationToken cancellationToken
    )
    {
        var others = hosts
            .Where(host => host.Machine != LocalHost.ThisMachine)
            .DistinctBy(host => host.Machine)
            .ToList();
        if (others.Count == 0)
        {
            return null;
        }

        try
        {
            var speed = (double?)null;
            var least = await SendAsync(others, Small, setup, cancellationToken);
            foreach (var size in s_sizes)
            {
                var took = await SendAsync(others, size, setup, cancellationToken) - least;
                speed = took > TimeSpan.Zero ? (size - Small) * others.Count / took.TotalSeconds : null;
                if (took >= s_slowMegabyte * (size >> 20))
                {
                    break;
                }
            }

            return speed;
        }
        catch (HostException)
        {
            // A failed estimate must not fail the plan. The preflight reports host problems.
            return null;
        }
    }

    private static async Task<TimeSpan> SendAsync(
        IReadOnlyList<IHost> hosts,
        int bytes,
        RestoreSetup setup,
        CancellationToken cancellationToken
    )
    {
        // Random data, because the operator's SSH may compress.
        var noise = new byte[bytes * 3 / 4];
        setup.Random.Fill(noise);
        var command = HostCommand.Shell("cat >/dev/null") with
        {
            Input = Convert.ToBase64String(noise),
            Timeout = s_timeout,
        };
        var startedAt = setup.Clock.GetTimestamp();
        await Task.WhenAll(hosts.Select(host => host.RunAsync(command, cancellationToken)));
        return setup.Clock.GetElapsedTime(startedAt);
    }
}
