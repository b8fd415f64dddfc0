using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>After a failed <c>BGSAVE</c> a server refuses writes, so Dr requests none that is likely to fail.</summary>
internal static class SaveRequirements
{
    private const string WritableScript = "[ -w . ]";

    /// <exception cref="DrException">The server lacks the memory, the space or the permission.</exception>
    public static async Task CheckAsync(
        ServerProcess process,
        RedisStatus info,
        NodeProgram node,
        CancellationToken cancellationToken
    )
    {
        // The kernel copies each page that the server changes during the save.
        var used = info.Number("used_memory");
        var memory = Math.Max(used / 10, Math.Min(used, 2 * info.Number("rdb_last_cow_size")));
        if (memory > process.AvailableMemory)
        {
            throw new SourceUnavailableException(
                $"a BGSAVE may need {HumanText.Size(memory)} of memory, and its container has {HumanText.Size(process.AvailableMemory)} left",
                $"increase its memory limit, {RedisClient.Alternatives}"
            );
        }

        // The node reports half of the free space. All of it counts here, because the new dump replaces the old one.
        var directory = new ReserveSpace(process.Key, process.Directory, used) { IsNodeDisk = false };
        var free = 2 * (await node.RequestAsync(new MeasureSpace(directory), cancellationToken)).Bytes;
        if (used > free)
        {
            throw new SourceUnavailableException(
                $"a BGSAVE may need {HumanText.Size(used)}, and its volume has {HumanText.Size(free)} free",
                "add space to the volume, then run the backup again"
            );
        }

        var variables = process.Variables(new Dictionary<string, string>());
        if (!process.IsRoot && !(await process.RunAsync(WritableScript, variables, cancellationToken)).Succeeded)
        {
            throw new SourceUnavailableException(
                $"its server may not write to {process.Directory}, so a BGSAVE would fail",
                "make the volume writable for the server's user, for example with the pod's fsGroup"
            );
        }
    }
}
