using System.Collections.Concurrent;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Runs;
using Dr.Service.Alerts;
using Dr.Service.Pruning;
using Dr.Service.Watching;
using Dr.Service.WebServer;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Tests.Pages;

/// <summary>The web interface as users reach it: a real server on a local address, over a store with real points.</summary>
internal sealed class PageFixture : IAsyncDisposable
{
    public const string Token = "0123456789abcdef0123456789abcdef";
    private WebApplication? _host;

    public ProgramFixture Programs { get; } = new("service-page");

    /// <summary>Every line that the service logged.</summary>
    public ConcurrentQueue<string> Log { get; } = new();

    public FakeWorkSchedule Schedule { get; } = new();

    public Uri Address => new(_host!.Urls.Single());

    public JobTracker Work => _host!.Services.GetRequiredService<JobTracker>();

    public AlertDispatcher Dispatcher => _host!.Services.GetRequiredService<AlertDispatcher>();

    /// <param name="service">The keys under <c>service</c> in dr.yaml, except the address.</param>
    /// <param name="scheme">http or https.</param>
    /// <param name="keepsPages">Whether pages are cached as in production. Other tests request a page again immediately.</param>
    public async Task StartAsync(
        string service = "login: {tokenFile: token}",
        string scheme = "http",
        bool keepsPages = false
    )
    {
        Programs.WriteSecret("token", Token + "\n");
        Programs.Write("dr.yaml", $"{Programs.Configuration}service:\n  listen: {scheme}://127.0.0.1:0\n  {service}\n");
        var configuration = DrConfiguration.Read(Programs.PathOf("dr.yaml"), _ => null);
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls(configuration.Service.Listen.ToString());
        builder
            .Services.AddSingleton(configuration)
            .AddSingleton(Unattended.At(Programs.Folder, Programs.Points.Clock))
            .AddSingleton<TimeProvider>(Programs.Points.Clock)
            .AddSingleton<JobTracker>()
            .AddSingleton<JobRegistry>()
            .AddSingleton<JobCapabilities>()
            .AddSingleton<IJobSchedule>(Schedule)
            .AddSingleton<HoldOperations>()
            .AddWatching()
            // why: a jump of the clock would time out a poll in the background, and the store would count as hanging
            .RemoveAll<IHostedService>()
            .AddAlerts(database: null);
        builder.Logging.ClearProviders().AddProvider(new LogLines(Log));
        builder.AddPages(configuration);
        if (!keepsPages)
        {
            // why: with only a short lifetime, a request can still share the response of one that is just ending
            builder.Services.Configure<OutputCacheOptions>(cache =>
                cache.AddBasePolicy(
                    policy => policy.VaryByValue(request => new("request", request.TraceIdentifier)),
                    excludeDefaultPolicy: true
                )
            );
        }

        _host = builder.Build();
        _host.MapPages();
        await _host.StartAsync();
        await InspectAsync();
    }

    /// <summary>Starts a new service with the same state directory.</summary>
    public async Task RestartAsync()
    {
        await _host!.StopAsync();
        await _host.DisposeAsync();
        await StartAsync();
    }

    /// <summary>Moves the clock by a day without firing the timers of that day.</summary>
    public void SkipDay() => Programs.Points.Clock.AdjustTime(Programs.Points.Clock.GetUtcNow().AddDays(1));

    /// <summary>Reports a backup job that takes these steps and fails.</summary>
    public void FailBackup(string cause, params RunEvent[] steps)
    {
        var clock = Programs.Points.Clock;
        var work = Work.Begin(new(Programs.Points.Layout.Cluster, JobKind.Backup, default), clock.GetUtcNow());
        Array.ForEach(steps, work.Report);
        var result = new JobResult(ErrorCode.Failed, cause, "run `dr-service check`");
        Work.End(new JobOutcome(work.Item, work.StartedAt, clock.GetUtcNow(), result));
        clock.Advance(TimeSpan.FromSeconds(1));
    }

    /// <summary>Makes the service read the store now.</summary>
    public Task InspectAsync()
    {
        var configuration = _host!.Services.GetRequiredService<DrConfiguration>();
        return _host.Services.GetRequiredService<ProtectionTracker>().RefreshAsync(configuration.Clusters[0], default);
    }

    /// <summary>Polls the store, then requests the page.</summary>
    public async Task<string> ReadAsync(string path)
    {
        await InspectAsync();
        using var visitor = Visitor();
        return await visitor.GetStringAsync(path);
    }

    public async Task<RecoveryPoint> PointAsync(params Finding[] findings)
    {
        var source = new BytesSource("etcd", ("etcd/snapshot.db", new byte[1000]));
        foreach (var finding in findings)
        {
            source.Finding(finding);
        }

        return await Programs.Points.PointAsync(source);
    }

    /// <summary>A client with its own cookies that does not follow redirects.</summary>
    public HttpClient Visitor(string? bearer = null)
    {
        var client = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false }) { BaseAddress = Address };
        if (bearer is not null)
        {
            client.DefaultRequestHeaders.Authorization = new("Bearer", bearer);
        }

        return client;
    }

    public async Task StopAsync() => await _host!.StopAsync();

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        Programs.Dispose();
    }

    private sealed class LogLines(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) => lines.Enqueue($"{logLevel} {eventId.Id} {formatter(state, exception)} {exception}");

        public void Dispose() { }
    }
}
