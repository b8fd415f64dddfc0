using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Dr.Bench.Comparisons;

namespace Dr.Bench.Week;

/// <summary>A bucket of a stock MinIO behind 30 ms of latency. The server counts its own requests.</summary>
internal sealed partial class RemoteBucket(BenchSettings settings, string data, TimeProvider clock) : IAsyncDisposable
{
    private const string Direct = "127.0.0.24:9017";
    private const string Delayed = "127.0.0.24:9018";
    private const string Secret = "benchmark";

    private readonly HttpClient _http = new();
    private readonly CancellationTokenSource _stop = new();
    private Process? _server;
    private Task _proxy = Task.CompletedTask;

    /// <summary>The value of <c>store</c> in dr.yaml.</summary>
    public static string Store => $"s3: {{bucket: week, endpoint: \"http://{Delayed}\", pathStyle: true}}";

    /// <summary>Starts the server with the files of a directory store. Processes that start later have its credentials.</summary>
    public async Task StartAsync(string directory, CancellationToken cancellationToken)
    {
        foreach (
            var name in new[] { "MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY" }
        )
        {
            Environment.SetEnvironmentVariable(name, Secret);
        }

        Environment.SetEnvironmentVariable("MC_HOST_bench", $"http://{Secret}:{Secret}@{Direct}");
        var start = new ProcessStartInfo(
            Path.Join(settings.S3Programs, "minio"),
            ["server", "--quiet", $"--address={Direct}", $"--certs-dir={data}-certs", data]
        )
        {
            Environment =
            {
                ["MINIO_BROWSER"] = "off",
                ["MINIO_UPDATE"] = "off",
                ["MINIO_PROMETHEUS_AUTH_TYPE"] = "public",
                // Its scanner would compete with the measured commands for the CPUs.
                ["MINIO_SCANNER_SPEED"] = "slowest",
            },
        };
        _server = Process.Start(start)!;
        await File.WriteAllTextAsync(Path.Join(settings.Work, "minio.pid"), $"{_server.Id}", cancellationToken);
        _proxy = new DelayProxy(
            IPEndPoint.Parse(Delayed),
            IPEndPoint.Parse(Direct),
            TimeSpan.FromMilliseconds(30),
            clock
        ).RunAsync(_stop.Token);
        await ClientAsync(["ready", "bench"], cancellationToken);
        await ClientAsync(["mb", "bench/week"], cancellationToken);
        await ClientAsync(["mirror", "--max-workers=8", directory, "bench/week"], cancellationToken);
    }

    /// <summary>The requests that the server received during an action.</summary>
    public async Task<RequestCount> CountAsync(Func<Task> action, CancellationToken cancellationToken)
    {
        var before = await ReadTotalAsync(cancellationToken);
        await action();
        return (await ReadTotalAsync(cancellationToken)).Add(before, -1);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _proxy.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _server?.Kill();
        await (_server?.WaitForExitAsync(CancellationToken.None) ?? Task.CompletedTask);
        _server?.Dispose();
        _stop.Dispose();
        _http.Dispose();
    }

    private async Task<RequestCount> ReadTotalAsync(CancellationToken cancellationToken)
    {
        var metrics = await _http.GetStringAsync(
            new Uri($"http://{Direct}/minio/metrics/v3/api/requests"),
            cancellationToken
        );
        return Total()
            .Matches(metrics)
            .Aggregate(
                new RequestCount(),
                (sum, line) =>
                    sum.Add(
                        RequestCount.Of(line.Groups[1].Value),
                        double.Parse(line.Groups[2].Value, CultureInfo.InvariantCulture)
                    )
            );
    }

    private Task<string> ClientAsync(string[] arguments, CancellationToken cancellationToken) =>
        BenchEnvironment.OutputAsync(
            Path.Join(settings.S3Programs, "mc"),
            ["--quiet", $"--config-dir={data}-client", .. arguments],
            cancellationToken
        );

    [GeneratedRegex("""^minio_api_requests_total\{name="(\w+)".*type="s3"\} (\S+)$""", RegexOptions.Multiline)]
    private static partial Regex Total();
}
