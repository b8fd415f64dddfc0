using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>Makes sure that the files of a server have its current data. Its methods throw a <see cref="DrException"/> if they do not.</summary>
internal sealed class RedisPersistence(DatabaseServer server, RedisClient client, SessionHost node)
{
    private const string ReadLog =
        "read the log of its pod and check the free space of its volume, then run the backup again";

    // A rewrite may start first, and a replica cancels its save when it receives the data of its primary.
    private const int MaxAttempts = 3;

    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            // A save that is running now lacks the latest changes. Any later one counts, even if the server has started it.
            var before = await WaitAsync(info => info.CanSave, cancellationToken);
            await SaveRequirements.CheckAsync(server.Process, before, node.Backup.Program, cancellationToken);

            // Two saves that end in the same second cannot be distinguished.
            if (before.Number("server_time_usec") / 1_000_000 <= before.LastSave)
            {
                await Task.Delay(s_second, node.Clock, cancellationToken);
            }

            await client.SendAsync("BGSAVE", [""], cancellationToken);
            var after = await WaitAsync(info => info.CanSave || info.LastSave != before.LastSave, cancellationToken);
            if (after["rdb_last_bgsave_status"] != "ok")
            {
                throw new SourceUnavailableException(
                    "its BGSAVE has failed, and it may refuse writes until a save succeeds",
                    ReadLog
                );
            }

            if (after.LastSave != before.LastSave)
            {
                return;
            }
        }

        throw new SourceUnavailableException(
            "its server has refused or cancelled BGSAVE",
            $"allow that command, {RedisClient.Alternatives}"
        );
    }

    public async Task RequireAppendingAsync(CancellationToken cancellationToken)
    {
        // After `appendonly` was turned on, the files are complete only when the first rewrite has ended.
        var isFirst = server.HasDataElsewhere;
        var state = await WaitAsync(info => !isFirst || !info.IsRewriting || HasFailedRewrite(info), cancellationToken);
        if (state["aof_last_write_status"] != "ok" || (isFirst && HasFailedRewrite(state)))
        {
            throw new SourceUnavailableException("its server cannot write its append-only file", ReadLog);
        }

        static bool HasFailedRewrite(RedisStatus info) => info["aof_last_bgrewrite_status"] != "ok";
    }

    private async Task<RedisStatus> WaitAsync(Func<RedisStatus, bool> isDone, CancellationToken cancellationToken)
    {
        var started = node.Clock.GetTimestamp();
        while (true)
        {
            var info = await client.ReadInfoAsync(cancellationToken);
            if (isDone(info))
            {
                return info;
            }

            var elapsed = node.Clock.GetElapsedTime(started);
            if (elapsed > node.Timeout)
            {
                throw new SourceUnavailableException(
                    $"its server was still loading or saving its data after {HumanText.Duration(node.Timeout)}",
                    "check the load of the node; volumes.timeout in dr.yaml sets this time"
                );
            }

            await Task.Delay(elapsed < s_second ? s_second / 10 : s_second, node.Clock, cancellationToken);
        }
    }
}
