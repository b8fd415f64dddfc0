using System.Diagnostics.Metrics;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Service.Logins;
using Dr.Service.Work;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Dr.Service.Telemetry;

internal static class TelemetryServices
{
    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";

    // Series that do not depend on clusters: alert channels and severities.
    private const int OtherSeries = 100;

    private const int MaxApplications = 5000;

    // The possible outcomes of a job.
    private const int Outcomes = 4;
    private static readonly int s_kinds = Enum.GetValues<JobKind>().Length;

    // The library reads them itself, from the host's configuration.
    private static readonly string[] s_variables =
    [
        Endpoint,
        "OTEL_EXPORTER_OTLP_PROTOCOL",
        "OTEL_EXPORTER_OTLP_HEADERS",
        "OTEL_RESOURCE_ATTRIBUTES",
    ];

    /// <summary>Serves metrics for scraping. If a collector is configured, also exports metrics and traces to it.</summary>
    public static void AddTelemetry(this WebApplicationBuilder builder, ProgramEnvironment environment)
    {
        foreach (var variable in s_variables)
        {
            builder.Configuration[variable] = environment.Variable(variable);
        }

        builder
            .Services.AddSingleton<ServiceMetrics>()
            .AddSingleton<ApplicationMetrics>()
            .AddSingleton<IJobObserver, RunMetrics>()
            .AddSingleton<IJobObserver, JobTraces>();
        var version = ProgramIdentity.Of(ServiceIdentity.Name).Version;
        var telemetry = builder
            .Services.ConfigureOpenTelemetryMeterProvider(OnlyOurs)
            .AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService(ServiceIdentity.Name, serviceVersion: version))
            .WithMetrics(metrics => metrics.AddMeter(ServiceMetrics.MeterName).AddPrometheusExporter())
            .WithTracing(traces => traces.AddSource(JobTraces.SourceName));
        if (environment.Variable(Endpoint) is not null)
        {
            telemetry.UseOtlpExporter();
        }
    }

    public static void MapTelemetry(this WebApplication host)
    {
        host.Services.GetRequiredService<ServiceMetrics>();
        host.Services.GetRequiredService<ApplicationMetrics>();
        host.MapPrometheusScrapingEndpoint("/metrics").RequireAuthorization(LoginServices.Read);
    }

    // Meters are matched by name across the process, and another host in it may have meters with the same name.
    private static void OnlyOurs(IServiceProvider provider, MeterProviderBuilder metrics)
    {
        var factory = provider.GetRequiredService<IMeterFactory>();
        var clusters = provider.GetRequiredService<DrConfiguration>().Clusters.Count;
        var counters = Limited(clusters * s_kinds * Outcomes);
        var gauges = Limited(clusters * s_kinds);
        metrics.AddView(instrument =>
            instrument switch
            {
                _ when !ReferenceEquals(instrument.Meter.Scope, factory) => MetricStreamConfiguration.Drop,
                _ when instrument.Name.StartsWith("dr_application_", StringComparison.Ordinal) => Limited(
                    MaxApplications
                ),
                Counter<long> => counters,
                _ => gauges,
            }
        );
    }

    // Not one large limit, because the library preallocates that many series per metric. Series beyond the limit lose their labels.
    private static MetricStreamConfiguration Limited(int series) => new() { CardinalityLimit = OtherSeries + series };
}
