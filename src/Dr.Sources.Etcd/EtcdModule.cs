using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Infrastructure.Yaml;
using Dr.Json;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Browsing;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Changes;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Etcd.Replacement;

namespace Dr.Sources.Etcd;

/// <summary>etcd: a snapshot of the whole keyspace, restored onto all members at once.</summary>
public sealed class EtcdModule : ISourceModule
{
    public static ArtifactName Snapshot => SnapshotArtifact.TheName;

    public string Name => RestoreParts.Etcd;

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 20,
                ProofPrograms = Tool.EtcdFolder,
                IsLoss = (finding, _) => finding.Code == Codes.Etcd.V2Refused,
                Sizes =
                [
                    new(
                        Name,
                        plan => plan.Etcd?.Source.LargestSize,
                        EtcdSteps.Stage,
                        EtcdSteps.Inspect,
                        EtcdSteps.Restore,
                        EtcdSteps.Quorum,
                        EtcdSteps.Verify
                    ),
                ],
                Transfer = new(EtcdSteps.Stage, SendSeconds),
            },
            new(RestoreParts.Member)
            {
                Order = 20,
                Repairs = Name,
                Sizes =
                [
                    new(RestoreParts.Member, plan => plan.Member?.DbSize, MemberSteps.Promote, MemberSteps.Verify),
                ],
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks =>
        [
            ("etcd.", "alerts.md#etcd"),
            (Codes.Etcd.MemberDown, "one-member-lost.md"),
            (Codes.Etcd.NoQuorum, "etcd-quorum-lost.md"),
        ];

    public IChangeLog Changes { get; } = new EtcdChangeLog();

    public IConfiguredSource? Configure(YamlSection cluster) =>
        cluster.Section<IConfiguredSource>(
            Name,
            section =>
                section.Has(KineOptions.Key)
                    ? KineOptions.Bind(section, cluster.Has("continuous"))
                    : EtcdOptions.Bind(section)
        );

    // The members' runtime, such as kubeadm, may have described them already. RKE2 and k3s create their own.
    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory.Etcd is null
        && !inventory.HasSection(RestoreParts.Distribution)
        && (root.Has(Name) || inventory.Hosts.Any(host => host.Roles.Contains(RoleNames.Etcd)))
            ? ReadMembers(root, inventory)
            : inventory;

    /// <summary>Adds the members, or reports that the file names none.</summary>
    public static Inventory ReadMembers(YamlSection root, Inventory inventory)
    {
        var hosts = inventory.Hosts.Where(host => host.Roles.Contains(RoleNames.Etcd)).ToList();
        var etcd = EtcdSection.Read(root.Section(RestoreParts.Etcd), root, hosts);
        InventoryRules.CheckMembers(root, inventory.Hosts, etcd.Members);
        return inventory with { Etcd = etcd };
    }

    public Inventory? TakeOver(Inventory planned, Inventory here) =>
        !(planned.Etcd?.AsDeclared().Members ?? []).SequenceEqual(here.Etcd?.Members ?? []) ? null
        : (planned.Etcd, here.Etcd) is ({ } etcd, { } own)
            ? planned with
            {
                Etcd = etcd with { ClientTls = own.ClientTls, User = own.User, PasswordFile = own.PasswordFile },
            }
        : planned;

    public Inventory? Correct(Inventory planned, Inventory given) =>
        DrJson.AreEqual(planned.Etcd?.AsDeclared(), given.Etcd) ? planned : null;

    public static bool EtcdctlRestores(string? version) => RequiredProgram.MinorOf(version) < new Version(3, 6);

    public async Task<IReadOnlyList<RequiredProgram>> FindProgramsAsync(
        ProgramSearch search,
        CancellationToken cancellationToken
    )
    {
        var part = search.Proves(Name) ? Name : null;
        var folder = await SandboxPrograms.FindFolderAsync(
            search.Context.Programs,
            SandboxPrograms.Packaged,
            search.Context.Clock,
            cancellationToken
        );
        var etcd = await search.InFolderAsync(folder, Tool.Etcd, part, cancellationToken);
        etcd = etcd with { Reads = EtcdToolFacts.NewestProvable(etcd.Version) };
        var restorer = await search.InFolderAsync(folder, Tool.Etcdutl, part, cancellationToken);
        var older = await search.InFolderAsync(folder, Tool.Etcdctl, part, cancellationToken);
        var hint =
            $"the cluster's image has none, and a rebuild needs it too: put etcdutl {etcd.Version} from etcd's release on the PATH, then {ProgramSearch.Fetch}";
        return restorer.Path is null && older.Path is not null && EtcdctlRestores(etcd.Version)
            ? [etcd, older]
            : [etcd, restorer with { Hint = etcd.Origin is null ? restorer.Hint : hint }];
    }

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) =>
        [new EtcdRestore(setup), new MemberReplacement(setup)];

    public async Task<Inventory> PrepareProofAsync(
        ProofContext context,
        Inventory inventory,
        CancellationToken cancellationToken
    )
    {
        var folder = await SandboxPrograms.FindFolderAsync(
            context.Options,
            SandboxPrograms.Packaged,
            context.Sandbox.Clock,
            cancellationToken
        );
        if (await SandboxMembers.CanRunAsync(context.Sandbox, folder, cancellationToken))
        {
            // Checked here, because the restore would give the hint for an inventory.
            await EtcdTools.ProbeAsync(context.Sandbox.Host, folder, cancellationToken, SandboxMembers.Hint);
            return SandboxMembers.Add(inventory, context.Sandbox, folder, context.Random);
        }

        context.Skipped.Add(Name, "etcd and its tools are not installed on this machine", SandboxMembers.Hint);
        return inventory;
    }

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) => new KeyBrowser(source, scratch);

    public SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        report.Etcd is { } etcd
            ? new SourceVerdict(
                $"{etcd.Keys ?? 0} keys on {etcd.Healthy} of {etcd.Members} members, {(etcd.Hash is null ? "NOT" : "all")} with the hash of the file, on etcd {VersionsOf(plan)}",
                etcd is { Hash: not null, Keys: not null }
                    && etcd.Healthy == etcd.Members
                    && plan.Etcd is not { Source.HasV2Keys: true, ServesV2: false }
            )
            {
                // An etcd that only flannel uses may keep everything in the v2 store.
                IsEmpty = etcd.Keys == 0 && plan.Etcd is not { Source.HasV2Keys: true },
                Server = VersionsOf(plan),
            }
            : null;

    public PlanLines? Describe(RestorePlan plan) =>
        plan.Etcd is { Source: var source } etcd
            ? new(
                [("holds", $"etcd revision {source.Revision}, database of {HumanText.Size(source.LargestSize)}")],
                source.CapturedAt,
                new(
                    "Members to be created; the old cluster must not be responding",
                    ["MEMBER", "HOST", "ADDRESS", "ETCD", "DATA DIRECTORY"],
                    from member in plan.Inventory.RequiredEtcd.Members
                    let version = etcd.Tools[member.Host].Version
                    select new[] { member.Name, member.Host, member.ClientUrl.Authority, version, member.DataDirectory }
                )
            )
            : null;

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.Etcd is { } etcd
            ? [new(Name, Lines(etcd, report.Origin.Replaced is not null)) { Checked = [Checked(etcd)] }]
            : [];

    private static string Checked(EtcdObservation etcd) =>
        $"{etcd.Healthy} of {HumanText.Count(etcd.Members, "etcd member")} healthy{(etcd.Hash is null ? "" : ", with the expected hash")}";

    private static IEnumerable<(string, string)> Lines(EtcdObservation etcd, bool isReplacement) =>
        [
            ("members", $"{etcd.Healthy}/{etcd.Members} healthy"),
            ("leader", etcd.Leader ?? "members do not agree on one"),
            (
                "hash",
                etcd.Hash is { } hash
                    ? $"{hash}, equal on all healthy members" + (isReplacement ? "" : " and to the file")
                    : "NOT confirmed: see the findings"
            ),
            .. isReplacement ? [] : new[] { ("keys", etcd.Keys is { } keys ? $"{keys}" : "not counted") },
            ("revision", $"{etcd.RevisionBefore} → {(etcd.RevisionAfter is { } after ? $"{after}" : "unknown")}"),
        ];

    private static string? VersionsOf(RestorePlan plan) =>
        plan.Etcd is { } etcd ? string.Join(", ", etcd.Tools.Values.Select(tool => tool.Version).Distinct()) : null;

    // A member on this machine reads the opened file in place.
    private static double? SendSeconds(RestorePlan plan) =>
        plan.Etcd is { SendBytesPerSecond: > 0 and var speed } etcd
            ? etcd.Source.SnapshotSize
                * plan.Inventory.RequiredEtcd.Members.Count(member =>
                    plan.Inventory.Host(member.Host).Kind != HostEntry.Local
                )
                / speed
            : null;
}
