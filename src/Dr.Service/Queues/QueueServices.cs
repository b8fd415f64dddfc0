using Dr.Application.Configuration;
using Dr.Service.Http;
using Dr.Service.Logins;
using Hangfire;
using Hangfire.AspNetCore;
using Hangfire.InMemory;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Queues;

internal static class QueueServices
{
    /// <summary>The queue's schema in the shared database.</summary>
    public const string Schema = "dr_queue";

    // Below the kill timeout of service managers.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(20);

    // Longer than any job, and the maximum that Hangfire allows.
    private static readonly TimeSpan s_day = TimeSpan.FromDays(1);

    /// <param name="database">The connection string of the shared database; null for a single instance.</param>
    public static IServiceCollection AddQueues(
        this IServiceCollection services,
        ServiceOptions options,
        string? database,
        bool hasVolumes = false
    )
    {
        services
            // Both are registered before Hangfire's defaults, which are process-wide.
            .AddSingleton<JobStorage>(_ => database is null ? InMemory() : Shared(database, options.TakeOver))
            .AddSingleton<JobActivator>(provider => new AspNetCoreJobActivator(
                provider.GetRequiredService<IServiceScopeFactory>()
            ))
            .AddHangfire(Configure)
            .AddSingleton<JobSlots>()
            .AddSingleton<JobQueue>();
        foreach (var (queues, atOnce) in JobSlots.ByQueues(options, hasVolumes))
        {
            services.AddHangfireServer(server => Serve(server, queues, atOnce));
        }

        return database is null ? services : services.AddSpare(options, hasVolumes);
    }

    /// <summary>Hangfire's dashboard, read-only and with the same authorization as the other pages.</summary>
    public static void MapQueues(this WebApplication host) =>
        host.MapHangfireDashboardWithAuthorizationPolicy(
                LoginServices.Read,
                "/queue",
                new DashboardOptions { IsReadOnlyFunc = _ => true, AppPath = "/" }
            )
            .WithMetadata(new ThirdPartyPageMarker());

    /// <summary>Creates the queue's tables in the shared database if they are missing. The storage's constructor does that.</summary>
    public static void MakeTables(string database, TimeSpan takeOver) => Shared(database, takeOver);

    /// <summary>A fallback queue. While the shared database is unavailable, this instance runs due jobs itself.</summary>
    private static IServiceCollection AddSpare(
        this IServiceCollection services,
        ServiceOptions options,
        bool hasVolumes
    )
    {
        var spare = InMemory();
        foreach (var (queues, atOnce) in JobSlots.ByQueues(options, hasVolumes))
        {
            services.AddHangfireServer((_, server) => Serve(server, queues, atOnce), spare);
        }

        return services.AddSingleton(_ => spare);
    }

    private static void Configure(IServiceProvider provider, IGlobalConfiguration hangfire)
    {
        hangfire.UseLogProvider(new HangfireLogs(provider.GetRequiredService<ILoggerFactory>()));
        hangfire.UseTypeResolver(JobTypeAllowlist.Find);
    }

    private static void Serve(BackgroundJobServerOptions server, string[] queues, int atOnce)
    {
        server.Queues = queues;
        server.WorkerCount = atOnce;
        server.SchedulePollingInterval = TimeSpan.FromSeconds(1);
        server.ShutdownTimeout = s_timeout;
        // Otherwise Hangfire cancels healthy jobs after a five-minute database outage, or when another instance took them over meanwhile.
        // The jobs of a dead instance are still taken over after `takeOver`.
        server.ServerTimeout = s_day;
        server.CancellationCheckInterval = s_day;
    }

    /// <summary>Lost when the process ends. The store shows which jobs are still due.</summary>
    public static InMemoryStorage InMemory() =>
        // By default all finished jobs are kept for three hours. Jobs that cannot succeed must be kept longer: see RetryAttribute.
        new(new InMemoryStorageOptions { MaxExpirationTime = null })
        {
            JobExpirationTimeout = TimeSpan.FromMinutes(15),
        };

    private static PostgreSqlStorage Shared(string database, TimeSpan takeOver)
    {
        var options = new PostgreSqlStorageOptions
        {
            SchemaName = Schema,
            InvisibilityTimeout = takeOver,
            UseSlidingInvisibilityTimeout = true,
            DistributedLockTimeout = takeOver,
            QueuePollInterval = TimeSpan.FromSeconds(2),
        };
        return new PostgreSqlStorage(new NpgsqlConnectionFactory(database, options), options);
    }
}
