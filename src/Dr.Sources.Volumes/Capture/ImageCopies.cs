using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Images;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Stores the programs of a namespace's database servers, once for each image. Their failure never costs a volume.</summary>
/// <param name="volumes">All of the namespace.</param>
internal sealed class ImageCopies(
    NodeCopies nodes,
    ResticFiles repository,
    EngineCatalog engines,
    IReadOnlyList<WantedVolume> volumes
)
{
    private const string Tag = "dr-programs";

    // By digest: the id of the snapshot.
    private readonly ConcurrentDictionary<string, Lazy<Task<string>>> _snapshots = new();

    // By the volume whose server has stored an image first.
    private readonly ConcurrentDictionary<string, long> _addedBytes = new();

    /// <summary>Adds their programs to the databases of a new snapshot.</summary>
    /// <exception cref="DrException">The store failed.</exception>
    public async Task<CopyResult> AddAsync(
        CopyResult result,
        IReadOnlyList<DatabaseServer> servers,
        CancellationToken cancellationToken
    )
    {
        if (result.Fresh is not { Databases: { } found, IgnoresDatabases: false } fresh)
        {
            return result;
        }

        var databases = new List<SnapshotDatabase>();
        foreach (var database in found)
        {
            var server = servers.FirstOrDefault(server =>
                server.Data.Volume.Name == result.Name && server.Data.Path == database.Path
            );
            databases.Add(
                server is null
                    ? await WithEarlierAsync(database, result.Wanted, cancellationToken)
                    : await WithOwnAsync(database, server, cancellationToken)
            );
        }

        var added = fresh.AddedBytes + _addedBytes.GetValueOrDefault(result.Name);
        return result with { Fresh = fresh with { Databases = databases, AddedBytes = added } };
    }

    /// <summary>A stopped server keeps the programs and the settings with which it was last seen.</summary>
    private async Task<SnapshotDatabase> WithEarlierAsync(
        SnapshotDatabase database,
        WantedVolume wanted,
        CancellationToken cancellationToken
    )
    {
        if (database.PartOf is not null || engines.Named(database.Engine) is not { Server: not null, Check: { } check })
        {
            return database;
        }

        var earlier = wanted.Earlier?.Databases?.FirstOrDefault(earlier =>
            earlier.Engine == database.Engine
            && earlier.Path == database.Path
            && (database.Version is null || check.SeriesOf(earlier.Version) == check.SeriesOf(database.Version))
        );
        var hasPrograms = earlier?.Programs is { } programs && await ExistsAsync(programs, cancellationToken);
        return database with
        {
            Version = database.Version ?? earlier?.Version,
            Settings = earlier?.Settings,
            NodeProgram = earlier?.NodeProgram,
            Programs = hasPrograms ? earlier!.Programs : null,
            WhyNoPrograms = hasPrograms ? null : "its server was not running during the backup",
        };
    }

    private async Task<SnapshotDatabase> WithOwnAsync(
        SnapshotDatabase database,
        DatabaseServer server,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var image = await ImageSelection.ListAsync(server, cancellationToken);
            var snapshot = _snapshots.GetOrAdd(
                image.Digest,
                digest => new(() => FindOrStoreAsync(server, digest, cancellationToken))
            );
            return database with
            {
                Programs = new(await snapshot.Value, server.Process.Program, image.Cpu, image.Digest, image.Bytes),
            };
        }
        catch (NoImageException exception)
        {
            return database with
            {
                WhyNoPrograms = exception.Message,
                NodeProgram = exception.IsOnNode ? server.Process.Program : null,
            };
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            return database with { WhyNoPrograms = "its container or its node did not answer during the backup" };
        }
    }

    private async Task<string> FindOrStoreAsync(
        DatabaseServer server,
        string digest,
        CancellationToken cancellationToken
    )
    {
        var earlier = volumes
            .Where(wanted => wanted.TrustsEarlier)
            .SelectMany(wanted => wanted.Earlier?.AllPrograms() ?? [])
            .FirstOrDefault(programs => programs.Digest == digest);
        if (earlier is not null && await ExistsAsync(earlier, cancellationToken))
        {
            return earlier.Snapshot;
        }

        var node = (await nodes.OnAsync(server.Process.NodeName)).Node;
        return await node.Backup.RunAsync(
            node.Step,
            TimeSpan.Zero,
            (session, stop) => StoreAsync(session, server, digest, stop),
            cancellationToken
        );
    }

    private async Task<string> StoreAsync(
        BackupSession session,
        DatabaseServer server,
        string digest,
        CancellationToken cancellationToken
    )
    {
        await session.Node.RequestAsync(new LowerPriority(), cancellationToken);
        var image = await ImageSelection.OpenAsync(session.Node, server, cancellationToken);
        var restic = await session.BackUpAsync(
            image.Directory,
            ["--force", $"--host={server.Process.NodeName}", $"--tag={Tag}", .. ImageSelection.ResticArguments(image)],
            [],
            cancellationToken
        );
        if (!ResticOutput.IsComplete(restic) || ResticOutput.Summary(restic) is not { } summary)
        {
            throw new NoImageException("restic could not read its programs");
        }

        var added = (long?)summary["data_added_packed"] ?? 0;
        _addedBytes.AddOrUpdate(server.Data.Volume.Name, added, (_, before) => before + added);

        // restic ignores files that disappear, and later backups would use such a snapshot again, unless the container keeps changing.
        var after = await ImageSelection.OpenAsync(session.Node, server, cancellationToken);
        return after.Digest != digest || after.Files == (long?)summary["total_files_processed"]
            ? summary.TextAt("snapshot_id")!
            : throw new NoImageException("its programs changed while they were copied");
    }

    private async Task<bool> ExistsAsync(StoredPrograms programs, CancellationToken cancellationToken) =>
        await repository.FindSizeAsync(new(ResticFile.Snapshots, programs.Snapshot), cancellationToken) is not null;
}
