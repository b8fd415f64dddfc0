using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Machines.Preflight;

/// <summary>One host while it is measured. What fails is a finding, and what could not be measured stays null.</summary>
public sealed class Machine(IHost host, HostEntry entry, Inventory inventory, bool isOwn)
{
    private const string Etcd = "etcd";
    private const string ApiServer = "kube-apiserver";
    private const string Kubelet = "kubelet";
    private readonly PreflightTraces _traces = new(host, isOwn);
    private readonly List<Finding> _failures = [];

    public IHost Host => host;

    public HostEntry Entry => entry;

    /// <summary>Whether the host has a machine to itself, and therefore its own ports.</summary>
    public bool IsOwn => isOwn;

    /// <summary>Null if the host could not be queried.</summary>
    public HostFacts? Facts { get; private set; }

    public HostMeasurement Measurement { get; private set; } = new(entry.Name, entry.Roles) { Zone = entry.Zone };

    public IReadOnlyList<Finding> Failures => _failures;

    private EtcdMemberEntry? Member => inventory.Etcd?.Members.FirstOrDefault(member => member.Host == entry.Name);

    private IReadOnlyList<string> Programs =>
        [
            .. Member is null ? [] : new[] { Path.Combine(inventory.RequiredEtcd.Binaries ?? "", Etcd) },
            .. entry.Roles.Contains(RoleNames.Master) ? new[] { ApiServer } : [],
            .. entry.Roles.Any(role => role is RoleNames.Master or RoleNames.Worker) ? new[] { Kubelet } : [],
        ];

    /// <summary>Removes what an earlier preflight left, then collects the host's facts.</summary>
    public Task InspectAsync(TimeProvider clock, CancellationToken cancellationToken) =>
        TryAsync(
            Codes.Host.Unmeasured,
            async () =>
            {
                await _traces.SweepAsync(null, cancellationToken);
                var path = Member?.DataDirectory ?? entry.Directory;
                Facts = await new HostProbe(host).InspectAsync(path, cancellationToken);
                var (offset, uncertainty) = await new ClockProbe(host, clock).CompareAsync(cancellationToken);
                var versions = await new VersionProbe(host).AskAsync(Programs, cancellationToken);
                Measurement = Measurement with
                {
                    DataPath = path,
                    Cores = Facts.Cores,
                    MemoryBytes = Facts.MemoryBytes,
                    FreeBytes = Facts.FreeBytes,
                    FreeInodes = Facts.FreeInodes,
                    ClockOffset = Math.Round(offset.TotalMilliseconds, 1),
                    ClockUncertainty = Math.Round(uncertainty.TotalMilliseconds, 1),
                    Kernel = Facts.Kernel,
                    OperatingSystem = Facts.OperatingSystem,
                    SystemdVersion = Facts.SystemdVersion,
                    Docker = Facts.DockerInfo is { } info ? DockerFacts.Parse(info) : null,
                    EtcdVersion = versions.GetValueOrDefault(Etcd),
                    ApiServerVersion = versions.GetValueOrDefault(ApiServer),
                    KubeletVersion = versions.GetValueOrDefault(Kubelet),
                    OldData = isOwn ? [.. Facts.EtcdData.Where(folder => folder != Member?.DataDirectory)] : [],
                    Certificates = Member is { } member
                        ? await new CertificateProbe(host).InspectAsync(
                            inventory.RequiredEtcd,
                            member,
                            cancellationToken
                        )
                        : [],
                };
                if (inventory.Etcd?.IssuesCertificates == true)
                {
                    Measurement = Measurement with
                    {
                        Certificates = [.. Measurement.Certificates.Where(file => file.Problem is null)],
                    };
                }
            }
        );

    /// <summary>Writes to its disk.</summary>
    public Task MeasureDiskAsync(DiskMeasurement how, CancellationToken cancellationToken) =>
        Facts is not { } facts
            ? Task.CompletedTask
            : TryAsync(
                Codes.Host.DiskUnusable,
                async () =>
                {
                    await _traces.MakeScratchAsync(facts.Existing, cancellationToken);
                    var folder = _traces.Scratch(facts.Existing);
                    var syncs = await host.MeasureSyncAsync(folder, how.Sync, cancellationToken);
                    Measurement = Measurement with
                    {
                        SyncP99 = syncs.Count == 0 ? null : P99(syncs),
                        Syncs = syncs.Count,
                    };
                    Measurement = Measurement with
                    {
                        SequentialWrite = await new DiskProbe(host).WriteAsync(folder, how, cancellationToken),
                    };
                }
            );

    /// <summary>Copies the measurements of another host on the same disk.</summary>
    public void ShareDisk(HostMeasurement measured) =>
        Measurement = Measurement with
        {
            SyncP99 = measured.SyncP99,
            Syncs = measured.Syncs,
            SequentialWrite = measured.SequentialWrite,
        };

    /// <summary>Removes what was written to the host, even after cancellation. Nothing was written to a host that could not be queried.</summary>
    public Task CleanAsync() =>
        Facts is not { } facts
            ? Task.CompletedTask
            : TryAsync(
                Codes.Preflight.TracesLeft,
                () => _traces.SweepAsync(facts.Existing, CancellationToken.None),
                Severity.Warning
            );

    public async Task TryAsync(string code, Func<Task> act, Severity severity = Severity.Critical)
    {
        try
        {
            await act();
        }
        catch (DrException exception)
        {
            var hint = exception.Hint + (severity == Severity.Critical ? entry.WayWithout : "");
            _failures.Add(new Finding(severity, code, entry.Name, exception.Message, hint));
        }
    }

    private static double P99(IReadOnlyList<TimeSpan> syncs) =>
        syncs.Order().ElementAt((syncs.Count - 1) * 99 / 100).TotalMilliseconds;
}
