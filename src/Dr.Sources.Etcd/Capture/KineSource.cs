using System.Text;
using System.Text.Json.Nodes;
using Dr.Capture;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Nodes;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Pipelines;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.Sources.Etcd.Capture;

/// <summary>
/// The SQLite datastore of k3s. A point holds the database, which a rebuild uses, and its rows as a snapshot of etcd, which everything
/// else reads.
/// </summary>
internal sealed class KineSource(KineOptions options, SourceContext context) : ISource
{
    public string Name => options.Name;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken) => await CopyAsync(cancellationToken);

    public async Task<IReadOnlyCollection<string>> ListKeysAsync(string prefix, CancellationToken cancellationToken)
    {
        await using var copy = await CopyAsync(cancellationToken);
        using var file = KeyBucket.Open(copy.Snapshot);
        var keys = new HashSet<string>();
        file.ForEachRecord(
            (revision, _, record) =>
            {
                if (
                    Encoding.UTF8.GetString(KeyValueRecord.Key(record)) is var key
                    && key.StartsWith(prefix, StringComparison.Ordinal)
                )
                {
                    Func<string, bool> apply = revision.IsTombstone ? keys.Remove : keys.Add;
                    apply(key);
                }
            },
            cancellationToken
        );
        return keys;
    }

    private async Task<Copy> CopyAsync(CancellationToken cancellationToken)
    {
        var capture = new Copy(NewFolder());
        try
        {
            await context.Progress.StepAsync(
                "etcd/sqlite",
                "copy and check the SQLite database",
                () => capture.TakeAsync(HostSet.Reach(options.Server, context.Clock), options.Path, cancellationToken),
                revision => $"intact at revision {revision}"
            );
            return capture;
        }
        catch
        {
            await capture.DisposeAsync();
            throw;
        }
    }

    // SQLite needs named files, so a killed process leaves its copy behind. A lock on `owner` shows that a folder is in use.
    private string NewFolder()
    {
        var parent = Path.Combine(context.State, "sqlite");
        Directory.CreateDirectory(parent, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        foreach (var folder in Directory.GetDirectories(parent))
        {
            try
            {
                File.Open(Path.Combine(folder, Copy.Owner), FileMode.Open, FileAccess.Write, FileShare.None).Dispose();
                Directory.Delete(folder, recursive: true);
            }
            catch (IOException)
            {
                // Another capture or check is using it.
            }
        }

        return Directory.CreateDirectory(Path.Combine(parent, $"{RunId.New(context.Clock, context.Random)}")).FullName;
    }

    private sealed class Copy(string folder) : ICapture
    {
        public const string Owner = "owner";

        private readonly FileStream _owner = File.Open(
            Path.Combine(folder, Owner),
            FileMode.Create,
            FileAccess.Write,
            FileShare.None
        );
        private long _revision;

        public IReadOnlyList<IArtifactCapture> Artifacts =>
            [new FileCapture(SnapshotArtifact.TheName, Snapshot), new FileCapture(EtcdSourceFacts.Sqlite, Database)];

        public int Parallelism => 2;

        private string Database => Path.Combine(folder, KineDownload.FileName);

        public string Snapshot => Path.Combine(folder, "snapshot.db");

        public async Task<long> TakeAsync(IHost host, string path, CancellationToken cancellationToken)
        {
            var node = await NodeProgram.InstallAsync(host, NodeProgram.DefaultFolder, cancellationToken);
            await KineDownload.RunAsync(node, path, folder, cancellationToken);
            await using var snapshot = LocalFiles.CreateReadable(Snapshot);
            return _revision = await Task.Run(
                () => KineDatabase.Convert(Database, snapshot, cancellationToken),
                cancellationToken
            );
        }

        public Task<SourceReport> EndAsync(CancellationToken cancellationToken)
        {
            var facts = new JsonObject
            {
                ["revision"] = _revision,
                ["keys"] = CountKeys(cancellationToken),
                ["dbSize"] = new FileInfo(Database).Length,
                ["snapshotSize"] = new FileInfo(Snapshot).Length,
            };
            return Task.FromResult(new SourceReport(facts, [], []));
        }

        public async ValueTask DisposeAsync()
        {
            Directory.Delete(folder, recursive: true);
            await _owner.DisposeAsync();
        }

        // Without events, as for etcd.
        private long CountKeys(CancellationToken cancellationToken) =>
            TypeCounts
                .Read(Snapshot, [_revision], cancellationToken)[_revision]
                .Where(type => type.Key != "events")
                .Sum(type => type.Value);
    }

    private sealed class FileCapture(ArtifactName name, string path) : IArtifactCapture
    {
        public ArtifactName Name => name;

        public bool CanRetry => false;

        public async Task WriteAsync(HashedSink sink, CancellationToken cancellationToken)
        {
            await using var file = File.OpenRead(path);
            await file.CopyToAsync(sink, 1 << 20, cancellationToken);
        }
    }
}
