using System.Text.Json.Nodes;

namespace Dr.Testing.Servers;

/// <summary>A real Prometheus server. Ready in about a second; it discovers its scrape targets a few seconds later.</summary>
public sealed class PrometheusServer : IAsyncDisposable
{
    private const int Port = 9090;
    private readonly TestFolder _folder = TestFolder.Create("prometheus");
    private readonly LoopbackSubnet _subnet = LoopbackSubnet.Claim();
    private readonly HttpClient _client = new();
    private readonly ProcessRunner _process;

    private PrometheusServer()
    {
        Url = $"http://{_subnet.Address(1)}:{Port}";
        _process = new ProcessRunner(
            TestCache.Require("alerting/bin/prometheus", "eng/alerting.sh"),
            [
                $"--config.file={_folder.File("prometheus.yaml")}",
                $"--storage.tsdb.path={_folder.SubFolder("data")}",
                $"--web.listen-address={_subnet.Address(1)}:{Port}",
            ],
            _folder.Path
        );
    }

    public string Url { get; }

    /// <param name="configuration">The contents of prometheus.yaml.</param>
    /// <param name="files">The files that the configuration refers to, by name. They are written next to it.</param>
    /// <exception cref="InvalidOperationException">Prometheus rejects the configuration. The message gives the reason.</exception>
    public static async Task<PrometheusServer> StartAsync(
        string configuration,
        IReadOnlyDictionary<string, string> files
    )
    {
        var server = new PrometheusServer();
        foreach (var (name, text) in files.Append(new("prometheus.yaml", configuration)))
        {
            await File.WriteAllTextAsync(server._folder.File(name), text);
        }

        await server._process.StartAsync(CancellationToken.None);
        await Waiting.UntilAsync(
            "Prometheus answers",
            Waiting.WaitTimeout,
            server.IsReadyAsync,
            CancellationToken.None
        );
        return server;
    }

    /// <summary>Queries an API endpoint, for example <c>rules</c> or <c>targets</c>.</summary>
    /// <exception cref="InvalidOperationException">Prometheus rejects the request. The message gives the reason.</exception>
    public async Task<JsonNode> AskAsync(string question)
    {
        using var response = await _client.GetAsync(new Uri($"{Url}/api/v1/{question}"));
        var answer = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        return answer["data"] ?? throw new InvalidOperationException($"{question}: {answer["error"]}");
    }

    /// <summary>The series that an expression currently returns.</summary>
    /// <exception cref="InvalidOperationException">The expression is invalid. The message gives the reason.</exception>
    public async Task<JsonArray> EvaluateAsync(string expression) =>
        (await AskAsync($"query?query={Uri.EscapeDataString(expression)}"))["result"]!.AsArray();

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _client.Dispose();
        _subnet.Dispose();
        _folder.Dispose();
    }

    private async Task<bool> IsReadyAsync(CancellationToken cancellationToken)
    {
        if (_process.HasEnded)
        {
            throw new InvalidOperationException(await _process.LogAsync(cancellationToken));
        }

        try
        {
            using var response = await _client.GetAsync(new Uri($"{Url}/-/ready"), cancellationToken);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
