using System.Text;
using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Application.Recovery;
using Dr.Errors;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Opening;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>A store, a folder for runs, and helpers that capture a schema from one server and restore it onto another.</summary>
internal sealed class DatabaseFixture : IDisposable, IProgress<RunEvent>
{
    private readonly TestFolder _folder = TestFolder.Create("database");
    private readonly InMemoryObjectStore _store = new();
    private readonly PointFixture _points;

    public DatabaseFixture() => _points = new PointFixture(_store);

    public List<RunEvent> Events { get; } = [];

    /// <summary>Called for each event, while the step is blocked.</summary>
    public Action<RunEvent> OnEvent { get; set; } = _ => { };

    public TimeProvider Clock { get; set; } = TimeProvider.System;

    /// <summary>Whether the real database keeps running during the restore.</summary>
    public bool IsRehearsal { get; set; }

    public ClusterRestore Restore =>
        new(
            new RestoreSetup(_folder.File("runs"), Clock, new SystemRandomSource(), this)
            {
                Kind = RestoreKind.Of(inPlace: false, IsRehearsal),
            }
        );

    /// <summary>The most recently started run.</summary>
    public RunId LastRun => RunFolders.Last(_folder.File("runs"));

    public string File(string name) => _folder.File(name);

    /// <summary>A recovery point of these schemas, made by the real capture.</summary>
    public async Task<RestoreSource> CaptureAsync(SqlServer server, int chunk, params IReadOnlyList<string> schemas)
    {
        var source = new MySqlSource(
            DumpFixture.Connection(server),
            new MySqlCaptureOptions { Schemas = schemas, ChunkSize = chunk },
            _ => null,
            this,
            TimeProvider.System
        );
        return FromPoint(await _points.PointAsync(source));
    }

    public RestoreSource FromPoint(RecoveryPoint point) =>
        new RestoreSource.FromPoint(point, new PointReader(_points.Store, _points.Layout, [_points.Identity]));

    /// <summary>
    /// The same point with text replaced in its scripts and metadata, to imitate a server that is not available in tests.
    /// </summary>
    public async Task<RestoreSource> RewriteAsync(
        RestoreSource source,
        string words,
        string others,
        CancellationToken cancellationToken
    )
    {
        var (point, reader) = (RestoreSource.FromPoint)source;
        var contents = await reader.ReadContentsAsync(point, cancellationToken);
        var artifacts = new List<(string, byte[])>();
        foreach (var artifact in contents.Artifacts)
        {
            var script = new MemoryStream();
            await reader.OpenArtifactAsync(
                point,
                contents,
                artifact.Name,
                (plain, stop) => plain.CopyToAsync(script, stop),
                cancellationToken
            );
            var text = Encoding.Latin1.GetString(script.ToArray()).Replace(words, others, StringComparison.Ordinal);
            artifacts.Add(($"{artifact.Name}", Encoding.Latin1.GetBytes(text)));
        }

        JsonObject Facts(JsonObject sources) =>
            JsonNode
                .Parse(sources[MySqlFacts.SourceName]!.ToJsonString().Replace(words, others, StringComparison.Ordinal))!
                .AsObject();
        var rewritten = new BytesSource(MySqlFacts.SourceName, [.. artifacts])
        {
            Facts = Facts(point.Manifest.Sources),
            SealedFacts = Facts(contents.Sources!),
        };
        return FromPoint(await _points.PointAsync(rewritten));
    }

    /// <summary>Changes one byte in the middle of a stored artifact.</summary>
    public async Task DamageAsync(RecoveryPoint point, ArtifactEntry entry, CancellationToken cancellationToken)
    {
        var key = _points.Layout.InPoint(point.Id, entry.Key);
        var bytes = await _store.ReadAsync($"{key}", cancellationToken);
        bytes[bytes.Length / 2] ^= 1;
        _store.Overwrite(key, bytes);
    }

    /// <summary>A file that the stock tool wrote.</summary>
    public async Task<string> DumpAsync(SqlServer server, string options, CancellationToken cancellationToken)
    {
        var file = _folder.File("dump.sql");
        string[] arguments =
        [
            "--no-defaults",
            $"--host={server.Address}",
            $"--user={server.Root.User}",
            $"--result-file={file}",
            .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        ];
        var dump = await StockTools.RunAsync(
            TestCache.Require("mariadb/10.11/bin/mariadb-dump", "eng/mariadb.sh"),
            arguments,
            environment: new Dictionary<string, string> { ["MYSQL_PWD"] = server.Root.Password },
            cancellationToken: cancellationToken
        );
        dump.Succeeded();
        return file;
    }

    public Inventory Inventory(SqlServer server, string more = "", SqlAccount? account = null) =>
        InventoryFile.Parse(
            $$"""
            cluster: production
            mysql:
              host: {{server.Address}}
              user: {{(account ?? server.Root).User}}
              passwordFile: {{(account ?? server.Root).PasswordFile}}

            """ + string.Concat(more.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => $"  {line}\n")),
            _folder.File("inventory.yaml")
        );

    /// <summary>Restores a schema under another name.</summary>
    public Task<RestoreReport> RunAsync(
        SqlServer server,
        string schema,
        string name,
        RestoreSource source,
        CancellationToken cancellationToken
    ) => RunAsync(Inventory(server, $"schemas: {{{schema}: {name}}}"), source, cancellationToken);

    public async Task<RestoreReport> RunAsync(
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        var plan = await Restore.PlanAsync(inventory, source, [], cancellationToken);
        return await Restore.RunAsync(plan, source, cancellationToken);
    }

    /// <summary>Captures a schema and restores it elsewhere. Fails unless every row and every object is there.</summary>
    public async Task MoveAsync(
        SqlServer from,
        SqlServer to,
        string schema,
        string name,
        CancellationToken cancellationToken
    )
    {
        var source = await CaptureAsync(from, 1 << 20, schema);

        var report = await RunAsync(to, schema, name, source, cancellationToken);

        Assert.False(report.Degraded, string.Join("\n", report.Findings));
        Assert.Equal(report.MySql!.Tables, report.MySql!.Equal);
    }

    /// <summary>Cancels a run when it reports the given event for a step. The run has then ended and can be resumed.</summary>
    public async Task StopAsync(
        string step,
        RunEventKind at,
        Func<CancellationToken, Task> run,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        OnEvent = happened =>
        {
            if (happened.Step == step && happened.Kind == at)
            {
                stop.Cancel();
            }
        };
        var error = await Assert.ThrowsAsync<DrException>(() => run(stop.Token));
        Assert.Equal(ErrorCode.Cancelled, error.Code);
        OnEvent = _ => { };
    }

    /// <summary>Starts a run from a point and stops it in each step, resuming it each time.</summary>
    public async Task StopInEachStepAsync(
        Inventory inventory,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        await StopAsync(
            MySqlSteps.Schema,
            RunEventKind.Started,
            stop => RunAsync(inventory, source, stop),
            cancellationToken
        );
        foreach (
            var (step, at) in new[]
            {
                (MySqlSteps.Load, RunEventKind.Progressed),
                (MySqlSteps.Indexes, RunEventKind.Started),
                (MySqlSteps.Code, RunEventKind.Started),
                (MySqlSteps.Verify, RunEventKind.Started),
                (MySqlSteps.Activate, RunEventKind.Started),
            }
        )
        {
            await StopAsync(step, at, stop => Restore.ResumeAsync(LastRun, source, stop), cancellationToken);
        }
    }

    public void Report(RunEvent value)
    {
        OnEvent(value);
        lock (Events)
        {
            Events.Add(value);
        }
    }

    public void Dispose()
    {
        _points.Dispose();
        _folder.Dispose();
    }
}
