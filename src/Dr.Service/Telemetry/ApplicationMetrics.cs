using System.Diagnostics.Metrics;
using Dr.Application.Status;
using Dr.Service.Status;

namespace Dr.Service.Telemetry;

/// <summary>The gauges of each application with data.</summary>
/// <inheritdoc cref="ServiceMetrics" path="/remarks"/>
internal sealed class ApplicationMetrics
{
    private readonly StatusTracker _status;
    private readonly Meter _meter;

    public ApplicationMetrics(IMeterFactory meters, StatusTracker status)
    {
        _status = status;
        _meter = meters.Create(ServiceMetrics.MeterName);
        Gauge(
            "dr_application_state",
            "0 if it is protected, 1 if it needs attention, 2 if it is not protected, 3 if the store cannot be read",
            (application, cluster) => (int)cluster.StateOf(application)
        );
        Gauge("dr_application_bytes", "Size of its files", (application, _) => application.Bytes);
        Gauge(
            "dr_application_backup_age_seconds",
            "Age of the backup of its oldest claim",
            (application, cluster) => (cluster.At - application.Moment)?.TotalSeconds
        );
        Gauge(
            "dr_application_proof_age_seconds",
            "Time since it was last proven",
            (application, cluster) => (cluster.At - application.ProvenAt)?.TotalSeconds
        );
        Gauge(
            "dr_application_predicted_recovery_seconds",
            "How long a rebuild takes until it has its data",
            (application, _) => application.RestoreSeconds
        );
    }

    private void Gauge(string name, string text, Func<ApplicationStatus, ClusterStatus, double?> measure) =>
        _meter.CreateObservableGauge(
            name,
            () =>
                from cluster in _status.WithApplications()
                from application in cluster.Applications
                let value = measure(application, cluster)
                where value is not null
                select new Measurement<double>(
                    value.Value,
                    [.. Tags.Of(cluster.Name), new("namespace", application.Name)]
                ),
            null,
            text
        );
}
