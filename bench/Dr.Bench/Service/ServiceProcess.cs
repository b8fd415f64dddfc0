using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text.Json;
using Dr.Bench.Comparisons;
using Dr.Bench.Measuring;

namespace Dr.Bench.Service;

/// <summary>A <c>dr-service run</c> process, queried through its API and metrics. Stopped on dispose.</summary>
internal sealed class ServiceProcess : IAsyncDisposable
{
    public const string Address = "http://127.0.0.1:8428";
    private const string Backup = "backup";
    private const string Prune = "prune";
    private const string Prove = "prove";
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private readonly Process _process;
    private readonly TimeProvider _clock;

    private ServiceProcess(Process process, HttpClient client, TimeProvider clock) =>
        (_process, Client, _clock) = (process, client, clock);

    public HttpClient Client { get; }

    /// <summary>Seconds from the start of the process until it showed its first page.</summary>
    public double FirstPage { get; private set; }

    /// <summary>Seconds from the start of the process until it had read the points of every cluster.</summary>
    public double AllRead { get; private set; }

    /// <param name="token">The token that the API requires to start jobs.</param>
    public static async Task<ServiceProcess> StartAsync(
        BenchSettings settings,
        BenchEnvironment environment,
        string token,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        string[] line = [settings.Service, "run", "--config", environment.Configuration];
        var start = new ProcessStartInfo(
            "/bin/sh",
            ["-c", "exec \"$@\" >>\"$0\" 2>&1 </dev/null", environment.Log, .. line]
        );
        // The systemd unit and the container set this too.
        start.Environment["MALLOC_ARENA_MAX"] = "2";
        var client = new HttpClient { BaseAddress = new Uri(Address) };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        var started = clock.GetTimestamp();
        var service = new ServiceProcess(Process.Start(start)!, client, clock);
        service.FirstPage = await service.AnswerAsync("/", started, cancellationToken);
        service.AllRead = await service.AnswerAsync("/readyz", started, cancellationToken);
        return service;
    }

    /// <summary>The current resident memory of the process itself.</summary>
    public double ResidentMiB
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64 / 1048576.0;
        }
    }

    /// <summary>Peak memory of the process since startup, excluding the child processes of proofs.</summary>
    public double PeakMiB => ProcStat.OwnPeakMiB(_process.Id);

    public int Handles => Directory.GetFiles($"/proc/{_process.Id}/fd").Length;

    public int Threads => _process.Threads.Count;

    /// <summary>Starts a backup and waits until no job is running, including the follow-up jobs.</summary>
    /// <returns>Seconds of the backup, as the service counts them.</returns>
    public Task<double> BackUpAsync(string cluster, CancellationToken cancellationToken) =>
        DoAsync(cluster, Backup, Prune, cancellationToken);

    /// <summary>Starts a proof of the newest point (a sandbox restore and comparison) and waits until no job is running.</summary>
    /// <returns>Seconds of the proof, as the service counts them.</returns>
    public Task<double> ProveAsync(string cluster, CancellationToken cancellationToken) =>
        DoAsync(cluster, Prove, Prove, cancellationToken);

    /// <summary>Starts a backup of each cluster and waits for each cluster's final prune.</summary>
    public async Task BackUpAllAsync(IReadOnlyList<string> clusters, CancellationToken cancellationToken)
    {
        var asked = _clock.GetUtcNow();
        foreach (var cluster in clusters)
        {
            await OrderAsync(cluster, Backup, cancellationToken);
        }

        // Poll throughout, because the service's history holds fewer jobs than such a night has.
        var left = clusters.ToHashSet();
        while (left.Count > 0)
        {
            await WaitAsync(cancellationToken);
            using var work = await WorkAsync(cancellationToken);
            var ended = EndedSince(work, asked);
            left.RemoveWhere(cluster => ended.ContainsKey((cluster, Prune)));
        }
    }

    /// <summary>Sends an authenticated GET request and returns the body.</summary>
    public Task<string> ReadAsync(string path, CancellationToken cancellationToken) =>
        Client.GetStringAsync(new Uri(path, UriKind.Relative), cancellationToken);

    /// <param name="last">The kind of follow-up job that finishes last.</param>
    private async Task<double> DoAsync(string cluster, string kind, string last, CancellationToken cancellationToken)
    {
        var asked = _clock.GetUtcNow();
        await OrderAsync(cluster, kind, cancellationToken);
        while (true)
        {
            await WaitAsync(cancellationToken);
            using var work = await WorkAsync(cancellationToken);
            var ended = EndedSince(work, asked);
            if (
                work.RootElement.GetProperty("running").GetArrayLength() == 0
                && ended.ContainsKey((cluster, last))
                && ended.TryGetValue((cluster, kind), out var seconds)
            )
            {
                return seconds;
            }
        }
    }

    private async Task OrderAsync(string cluster, string kind, CancellationToken cancellationToken)
    {
        using var order = new StringContent($$"""{"kind":"{{kind}}"}""", new MediaTypeHeaderValue("application/json"));
        var answer = await Client.PostAsync(
            new Uri($"/api/v1/clusters/{cluster}/work", UriKind.Relative),
            order,
            cancellationToken
        );
        answer.EnsureSuccessStatusCode();
    }

    private async Task<JsonDocument> WorkAsync(CancellationToken cancellationToken) =>
        JsonDocument.Parse(await ReadAsync("/api/v1/work", cancellationToken));

    /// <exception cref="BenchException">The service has ended.</exception>
    public Task WaitAsync(CancellationToken cancellationToken) =>
        _process.HasExited
            ? throw new BenchException($"dr-service run exited with {_process.ExitCode}")
            : Task.Delay(s_pause, _clock, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }

        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
    }

    /// <summary>The duration in seconds of each finished job that started since the given time.</summary>
    /// <exception cref="BenchException">One failed.</exception>
    private static Dictionary<(string Cluster, string Kind), double> EndedSince(JsonDocument work, DateTimeOffset since)
    {
        var ended = new Dictionary<(string Cluster, string Kind), double>();
        foreach (var one in work.RootElement.GetProperty("ended").EnumerateArray())
        {
            var started = one.GetProperty("begunAt").GetDateTimeOffset();
            if (started < since)
            {
                continue;
            }

            var (cluster, kind) = (one.GetProperty("cluster").GetString()!, one.GetProperty("kind").GetString()!);
            if (one.GetProperty("code").ValueKind != JsonValueKind.Null)
            {
                throw new BenchException($"a {kind} of {cluster} failed: {one.GetProperty("text").GetString()}");
            }

            // The newest comes first.
            ended.TryAdd((cluster, kind), (one.GetProperty("endedAt").GetDateTimeOffset() - started).TotalSeconds);
        }

        return ended;
    }

    /// <returns>Seconds from the given timestamp to the first successful response.</returns>
    private async Task<double> AnswerAsync(string path, long started, CancellationToken cancellationToken)
    {
        while (!await AnswersAsync(path, cancellationToken))
        {
            await WaitAsync(cancellationToken);
        }

        return _clock.GetElapsedTime(started).TotalSeconds;
    }

    private async Task<bool> AnswersAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await Client.GetAsync(new Uri(path, UriKind.Relative), cancellationToken);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
