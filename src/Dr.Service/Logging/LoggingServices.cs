using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Work;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Dr.Service.Logging;

internal static class LoggingServices
{
    /// <summary>Logs Dr's own events from the information level, and those of libraries from the warning level.</summary>
    public static ILoggingBuilder AddLines(
        this ILoggingBuilder logging,
        DrConfiguration configuration,
        ProgramEnvironment environment
    )
    {
        logging.ClearProviders().AddConsole(console => console.FormatterName = LogFormatter.FormatterName);
        logging.SetMinimumLevel(LogLevel.Warning).AddFilter("Dr", LogLevel.Information);
        logging
            .Services.AddSingleton<ConsoleFormatter>(new LogFormatter(environment, configuration.Service.Log))
            .AddSingleton<EventLog>()
            .AddSingleton<IJobObserver>(provider => provider.GetRequiredService<EventLog>())
            .AddSingleton<IProtectionObserver>(provider => provider.GetRequiredService<EventLog>());
        return logging;
    }
}
