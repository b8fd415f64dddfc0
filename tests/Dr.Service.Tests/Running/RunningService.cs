using System.Net;
using System.Net.Http.Json;
using Dr.Application.Configuration;
using Dr.Service.Hosting;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using Hangfire;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Dr.Service.Tests.Running;

/// <summary>The whole service in this process, on a lab's real store.</summary>
internal sealed class RunningService : IAsyncDisposable
{
    private readonly WebApplication _host;

    private RunningService(WebApplication host) => _host = host;

    /// <summary>The finished jobs, oldest first.</summary>
    /// <remarks>The queue records an end later, and refuses that kind of job until then: see <see cref="UntilRecordedAsync"/>.</remarks>
    public IReadOnlyList<JobOutcome> Ended => [.. Get<JobTracker>().Ended.Reverse()];

    /// <summary>Writes a dr.yaml with many clusters and nothing to back up.</summary>
    /// <param name="fixture">Provides the store and keys.</param>
    /// <param name="schedule">Without its braces.</param>
    /// <param name="clusters">Their names.</param>
    /// <param name="atOnce">The maximum number of concurrent jobs.</param>
    public static void Configure(
        ProgramFixture fixture,
        string schedule,
        IReadOnlyList<ClusterName> clusters,
        int atOnce = 1
    )
    {
        var text = fixture.Configuration;
        fixture.Write(
            "dr.yaml",
            $$"""
            clusters: [{{string.Join(", ", clusters.Select(cluster => $"{{name: {cluster}}}"))}}]
            schedule: { {{schedule}} }
            service: {listen: 'http://127.0.0.1:0', atOnce: {{atOnce}}}
            {{text[text.IndexOf("store:", StringComparison.Ordinal)..]}}
            """
        );
    }

    /// <summary>Starts the service with the test's job handlers.</summary>
    public static Task<RunningService> StartAsync(ProgramFixture fixture, params IClusterJob[] works) =>
        StartAsync(fixture, TextWriter.Null, works);

    /// <inheritdoc cref="StartAsync(ProgramFixture, IClusterJob[])"/>
    public static Task<RunningService> StartAsync(ProgramFixture fixture, TextWriter log, params IClusterJob[] works) =>
        StartAsync(
            fixture,
            services =>
            {
                services.RemoveAll<IClusterJob>();
                Array.ForEach(works, work => services.AddSingleton(work));
            },
            log
        );

    /// <summary>Starts the service with its production job handlers.</summary>
    public static Task<RunningService> StartWholeAsync(ProgramFixture fixture, TextWriter? log = null) =>
        StartAsync(fixture, _ => { }, log);

    /// <summary>Starts the service with changed dependencies.</summary>
    public static async Task<RunningService> StartAsync(
        ProgramFixture fixture,
        Action<IServiceCollection> change,
        TextWriter? log = null
    )
    {
        var environment = Unattended.At(fixture.Folder, TimeProvider.System) with { Error = log ?? TextWriter.Null };
        var configuration = DrConfiguration.Read(fixture.PathOf("dr.yaml"), _ => null);
        var host = ServiceHost.Build(configuration, environment, change);
        await host.StartAsync();
        return new RunningService(host);
    }

    public Uri Address => new(_host.Urls.Single());

    /// <summary>The content of a page; the first page by default.</summary>
    public async Task<string> ReadPageAsync(string path = "/")
    {
        using var visitor = new HttpClient();
        return await visitor.GetStringAsync(new Uri(Address, path));
    }

    /// <summary>Sends a request, authenticated if a token is given.</summary>
    public async Task<HttpStatusCode> AskAsync(
        HttpMethod method,
        string path,
        string? token = null,
        object? order = null
    )
    {
        using var visitor = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false });
        using var request = new HttpRequestMessage(method, new Uri(Address, path));
        request.Content = order is null ? null : JsonContent.Create(order, order.GetType());
        request.Headers.Authorization = token is null ? null : new("Bearer", token);
        using var response = await visitor.SendAsync(request);
        return response.StatusCode;
    }

    public T Get<T>()
        where T : notnull => _host.Services.GetRequiredService<T>();

    public Task UntilAsync(string what, Func<RunningService, bool> condition) =>
        Waiting.UntilAsync(what, Waiting.WaitTimeout, _ => Task.FromResult(condition(this)), CancellationToken.None);

    /// <summary>Waits until the queue has recorded the end of every job that has started.</summary>
    public Task UntilRecordedAsync() =>
        UntilAsync("the queue shows no running job", _ => Get<JobStorage>().GetMonitoringApi().ProcessingCount() == 0);

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        await _host.DisposeAsync();
    }
}
