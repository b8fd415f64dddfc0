using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>The etcd part of a restore: a whole cluster from one snapshot.</summary>
internal sealed class EtcdRestore(RestoreSetup setup) : IRestorePart
{
    private static readonly string[] s_watchers =
    [
        "kube-apiserver on every control plane node, one after the other",
        "kube-controller-manager",
        "kube-scheduler",
        "every other controller and operator that watches the cluster (Rancher and its agents, ingress, monitoring, storage)",
        "kubelet on every node",
        "kube-proxy on every node",
    ];

    // The v2 store's index restarts from the beginning, and no tool can bump it.
    private static readonly string[] s_watchersOfV2 =
    [
        "flanneld and any other client that watches etcd's v2 store, unless this run started it",
    ];

    public string Name => RestoreParts.Etcd;

    public Task<Inventory> AuthorizeAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    ) =>
        new InstalledMembers(setup.Kind.StopsOldCluster, setup.Clock).ResolveAsync(
            inventory,
            source is RestoreSource.FromPoint point
                ? Facts(point).Members
                : (source as RestoreSource.FromFile)?.Old?.Members ?? [],
            cancellationToken
        );

    public Task<PreflightReport> PreflightAsync(
        Inventory inventory,
        RestoreSource? source,
        CancellationToken cancellationToken
    )
    {
        RefuseUnopenable(source);
        return new EtcdPreflight(HostSet.Of(inventory, setup.Clock), setup, source).RunAsync(
            inventory,
            source is null ? null : Facts(source, cancellationToken),
            setup.RunsFolder,
            cancellationToken
        );
    }

    public PreflightReport AddDefaults(PreflightReport report) => report with { Hosts = report.Hosts };

    public async Task<RestorePlan> PlanAsync(
        RestorePlan plan,
        RestoreSource source,
        CancellationToken cancellationToken
    )
    {
        RefuseUnopenable(source);
        var facts = Facts(source, cancellationToken);
        var etcd = plan.Inventory.RequiredEtcd;
        var hosts = HostSet.Of(plan.Inventory, setup.Clock);
        // A rehearsal must not contact the real members, and has no clients.
        var seen = plan.Kind.IsIsolated
            ? Task.FromResult<long?>(null)
            : new SeenRevision(setup).FindAsync(plan.Inventory, facts, cancellationToken);
        var tools = await Task.WhenAll(
            etcd.Members.Select(member =>
                EtcdTools.FindAsync(hosts[member.Host], plan.Inventory, facts, cancellationToken)
            )
        );
        var byHost = etcd.Members.Zip(tools).ToDictionary(pair => pair.First.Host, pair => pair.Second);
        // Measured after finding the tools, so that the connections are already open.
        var speed = await SendSpeed.MeasureAsync(
            etcd.Members.Select(member => hosts[member.Host]),
            setup,
            cancellationToken
        );
        var stored = (source as RestoreSource.FromFile)?.Stored;
        var highest = (stored?.Revisions ?? []).Select(entry => (long?)entry.Revision).Append(await seen).Max();
        plan = await SetupPlanner.AddAsync(
            EtcdPlanner.Add(plan, facts, byHost, highest),
            etcd.Members,
            facts,
            hosts,
            cancellationToken
        );
        var newer = stored is null ? null : NewerDataRule.Check(facts.Revision, stored, plan.IsFromSurvivors);
        return plan with
        {
            Etcd = plan.RequiredEtcd with { SendBytesPerSecond = speed },
            Notices = newer is null ? plan.Notices : [.. plan.Notices, newer],
        };
    }

    public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source)
    {
        var hosts = HostSet.Of(plan.Inventory, setup.Clock);
        var stage = new StageAction(hosts, source);
        return
        [
            new PreflightAction(hosts, new EtcdPreflight(hosts, setup.For(plan), source), setup.Clock),
            new FenceAction(hosts, setup.Clock),
            stage,
            new InspectAction(),
            new RestoreAction(hosts, stage),
            new StartAction(hosts, setup.Clock),
            new QuorumAction(hosts, setup),
            new VerifyAction(hosts, setup),
            new V2KeysAction(hosts, setup, source),
            new ReleaseAction(hosts),
        ];
    }

    public IEnumerable<RestoreItem> Items(RestorePlan plan, RestoreSource source)
    {
        var data = new RestoreItem(Name, Name) { Moment = source.CapturedAt };
        var newer = plan.Notices.FirstOrDefault(notice => notice is { Code: Codes.Etcd.NewerData, IsDegrading: true });
        return [newer is null ? data : data.AtBest(ItemState.Older, newer.Message), .. SetupPlanner.Items(plan, Name)];
    }

    public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
        report.Etcd is { } etcd
            ?
            [
                etcd.ToRow(Name)
                    .Require(
                        plan.Etcd is not { Source.HasV2Keys: true, ServesV2: false },
                        "this version of etcd does not serve the v2 keys"
                    ),
                .. etcd.SettingsRows(Name),
            ]
            : [];

    public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
        report with
        {
            Etcd = entries.FactsOf<EtcdObservation>(EtcdSteps.Verify),
            MustBeRestarted =
            [
                .. plan.RequiredEtcd.BumpRevision > 0 ? [] : s_watchers,
                .. plan.RequiredEtcd.ServesV2 ? s_watchersOfV2 : [],
            ],
        };

    private static void RefuseUnopenable(RestoreSource? source)
    {
        if (
            source is RestoreSource.FromPoint { Point: var point, Reader: var reader }
            && !reader.CanOpen(point.Manifest.Contents)
        )
        {
            throw new KeyException(
                $"{point.Id} is sealed to {string.Join(", ", point.Manifest.Contents.Recipients)}, and none of the identities matches",
                "add the identity of one of these recipients to identities in dr.yaml"
            );
        }
    }

    /// <summary>What is known about the source cluster without decrypting the point.</summary>
    private static EtcdSourceFacts Facts(RestoreSource source, CancellationToken cancellationToken) =>
        source switch
        {
            RestoreSource.FromPoint point => Facts(point),
            RestoreSource.FromFile file => Facts(file, cancellationToken),
            _ => throw new InvalidOperationException($"{source.Origin} holds no etcd"),
        };

    private static EtcdSourceFacts Facts(RestoreSource.FromPoint point)
    {
        var facts = EtcdSourceFacts.Of(point.Point.Manifest);
        if (!point.Replays.TryGetValue(RestoreParts.Etcd, out var replay))
        {
            return facts;
        }

        // An estimate: compaction removes most of a long history, and the size is known only after the replay.
        var growth = Math.Min(replay.PlainSize, Math.Max(facts.DbSize, 1L << 30));
        return facts with
        {
            Revision = replay.End,
            DbSize = facts.DbSize + growth,
            SnapshotSize = facts.SnapshotSize + growth,
        };
    }

    private static EtcdSourceFacts Facts(RestoreSource.FromFile file, CancellationToken cancellationToken)
    {
        var facts = SnapshotFile.Facts(file.Path, cancellationToken) with
        {
            HasV2Keys = File.Exists(V2KeysSource.Beside(file.Origin.File!)),
        };
        return file.Old is not { } old
            ? facts
            : facts with
            {
                ClusterId = old.ClusterId,
                ServerVersion = old.Version,
                Members = old.Members,
                QuotaBytes = old.QuotaBytes,
                ClientCertAuth = old.ClientCertAuth,
            };
    }
}
