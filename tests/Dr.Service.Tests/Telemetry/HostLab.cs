using System.Text;
using Dr.Application.Configuration;
using Dr.Manifests;
using Dr.Service.Hosting;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Dr.Service.Tests.Telemetry;

/// <summary>The whole service in this process, over a real store, with a clock that only the test advances.</summary>
internal sealed class HostLab : IAsyncDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);
    private readonly StringBuilder _log = new();
    private readonly HttpClient _client = new();

    public HostLab(string name) => Programs = new ProgramFixture(name);

    public ProgramFixture Programs { get; }

    public WebApplication Host { get; private set; } = null!;

    /// <summary>Replaces dependencies of the service.</summary>
    public Action<IServiceCollection>? Change { get; init; }

    public string Log
    {
        get
        {
            lock (_log)
            {
                return _log.ToString();
            }
        }
    }

    /// <param name="more">The rest of dr.yaml.</param>
    /// <param name="clusters">The number of clusters in addition to the one with points.</param>
    /// <param name="works">Its job handlers.</param>
    public async Task StartAsync(string more = "", int clusters = 0, params IClusterJob[] works)
    {
        var names = Enumerable.Range(1, clusters).Select(number => $"  - name: cluster-{number}\n");
        var text = Programs.Configuration.Replace("clusters:\n", $"clusters:\n{string.Concat(names)}");
        Programs.Write("dr.yaml", $"{text}service:\n  listen: http://127.0.0.1:0\n{more}");
        var environment = Unattended.At(Programs.Folder, Programs.Points.Clock) with
        {
            Error = new LogWriter(_log),
            Variable = name => Programs.Variables.GetValueOrDefault(name),
        };
        // why: only the test's own events must be reported, not those of real jobs running meanwhile
        Host = ServiceHost.Build(
            DrConfiguration.Read(Programs.PathOf("dr.yaml"), _ => null),
            environment,
            services =>
            {
                services.RemoveAll<IClusterJob>();
                Array.ForEach(works, work => services.AddSingleton(work));
                Change?.Invoke(services);
            }
        );
        await Host.StartAsync();
    }

    public Task<RecoveryPoint> PointAsync() =>
        Programs.Points.PointAsync(new BytesSource("etcd", ("snapshot.db", [1, 2, 3])));

    /// <summary>A job that ends immediately.</summary>
    public RunningJob Begin(JobKind kind)
    {
        var now = Programs.Points.Clock.GetUtcNow();
        return Host
            .Services.GetRequiredService<JobTracker>()
            .Begin(new JobItem(Programs.Points.Layout.Cluster, kind, now), now);
    }

    public void End(RunningJob work, JobResult result) =>
        Host
            .Services.GetRequiredService<JobTracker>()
            .End(new JobOutcome(work.Item, work.StartedAt, Programs.Points.Clock.GetUtcNow(), result));

    public Task<string> MetricsAsync() => _client.GetStringAsync(new Uri($"{Host.Urls.First()}/metrics"));

    /// <summary>Advances the clock by minutes until the condition holds.</summary>
    public Task PassUntilAsync(string what, Func<Task<bool>> condition) =>
        Waiting.UntilAsync(
            what,
            s_limit,
            async _ =>
            {
                Programs.Points.Clock.Advance(TimeSpan.FromMinutes(1));
                return await condition();
            },
            CancellationToken.None
        );

    public async ValueTask DisposeAsync()
    {
        await Host.StopAsync();
        await Host.DisposeAsync();
        _client.Dispose();
        Programs.Dispose();
    }

    private sealed class LogWriter(StringBuilder log) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            lock (log)
            {
                log.AppendLine(value);
            }
        }
    }
}
