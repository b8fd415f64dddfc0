using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>
/// Starts one member: with the unit that its host has if that is configured, and otherwise with a service of Dr's. The host is read
/// again before the start, because restored key material may include the unit.
/// </summary>
/// <param name="Unit">The host's configured unit; null if it has none.</param>
internal sealed record MemberLaunch(
    RestorePlan Plan,
    EtcdMemberEntry Member,
    IHost Host,
    EtcdUnit? Unit,
    HostAccess Access
)
{
    // systemd reads drop-ins in the order of their names, and these must be the last.
    public const string SettingsDropIn = "zz-dr-1-settings";
    private const string JoinDropIn = "zz-dr-2-join";

    /// <summary>Null if Dr installs the service.</summary>
    public UnitOverrides? Overrides =>
        Unit is { IsKept: true } ? new(Etcd, Member, Unit, StartOptions.Of(Plan, Member)) : null;

    private EtcdInventory Etcd => Plan.Inventory.RequiredEtcd;

    /// <summary>Changes nothing.</summary>
    /// <exception cref="HostException">The host does not respond, or its unit cannot be read.</exception>
    public static async Task<MemberLaunch> ReadAsync(
        RestorePlan plan,
        EtcdMemberEntry member,
        IHost host,
        CancellationToken cancellationToken
    )
    {
        var launch = new MemberLaunch(plan, member, host, null, HostAccess.Unrestricted);
        if (!IsUnit(plan.Inventory, member))
        {
            return launch;
        }

        var etcd = plan.Inventory.RequiredEtcd;
        var own = EtcdServiceDefinition.Of(plan, member);
        launch = launch with { Unit = await EtcdUnit.FindAsync(host, etcd.Unit, cancellationToken) };
        var settings = launch
            .Predict()
            .Settings.Where(flag => flag.Key.EndsWith("-file", StringComparison.Ordinal) || flag.Key == "auth-token");
        var user = launch.Overrides is { } overrides ? overrides.User : own.User;
        IReadOnlyList<string> files =
        [
            own.Arguments[0],
            .. settings.SelectMany(flag => HostAccess.FilesOf(flag.Value)),
        ];
        return launch with { Access = await HostAccess.CheckAsync(host, user, files, cancellationToken) };
    }

    /// <param name="initialCluster">For a member that joins: the member list, given the member's name. Otherwise null.</param>
    /// <exception cref="HostException">It could not be started.</exception>
    public static async Task StartAsync(
        RestorePlan plan,
        EtcdMemberEntry member,
        IHost host,
        Func<string, string>? initialCluster,
        CancellationToken cancellationToken
    )
    {
        await EndJoinAsync(plan.Inventory, member, host, cancellationToken);
        var launch = await ReadAsync(plan, member, host, cancellationToken);
        await (
            launch.Overrides is { } overrides
                ? launch.StartKeptAsync(
                    overrides,
                    initialCluster?.Invoke(launch.Unit!.Service.Get("name") ?? "default"),
                    cancellationToken
                )
                : launch.StartOwnAsync(initialCluster?.Invoke(member.Name), cancellationToken)
        );
    }

    /// <summary>Removes the flags that a site's unit needed only for the first start of a member that joined.</summary>
    public static Task EndJoinAsync(
        Inventory inventory,
        EtcdMemberEntry member,
        IHost host,
        CancellationToken cancellationToken
    ) =>
        IsUnit(inventory, member)
            ? new InstalledUnit(host, inventory.RequiredEtcd.Unit).RemoveDropInAsync(JoinDropIn, cancellationToken)
            : Task.CompletedTask;

    public static bool IsUnit(Inventory inventory, EtcdMemberEntry member) =>
        inventory.RequiredEtcd.Runtime is null && inventory.Host(member.Host).Kind == HostEntry.OverSsh;

    /// <summary>How the member will run.</summary>
    public MemberService Predict()
    {
        if (Overrides is { } overrides)
        {
            return Unit!.Service with
            {
                Settings = overrides.Flags.UnionBy(Unit.Service.Settings, flag => flag.Key).ToDictionary(),
                User = overrides.User ?? Unit.Service.User,
            };
        }

        var own = EtcdServiceDefinition.Of(Plan, Member, Access);
        var flags = EtcdFlags.OfArguments(own.Arguments.Skip(1));
        var environment = EtcdFlags.OfEnvironment(own.Environment);
        return new EtcdCommand(own.Arguments[0], flags, environment, HasConfigFile: false, "/").ToService(
            own.User ?? "root",
            own.Name
        );
    }

    private async Task StartOwnAsync(string? initialCluster, CancellationToken cancellationToken)
    {
        var service = EtcdServiceDefinition.Of(Plan, Member, Access, initialCluster);
        if (IsUnit(Plan.Inventory, Member) || Member.WalDirectory is not null)
        {
            // A drop-in that the site has added to Dr's unit may name another account.
            var user = IsUnit(Plan.Inventory, Member)
                ? service.User ?? (Unit is { Unit.IsWrittenByDr: true } ? Unit.Unit.User : null)
                : null;
            await MemberFiles.PrepareAsync(Plan, Member, Host, user, cancellationToken);
        }

        await EtcdServiceDefinition.RunnerOn(Host, Plan.Inventory).StartAsync(service, cancellationToken);
    }

    private async Task StartKeptAsync(
        UnitOverrides overrides,
        string? initialCluster,
        CancellationToken cancellationToken
    )
    {
        var member = Member with { WalDirectory = Member.WalDirectory ?? Unit!.Service.Get("wal-dir") };
        await MemberFiles.PrepareAsync(Plan, member, Host, overrides.User ?? Unit!.Unit.User, cancellationToken);

        var installed = new InstalledUnit(Host, Etcd.Unit);
        var named = EtcdServiceDefinition.Named(Plan.Inventory, member) with
        {
            RequiredDirectories = EtcdServiceDefinition.DirectoriesOf(member),
        };
        if (overrides.Names.Count > 0)
        {
            await installed.WriteDropInAsync(SettingsDropIn, overrides.Apply(named, null), cancellationToken);
        }

        if (initialCluster is not null && (overrides.Names.Count > 0 || !overrides.CanJoin(initialCluster)))
        {
            await installed.WriteDropInAsync(JoinDropIn, overrides.Apply(named, initialCluster), cancellationToken);
        }

        await installed.StartAsync(cancellationToken);
    }
}
