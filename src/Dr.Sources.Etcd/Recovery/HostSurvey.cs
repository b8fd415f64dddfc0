using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>The facts about one member's host. A check that fails becomes a finding.</summary>
internal sealed record HostSurvey(EtcdMemberEntry Member, string Machine)
{
    // Host facts list one program per port, but two programs may use the same port on different addresses.
    private const string LoopbackScript = """
        ss -lntp 2>/dev/null | while read -r state queue most local peer users; do
          [ "$local" != "127.0.0.1:$1" ] || printf '%s' "$users"
        done
        """;

    private const string SecondUnitScript =
        "systemctl is-enabled -q etcd.service 2>/dev/null || systemctl is-active -q etcd.service";

    public EtcdToolFacts? Tools { get; init; }

    public HostFacts? Facts { get; init; }

    public bool HasData { get; init; }

    /// <summary>Free space for the staged snapshot; null if the host is this machine, which has it already, or could not be queried.</summary>
    public HostFreeSpace? Staging { get; init; }

    /// <summary>Whether the data directory cannot be renamed, see <see cref="HostFiles.IsMountedAsync"/>.</summary>
    public bool IsMounted { get; init; }

    public bool HasWal { get; init; }

    public bool IsWalMounted { get; init; }

    public ServiceState Service { get; init; }

    /// <summary>The program that listens on 127.0.0.1 at the member's client port; null if there is none or it is unknown.</summary>
    public string? OnLoopback { get; init; }

    /// <summary>Whether a packaged <c>etcd.service</c> would run alongside a member whose unit has another name.</summary>
    public bool HasSecondUnit { get; init; }

    public IReadOnlyList<Finding> Failures { get; init; } = [];

    /// <param name="facts">Null if the host could not be queried. That is reported elsewhere, and the host is not tried again.</param>
    public static async Task<HostSurvey> TakeAsync(
        IHost host,
        EtcdMemberEntry member,
        Inventory inventory,
        HostFacts? facts,
        CancellationToken cancellationToken
    )
    {
        if (facts is null)
        {
            return new HostSurvey(member, host.Machine);
        }

        var failures = new List<Finding>();
        var files = new HostFiles(host);
        // In a kubeadm cluster the tools are in the image, which the kubeadm preflight checks.
        var isUnit = inventory.RequiredEtcd.Runtime is null;
        var tools = isUnit
            ? AskAsync(
                () => EtcdTools.ProbeAsync(host, inventory.RequiredEtcd.Binaries, cancellationToken),
                Codes.Etcd.ToolsMissing
            )
            : Task.FromResult<EtcdToolFacts?>(null);
        var pod = isUnit
            ? AskAsync(() => StaticPodConflict.FindAsync(host, inventory.Host(member.Host), cancellationToken))
            : Task.FromResult<Finding?>(null);
        var disk = AskAsync(() => UnmountedDisk.FindAsync(host, member, inventory, cancellationToken));
        var data = AskAsync(() => files.HoldsAsync(member.DataDirectory, cancellationToken));
        var mounted = AskAsync(() => files.IsMountedAsync(member.DataDirectory, cancellationToken));
        var staging =
            host.Machine == LocalHost.ThisMachine
                ? Task.FromResult<HostFreeSpace?>(null)
                : AskAsync(() =>
                    new HostProbe(host).FreeSpaceAsync(inventory.Host(member.Host).Directory, cancellationToken)
                );
        var named = EtcdServiceDefinition.Named(inventory, member);
        var service = AskAsync(() =>
            EtcdServiceDefinition.RunnerOn(host, inventory).StateAsync(named, cancellationToken)
        );
        var ports = HostCommand.Shell(LoopbackScript, $"{member.ClientUrl.Port}");
        var loopback = AskAsync(() => host.RequireAsync("list its ports", ports, cancellationToken));
        var second = AskAsync(() => HasSecondUnitAsync(host, member, inventory, cancellationToken));
        return new HostSurvey(member, host.Machine)
        {
            Tools = await tools,
            Facts = facts,
            Staging = await staging,
            HasData = await data,
            IsMounted = await mounted,
            HasWal = member.WalDirectory is { } wal && await AskAsync(() => files.HoldsAsync(wal, cancellationToken)),
            IsWalMounted =
                member.WalDirectory is { } log && await AskAsync(() => files.IsMountedAsync(log, cancellationToken)),
            HasSecondUnit = await second,
            Service = await service,
            // The format is users:(("haproxy",pid=1,fd=3))
            OnLoopback = (await loopback)?.Split('"').ElementAtOrDefault(1),
            Failures = [.. (await Task.WhenAll(pod, disk)).OfType<Finding>(), .. failures],
        };

        Task<T?> AskAsync<T>(Func<Task<T>> ask, string code = Codes.Host.Unmeasured) =>
            TryAsync(failures, code, host, ask);
    }

    private static async Task<bool> HasSecondUnitAsync(
        IHost host,
        EtcdMemberEntry member,
        Inventory inventory,
        CancellationToken cancellationToken
    ) =>
        inventory.Host(member.Host).Kind == HostEntry.OverSsh
        && (inventory.RequiredEtcd.Runtime is not null || inventory.RequiredEtcd.Unit != EtcdInventory.UsualUnit)
        && (await host.RunAsync(HostCommand.Shell(SecondUnitScript), cancellationToken)).Succeeded;

    /// <summary>If the check fails, adds a finding and returns the default value.</summary>
    private static async Task<T?> TryAsync<T>(List<Finding> failures, string code, IHost host, Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (DrException exception)
        {
            lock (failures)
            {
                failures.Add(Finding.Of(Severity.Critical, code, host.Name, exception));
            }

            return default;
        }
    }
}
