using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Manifests;
using Dr.Service.Tests.Telemetry;
using Dr.Service.Work;
using Dr.Testing.Compatibility;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Microsoft.OpenApi;

namespace Dr.Service.Tests.Pages;

/// <summary>Validates the service's responses against <c>openapi.json</c> with third-party validators.</summary>
public sealed class ApiDescriptionTests : IAsyncLifetime
{
    private const string Description = "/api/v1/openapi.json";
    private const string Cluster = "/api/v1/clusters/production";
    private static readonly string s_schemas = Path.Combine(MetricsPage.Root, "docs/design/schema");
    private readonly PageFixture _fixture = new();

    // By request: the actual response and the expected schema.
    private readonly JsonObject _answers = [];
    private readonly JsonObject _promises = [];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _fixture.DisposeAsync();

    [Fact]
    public async Task Every_route_responds_as_described_regardless_of_earlier_requests()
    {
        var point = await SetUpAsync();
        using var known = _fixture.Visitor(PageFixture.Token);
        var document = (await known.GetFromJsonAsync<JsonObject>(Description))!;
        var ways =
            from way in document["paths"]!.AsObject()
            from verb in way.Value!.AsObject()
            // a held point can be released, and a paused cluster can be resumed
            orderby way.Key
            select (Verb: verb.Key, Path: way.Key, Promise: verb.Value!["responses"]!);
        var reads = ways.Where(way => way.Verb == "get").ToList();

        await AskAllAsync(reads);
        foreach (var order in ways.Where(way => way.Verb == "post").ToList())
        {
            await AskAllAsync([order, .. reads]);
        }

        // documents from the store have their own schemas too
        var details = (await known.GetFromJsonAsync<JsonObject>($"{Cluster}/points/{point.Id}"))!;
        Expect("manifest", details["manifest"]);
        Expect("proof", details["proofs"]![0]);
        Expect("drill", (await known.GetFromJsonAsync<JsonArray>($"{Cluster}/drills"))![0]);
        var complaints = await ComplaintsAsync(document);
        Assert.True(complaints.Length == 0, complaints);

        async Task AskAllAsync(IEnumerable<(string Verb, string Path, JsonNode Promise)> asked)
        {
            foreach (var (verb, path, promise) in asked)
            {
                var address = path.Replace("{cluster}", "production").Replace("{point}", $"{point.Id}");
                await AskAsync(known, verb, address, promise);
            }
        }
    }

    [Fact]
    public async Task Error_responses_are_described_too()
    {
        await _fixture.StartAsync();
        using var known = _fixture.Visitor(PageFixture.Token);
        var document = (await known.GetFromJsonAsync<JsonObject>(Description))!;
        var promise = document["paths"]!["/api/v1/clusters/{cluster}"]!["get"]!["responses"]!;

        await AskAsync(known, "get", "/api/v1/clusters/prodution", promise);

        Assert.NotNull(_answers.Single().Value!["error"]);
        var complaints = await ComplaintsAsync(document);
        Assert.True(complaints.Length == 0, complaints);
        _answers[_answers.Single().Key] = new JsonObject { ["error"] = "without a hint" };
        Assert.Contains("'hint' is a required property", await ComplaintsAsync(document), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_description_is_valid_and_all_its_references_resolve()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();

        var read = OpenApiDocument.Parse(await visitor.GetStringAsync(Description), "json").Diagnostic!;

        Assert.Empty(read.Errors.Concat(read.Warnings).Select(problem => $"{problem}"));
    }

    [Fact]
    public async Task Released_routes_and_fields_stay()
    {
        await _fixture.StartAsync();
        using var visitor = _fixture.Visitor();
        var document = (await visitor.GetFromJsonAsync<JsonObject>(Description))!;

        var fields =
            from path in document["paths"]!.AsObject()
            from verb in path.Value!.AsObject()
            from body in verb.Value!["responses"]!.AsObject().Append(new("request", verb.Value["requestBody"]))
            where body.Value is not null
            let name = $"{verb.Key} {path.Key} {body.Key} "
            from field in JsonFields.OfSchema(body.Value["content"]?["application/json"]?["schema"], name).Append(name)
            select field.TrimEnd();

        Release.AssertKept("api", fields);
    }

    /// <summary>A point with its proof and a drill, a running job, a successful job and a failed job.</summary>
    private async Task<RecoveryPoint> SetUpAsync()
    {
        var points = _fixture.Programs.Points;
        var point = await points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", new byte[1000])));
        await points.ProveAsync(point);
        await points.DrillAsync(point);
        await _fixture.StartAsync();
        var now = points.Clock.GetUtcNow();
        _fixture.Work.Begin(new JobItem(point.Cluster, JobKind.Verify, now), now).Report(new("etcd", default, "reads"));
        foreach (var code in new ErrorCode?[] { null, ErrorCode.Failed })
        {
            var result = new JobResult(code, "it ended") { Point = code is null ? point.Id : null };
            _fixture.Work.End(new JobOutcome(new JobItem(point.Cluster, JobKind.Check, now), now, now, result));
        }

        return point;
    }

    private async Task AskAsync(HttpClient known, string verb, string address, JsonNode promise)
    {
        using var request = new HttpRequestMessage(new HttpMethod(verb.ToUpperInvariant()), address);
        // each action reads only the fields that it needs
        request.Content = verb == "post" ? JsonContent.Create(new { kind = "backup", because = "a test" }) : null;
        using var response = await known.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        var asked = $"{_answers.Count}: {verb} {address}";
        var described = promise[$"{(int)response.StatusCode}"] ?? promise["default"];
        Assert.True(response.IsSuccessStatusCode == (described != promise["default"]), $"{asked}: {body}");
        if (described!["content"]?["application/json"]?["schema"] is { } schema)
        {
            _answers[asked] = JsonNode.Parse(body);
            _promises[asked] = schema.DeepClone();
        }
        else
        {
            Assert.Equal("", body);
        }
    }

    private void Expect(string document, JsonNode? answer)
    {
        _answers[document] = answer?.DeepClone();
        _promises[document] = new JsonObject { ["$ref"] = $"file://{s_schemas}/{document}.schema.json" };
    }

    /// <summary>Validates all responses at once, because the validator is slow to start.</summary>
    private async Task<string> ComplaintsAsync(JsonObject document)
    {
        var schema = new JsonObject
        {
            ["$schema"] = "https://json-schema.org/draft/2020-12/schema",
            ["components"] = document["components"]!.DeepClone(),
            ["properties"] = _promises.DeepClone(),
        };
        _fixture.Programs.Write("schema.json", schema.ToJsonString());
        _fixture.Programs.Write("answers.json", _answers.ToJsonString());
        string[] validate = ["-m", "jsonschema", "--error-format", "{error.json_path}: {error.message}\n"];
        var files = new[] { "-i", _fixture.Programs.PathOf("answers.json"), _fixture.Programs.PathOf("schema.json") };
        var run = await StockTools.RunAsync(StockTools.Python, [.. validate, .. files]);
        return run.ExitCode == 0 ? "" : run.Output + run.Error;
    }
}
