using System.Text.Json.Nodes;
using Dr.Bench.Comparisons;
using Dr.Bench.Stages;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Secrets;
using Dr.Sources.Kubernetes.Selection;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Bench.Objects;

/// <summary>Profiles an export and a restore by running each of Dr's stages alone, in one thread, on the objects of the server.</summary>
internal sealed class ObjectStages(BenchSettings settings, ObjectDumps dumps, TimeProvider clock)
{
    private readonly List<(ResourceType Type, byte[] Json)> _served = [];
    private readonly TreePaths _paths = new(ClusterName.Parse("bench"));

    public IReadOnlyList<StageCost> Costs { get; private set; } = [];

    /// <summary>Number of objects passed to the stages that process all of them.</summary>
    public int Objects => _served.Count;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        var bytes = _served.Sum(item => (long)item.Json.Length);
        var stages = new StageClock(clock) { PlainSize = bytes };
        // The first passes are discarded because they include JIT compilation.
        foreach (var isWarm in (bool[])[false, false, true])
        {
            stages.IsWarm = isWarm;
            Export(stages, bytes);
            await WholeAsync(stages, bytes, cancellationToken);
            await RestoreAsync(stages, cancellationToken);
        }

        Costs = stages.Costs;
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var options = new ClusterConnectionOptions { Kubeconfig = KubernetesServer.Kubeconfig(settings) };
        using var client = await ApiClient.ConnectAsync(options, clock, cancellationToken);
        var plan = TypePlan.Of(await new Discovery(client).ReadAsync(cancellationToken));
        foreach (var type in plan.Types.OrderBy(type => ObjectExporter.ComesFirst(type) ? 0 : 1))
        {
            await foreach (var what in new ObjectList(client, type).ReadAsync(cancellationToken))
            {
                if (what is ListedObject listed)
                {
                    _served.Add((type, listed.Utf8Json.ToArray()));
                }
            }
        }
    }

    private void Export(StageClock stages, long bytes)
    {
        List<(ObjectName Name, JsonObject Content)> objects = [];
        stages.Measure("read the JSON", bytes, () => objects = Parse());
        var services = new ServicesWithSelector();
        var custom = new CustomTypes();
        foreach (var (name, content) in objects)
        {
            NoteFirst(name, content, services, custom);
        }

        List<IndexEntry> entries = [];
        stages.Measure(
            "select, index, strip",
            bytes,
            () =>
            {
                var rules = new ObjectRules(services);
                objects.RemoveAll(item => rules.Why(item.Name, item.Content) is not null);
                entries = objects.ConvertAll(item => IndexEntry.Of(item.Name, item.Content));
                objects.ForEach(item => Stripping.Strip(item.Name.Type, item.Content));
            }
        );
        stages.Measure(
            "scan for secrets",
            bytes,
            () => objects.ForEach(item => LeakScanner.Scan(item.Name, item.Content, LeakPolicy.Block))
        );
        stages.Measure(
            "record the required Secrets",
            bytes,
            () => objects.ForEach(item => SecretReferences.In(item.Name, item.Content))
        );
        List<Digest> digests = [];
        stages.Measure(
            "digest",
            bytes,
            () => digests = objects.ConvertAll(item => CanonicalJson.DigestOf(item.Content))
        );
        var split = new TreeSplit(DeploymentRulesFile.BuiltIn);
        List<ObjectParts> parts = [];
        stages.Measure(
            "split into the trees",
            bytes,
            () => parts = objects.ConvertAll(item => split.Split(item.Name, item.Content))
        );
        stages.Measure(
            "write YAML and the index",
            bytes,
            () =>
            {
                for (var i = 0; i < objects.Count; i++)
                {
                    var entry = entries[i] with { Sha256 = digests[i] };
                    ArchivedObject.Of(_paths, objects[i].Name, parts[i], entry, null);
                }
            }
        );
    }

    private async Task WholeAsync(StageClock stages, long bytes, CancellationToken cancellationToken)
    {
        var exporter = new ObjectExporter(DeploymentRulesFile.BuiltIn, LeakPolicy.Block, _paths);
        var exports = new List<TypeExport>();
        stages.Measure(
            "all of these, into the per-type spools",
            bytes,
            () =>
            {
                foreach (var (type, json) in _served)
                {
                    if (exports.Count == 0 || exports[^1].Type != type)
                    {
                        exports.Add(new TypeExport(type, new ScratchStream(settings.Work)));
                    }

                    exporter.Take(exports[^1], new ListedObject(type, json).ToJson());
                }
            }
        );
        await stages.MeasureAsync(
            "from the spools into a tar",
            bytes,
            async () =>
            {
                await using var writer = new ObjectArchiveWriter(
                    new BufferedStream(Stream.Null, 1 << 18),
                    _paths,
                    new MemoryStream(),
                    new MemoryStream(),
                    new MemoryStream()
                );
                foreach (var content in exports.SelectMany(export => export.Spool.InOrder()))
                {
                    await writer.AddAsync(content, cancellationToken);
                }

                await writer.EndAsync(cancellationToken);
            }
        );
        exports.ForEach(export => export.Dispose());
    }

    private async Task RestoreAsync(StageClock stages, CancellationToken cancellationToken)
    {
        var size = new FileInfo(dumps.Tar).Length;
        var archive = new ObjectArchive(dumps.Tar);
        stages.Measure("restore: read the archive, check each digest", size, () => _ = archive.ReadObjects().Count());
        var inventory = new ObjectsInventory();
        var folder = Path.Join(settings.Work, "stages");
        BenchEnvironment.Empty(folder);
        await stages.MeasureAsync(
            "restore: the same, select, stage, order",
            size,
            () => new StagedObjectsWriter(inventory).WriteAsync(dumps.Tar, folder, cancellationToken)
        );
        stages.Measure(
            "restore: open the staged objects, as each step does",
            size,
            () => StagedObjects.Open(folder).Dispose()
        );
        Directory.Delete(folder, recursive: true);
    }

    private List<(ObjectName Name, JsonObject Content)> Parse() =>
        _served.ConvertAll(item =>
        {
            var content = new ListedObject(item.Type, item.Json).ToJson();
            return (ObjectName.Of(item.Type, content), content);
        });

    private static void NoteFirst(
        ObjectName name,
        JsonObject content,
        ServicesWithSelector services,
        CustomTypes custom
    )
    {
        if (name.Type.Name == "services")
        {
            services.Note(content);
        }

        if (name.Type.Name == CustomTypes.Definitions)
        {
            custom.Note(content);
        }
    }
}
