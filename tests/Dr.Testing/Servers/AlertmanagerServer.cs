using System.Text.Json.Nodes;

namespace Dr.Testing.Servers;

/// <summary>A Prometheus Alertmanager that sends no notifications; tests query its alerts. Ready in less than a second.</summary>
public sealed class AlertmanagerServer : IAsyncDisposable
{
    private const int Port = 9093;
    private readonly TestFolder _folder = TestFolder.Create("alertmanager");
    private readonly LoopbackSubnet _subnet = LoopbackSubnet.Claim();
    private readonly HttpClient _client = new();
    private readonly ProcessRunner _process;

    private AlertmanagerServer()
    {
        File.WriteAllText(_folder.File("config.yaml"), "route:\n  receiver: nobody\nreceivers:\n  - name: nobody\n");
        Url = $"http://{_subnet.Address(1)}:{Port}";
        _process = new ProcessRunner(
            StockTools.Alertmanager,
            [
                $"--config.file={_folder.File("config.yaml")}",
                $"--storage.path={_folder.SubFolder("data")}",
                $"--web.listen-address={_subnet.Address(1)}:{Port}",
                "--cluster.listen-address=",
            ],
            _folder.Path
        );
    }

    public string Url { get; }

    public static async Task<AlertmanagerServer> StartAsync()
    {
        var server = new AlertmanagerServer();
        await server._process.StartAsync(CancellationToken.None);
        await Waiting.UntilAsync(
            "Alertmanager answers",
            Waiting.WaitTimeout,
            server.IsReadyAsync,
            CancellationToken.None
        );
        return server;
    }

    /// <summary>The active alerts.</summary>
    public async Task<JsonArray> AlertsAsync() =>
        JsonNode.Parse(await _client.GetStringAsync(new Uri($"{Url}/api/v2/alerts")))!.AsArray();

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _client.Dispose();
        _subnet.Dispose();
        _folder.Dispose();
    }

    private async Task<bool> IsReadyAsync(CancellationToken cancellationToken)
    {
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
