using Dr.Runs;
using Dr.Service.Tests.Alerts;
using Dr.Service.Work;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Dr.Service.Tests.Telemetry;

/// <summary>What an OpenTelemetry collector receives. <see cref="SecrecyTests"/> covers the same over HTTP.</summary>
public sealed class CollectorTests
{
    private const string Collector = "/opentelemetry.proto.collector";

    [Fact]
    public async Task A_collector_configured_by_endpoint_only_receives_metrics_and_traces_over_gRPC()
    {
        await using var server = await HttpRecorder.StartAsync(HttpProtocols.Http2);
        await using (var lab = new HostLab("collector"))
        {
            lab.Programs.Variables["OTEL_EXPORTER_OTLP_ENDPOINT"] = server.Url;
            await lab.StartAsync();
            var work = lab.Begin(JobKind.Backup);
            work.Report(new RunEvent("etcd/snapshot.db", RunEventKind.Started, "snapshot"));
            lab.End(work, new JobResult(null, "done"));
            // why: disposal waits five seconds for what is still to be sent, and a busy machine may need longer
            lab.Host.Services.GetRequiredService<TracerProvider>().ForceFlush();
            lab.Host.Services.GetRequiredService<MeterProvider>().ForceFlush();
        }

        Assert.Contains("dr_runs_total", Sent("metrics.v1.MetricsService"), StringComparison.Ordinal);
        Assert.Contains("etcd/snapshot.db", Sent("trace.v1.TraceService"), StringComparison.Ordinal);

        // why: it may come in several parts
        string Sent(string service) =>
            string.Concat(
                server
                    .Requests.Where(message => message.Path == $"{Collector}.{service}/Export")
                    .Select(message => message.Body)
            );
    }
}
