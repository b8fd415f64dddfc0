using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Checks;

namespace Dr.Service.Hosting;

/// <summary>Checks the shared database. A backup does not need it, so an unavailable database is only a finding.</summary>
internal static class DatabaseCheck
{
    private const string Name = "database";

    /// <returns>The unchanged report if no database is configured.</returns>
    public static async Task<CheckReport> AddToAsync(
        CheckReport report,
        DrConfiguration configuration,
        ProgramEnvironment environment,
        CancellationToken cancellationToken
    )
    {
        if (configuration.Service.Database is not { } reference)
        {
            return report;
        }

        var place = reference.ToString();
        try
        {
            return await SharedDatabase.WhyAwayAsync(configuration, environment, cancellationToken) is { } why
                ? new CheckReport(
                    [.. report.Items, new CheckItem(Name, place, true, "does not work: see the findings", "", null)],
                    [.. report.Findings, Away(place, why)]
                )
                : report with
                {
                    Items = [.. report.Items, new CheckItem(Name, place, true, "is writable", "", null)],
                };
        }
        catch (DrException exception)
        {
            // A failure, because the service does not start with an invalid connection string.
            var failed = new CheckItem(Name, place, false, exception.Message, exception.Hint, exception.Code);
            return report with { Items = [.. report.Items, failed] };
        }
    }

    private static Finding Away(string place, string why) =>
        new(
            Severity.Warning,
            Codes.Work.DatabaseAway,
            place,
            $"the shared database is unavailable, so each instance works alone: {why}",
            "make sure that it is running and writable, and check its address, user and password"
        );
}
