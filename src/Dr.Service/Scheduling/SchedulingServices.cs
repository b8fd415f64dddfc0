using Dr.Application.Configuration;
using Dr.Service.Alerts;
using Dr.Service.Queues;
using Dr.Service.Work;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using Quartz;

namespace Dr.Service.Scheduling;

internal static class SchedulingServices
{
    private const string FileName = "schedule.db";

    /// <param name="database">The connection string of the shared database; null for a single instance.</param>
    /// <param name="away">Why that database is unavailable; null if it works.</param>
    public static IServiceCollection AddScheduling(
        this IServiceCollection services,
        DrConfiguration configuration,
        string? database,
        string? away
    )
    {
        var file = FileOf(configuration);
        var unwritable = database is null ? ScheduleFile.WhyUnwritable(file) : away;
        if (unwritable is not null)
        {
            services.AddHostedService(provider => new InMemoryScheduleWarning(
                database is null ? file : $"the database of {configuration.Service.Database}",
                unwritable,
                provider.GetRequiredService<AlertDispatcher>(),
                provider.GetRequiredService<ILogger<InMemoryScheduleWarning>>()
            ));
        }
        else if (database is null)
        {
            AddFile(services, configuration);
        }
        else
        {
            services.AddSingleton<IScheduleTables>(Shared(configuration, database));
        }

        return services
            .AddQuartz(quartz =>
            {
                quartz.ConfigureScheduler(options => options.InstanceName = "dr");
                // A Quartz job only adds an entry to the queue.
                quartz.UseDefaultThreadPool(2);
                if (unwritable is not null)
                {
                    quartz.UseInMemoryStore(_ => { });
                    return;
                }

                quartz.UsePersistentStore(store =>
                {
                    Keep(store, configuration, database);
                    if (database is not null)
                    {
                        store.UseClustering(options =>
                            options.CheckinMisfireThreshold = configuration.Service.TakeOver
                        );
                    }
                });
            })
            // At the information level Quartz logs a long description of itself on each start.
            .AddLogging(logging => logging.AddFilter("Quartz", LogLevel.Warning))
            .AddQuartzHostedService(options => options.WaitForJobsToComplete = true)
            .AddSingleton<Timetable>()
            .AddSingleton<Pauses>()
            .AddSingleton<IJobSchedule, JobSchedule>()
            .AddSingleton<IProtectionObserver, PausedBackupAlerts>()
            .AddSingleton<IHostedService>(provider => provider.GetRequiredService<Timetable>())
            .AddSingleton<IHostedService>(provider => provider.GetRequiredService<Pauses>());
    }

    /// <param name="database">The connection string of the shared database.</param>
    public static SharedSchedule Shared(DrConfiguration configuration, string database) =>
        new(
            database,
            store => Keep(store, configuration, database),
            () => QueueServices.MakeTables(database, configuration.Service.TakeOver)
        );

    private static string FileOf(DrConfiguration configuration) => Path.Combine(configuration.State, FileName);

    private static void Keep(IPersistentStoreBuilder store, DrConfiguration configuration, string? database)
    {
        store.ProvisionSchema();
        store.ConfigureStore(options => options.StoreJobDataAsStrings = true);
        if (database is null)
        {
            // No pooling: an open connection would keep using a file that was deleted or replaced.
            var file = new SqliteConnectionStringBuilder { DataSource = FileOf(configuration), Pooling = false };
            store.UseSqlite(SqliteFactory.Instance, file.ToString());
            return;
        }

        store.UsePostgres(NpgsqlFactory.Instance, database);
    }

    private static void AddFile(IServiceCollection services, DrConfiguration configuration) =>
        services
            .AddSingleton(provider => new ScheduleFile(
                FileOf(configuration),
                store => Keep(store, configuration, null),
                provider.GetRequiredService<AlertDispatcher>(),
                provider.GetRequiredService<ILogger<ScheduleFile>>()
            ))
            .AddSingleton<IScheduleTables>(provider => provider.GetRequiredService<ScheduleFile>())
            // Registered before the services that open the file.
            .AddSingleton<IHostedService>(provider => provider.GetRequiredService<ScheduleFile>());
}
