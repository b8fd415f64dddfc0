using System.Formats.Tar;
using System.Text;
using System.Text.Json;
using Dr.Capture;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Pipelines;
using Dr.Runs;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Secrets;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>Exports objects of a server into memory.</summary>
internal sealed class ExportFixture : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("export");

    public string Scratch => _folder.File("scratch");

    /// <param name="asked">Called after discovery, before any type is listed.</param>
    public async Task<Exported> ExportAsync(
        ClusterConnectionOptions connection,
        ObjectCaptureOptions? options = null,
        Func<Task>? asked = null,
        CancellationToken? stop = null
    )
    {
        var token = stop ?? TestContext.Current.CancellationToken;
        var reported = new Reported();
        var source = new ObjectSource(
            connection,
            options ?? new ObjectCaptureOptions(),
            ExportRules.BuiltIn,
            ClusterName.Parse("north"),
            Scratch,
            reported,
            TimeProvider.System
        );
        await using var capture = await source.BeginAsync(token);
        await (asked?.Invoke() ?? Task.CompletedTask);
        using var tar = new MemoryStream();
        await capture.Artifacts.Single().WriteAsync(new HashedSink(tar), token);
        return await Exported.ReadAsync(tar.ToArray(), await capture.EndAsync(token), reported.Lines);
    }

    public void Dispose() => _folder.Dispose();

    private sealed class Reported : IProgress<RunEvent>
    {
        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Lines => _lines;

        public void Report(RunEvent value)
        {
            lock (_lines)
            {
                _lines.Add($"{value.Kind} {value.Step} {value.Text}");
            }
        }
    }
}

/// <summary>The result of an export.</summary>
internal sealed record Exported(
    byte[] Tar,
    IReadOnlyDictionary<string, string> Files,
    SourceReport Report,
    IReadOnlyList<string> Reported
)
{
    public ObjectsFacts Facts =>
        Manifests.SourceFacts.Read<ObjectsFacts>(new() { ["objects"] = Report.Facts.DeepClone() }, "objects", "it")!;

    public ObjectsContents Contents =>
        Manifests.SourceFacts.Read<ObjectsContents>(
            new() { ["objects"] = Report.SealedFacts!.DeepClone() },
            "objects",
            "it"
        )!;

    public IReadOnlyList<IndexEntry> Index =>
        [
            .. Files["index.jsonl"]
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonSerializer.Deserialize<IndexEntry>(line, DrJson.Line)!),
        ];

    public IReadOnlyList<string> NamesIn(string space, string type = "configmaps") =>
        [.. Index.Where(entry => entry.Type == type && entry.Namespace == space).Select(entry => entry.Name)];

    public static async Task<Exported> ReadAsync(byte[] tar, SourceReport report, IReadOnlyList<string> reported)
    {
        var files = new Dictionary<string, string>();
        await using var reader = new TarReader(new MemoryStream(tar));
        while (await reader.GetNextEntryAsync(copyData: true) is { } entry)
        {
            var text = entry.DataStream is null ? "" : new StreamReader(entry.DataStream, Encoding.UTF8).ReadToEnd();
            files.Add(entry.Name, text);
        }

        return new Exported(tar, files, report, reported);
    }
}
