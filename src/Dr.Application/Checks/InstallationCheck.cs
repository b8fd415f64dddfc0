using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Application.Tools;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Leases;
using Dr.Manifests;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Pipelines.Age;
using Dr.Runs;
using Dr.Stores;

namespace Dr.Application.Checks;

/// <summary>Checks everything that a backup needs without taking one. The one object that it writes to the store is deleted again.</summary>
public sealed class InstallationCheck(
    DrConfiguration configuration,
    ProgramEnvironment environment,
    IProgress<RunEvent> progress
)
{
    private const string Prover =
        "create one for the nightly proof: `dr-service keygen --identity-only --to prover`, then `mv prover/identity.age keys/prover.age`; add it under identities and its recipient under clusters[].recipients; or run proofs on another machine";

    private readonly CheckList _list = new(progress);
    private readonly ConfiguredKeys _keys = new(configuration, environment.Variable);

    public async Task<CheckReport> RunAsync(IReadOnlyList<ClusterOptions> clusters, CancellationToken cancellationToken)
    {
        _list.Check(
            "configuration",
            configuration.File,
            () => HumanText.Count(configuration.Clusters.Count, "cluster")
        );
        _list.Check("signing key", configuration.Signing.Key?.ToString() ?? "none", CheckSigningKey);
        _list.Find(CheckTrusted());
        var store = ConfiguredStore.Open(configuration.Store, environment);
        using var connections = store as IDisposable;
        foreach (var cluster in clusters)
        {
            await CheckAsync(cluster, store, cancellationToken);
        }

        return _list.Report;
    }

    private async Task CheckAsync(ClusterOptions cluster, IObjectStore store, CancellationToken cancellationToken)
    {
        var name = cluster.Name.ToString();
        var layout = new StoreLayout(configuration.Store.Prefix, cluster.Name);
        _list.Check("recipients", name, () => CheckRecipients(cluster));
        _list.Find(WrittenKit.Check(configuration, cluster, environment.Variable) is { } outdated ? [outdated] : []);
        var isUsable = await _list.CheckAsync(
            "store",
            store.Description,
            () => new StoreProbe(store, layout, environment.Random).RunAsync(cancellationToken)
        );
        if (isUsable)
        {
            await _list.CheckAsync("lease", name, () => CheckLeaseAsync(store, layout, cancellationToken));
            await CheckRulesAsync(store, layout, cancellationToken);
        }

        foreach (var copy in configuration.Copies)
        {
            await CheckCopyAsync(copy, cluster, cancellationToken);
        }

        await _list.CheckAsync("sources", name, () => CheckSources(cluster));
        _list.Find(OwnCertificates.EndingSoon(cluster, environment.Clock.GetUtcNow()));
        var context = configuration.ContextOf(
            cluster,
            await FindNewestAsync(store, layout, cancellationToken),
            environment,
            progress
        ) with
        {
            Storage = ConfiguredStorage.Of(store, layout, configuration, environment),
        };
        foreach (var source in cluster.Sources.OrderBy(source => source.Name, StringComparer.Ordinal))
        {
            await source.CheckAsync(context, _list, cancellationToken);
        }

        foreach (var source in FollowedSource.Of(cluster, SourceModules.Of(environment), context))
        {
            await _list.CheckAsync("continuous", source.Name, () => CheckFeedAsync(source));
        }

        _list.Find(_list.Tokens.Evaluate());
        // Otherwise another machine proves the points.
        if (configuration.Identities.Count > 0 && cluster.Schedule is { ProofAfterBackup: true } or { Proof: not null })
        {
            await CheckProgramsAsync(cluster, isUsable, cancellationToken);
        }

        async Task<string> CheckFeedAsync(FollowedSource source)
        {
            var obstacle = await source.Feed.CheckAsync(cancellationToken);
            _list.Find(obstacle is null ? [] : [obstacle]);
            return obstacle is null ? "its changes can be followed" : "its changes cannot be followed";
        }
    }

    // Only a warning: a copy that is down never prevents a backup.
    private async Task CheckCopyAsync(CopyOptions copy, ClusterOptions cluster, CancellationToken cancellationToken)
    {
        var store = ConfiguredStore.Open(copy.Store, environment);
        using var connections = store as IDisposable;
        try
        {
            var layout = new StoreLayout(copy.Store.Prefix, cluster.Name);
            var probe = new StoreProbe(store, layout, environment.Random);
            _list.Add(new CheckItem("copy", copy.Name, true, await probe.RunAsync(cancellationToken), "", null));
            await CheckRulesAsync(store, layout, cancellationToken);
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            var message = $"the copy '{copy.Name}' cannot be used: {exception.Message}";
            _list.Find([new Finding(Severity.Warning, Codes.Copy.Failed, copy.Name, message, exception.Hint)]);
        }
    }

    private async Task CheckRulesAsync(IObjectStore store, StoreLayout layout, CancellationToken cancellationToken) =>
        _list.Find(store is ICheckedStore server ? await server.CheckRulesAsync(layout, cancellationToken) : []);

    private Task<string> CheckSources(ClusterOptions cluster) =>
        cluster.HasSource
            ? Task.FromResult(
                string.Join(
                    " and ",
                    SourceModules.PartsOf(environment).InOrder(cluster.Sources.Select(source => source.Name))
                )
            )
            : throw new DrException(
                ErrorCode.Usage,
                $"cluster {cluster.Name} has no source, so there is nothing to capture",
                "configure its etcd under clusters[].etcd, its objects under clusters[].objects, its database under clusters[].mysql, or its key material under clusters[].keys"
            );

    private string CheckRecipients(ClusterOptions cluster)
    {
        var recipients = ConfiguredKeys.ReadRecipients(cluster);
        _list.Find(FindIdentities(cluster, recipients));
        return $"{HumanText.Count(recipients.Count, "recipient")} can open its points";
    }

    private IReadOnlyList<Finding> FindIdentities(ClusterOptions cluster, IReadOnlyList<Recipient> recipients)
    {
        try
        {
            var here = _keys.ReadIdentities().Select(identity => identity.Recipient).ToHashSet();
            if (!recipients.Any(here.Contains))
            {
                return [Unopened(cluster.Name, "no identity here belongs to one of its recipients", Prover)];
            }

            var alone = new List<Finding>();
            if (recipients.All(here.Contains))
            {
                alone.Add(OpenedHereAlone(cluster.Name, "points"));
            }

            if (
                cluster
                    .Sources.Select(source => source.KeyRecipients)
                    .Any(ofKeys => ofKeys is { Count: > 0 } && ofKeys.All(here.Contains))
            )
            {
                alone.Add(OpenedHereAlone(cluster.Name, "keys"));
            }

            return alone;
        }
        catch (KeyException exception)
        {
            var hint = configuration.Identities.Count > 0 ? exception.Hint : Prover;
            return [Unopened(cluster.Name, exception.Message, hint)];
        }
    }

    // Only a notice: a machine may just take backups while another one opens them. If none does, the service raises an alert.
    private static Finding Unopened(ClusterName cluster, string why, string hint) =>
        new(
            Severity.Notice,
            Codes.Keys.NotOpenedHere,
            cluster.ToString(),
            $"this machine does not verify or prove its points, and therefore does not prune them: {why}",
            hint
        );

    // Only a notice: offline copies may exist, and this machine cannot see them.
    private static Finding OpenedHereAlone(ClusterName cluster, string what) =>
        new(
            Severity.Notice,
            Codes.Keys.OpenedHereAlone,
            cluster.ToString(),
            $"every identity that opens its {what} is on this machine: if the machine is lost and there is no copy elsewhere, all {what} are lost with it",
            $"keep a copy elsewhere, or create another identity on another machine with `dr-service keygen --identity-only` and add its recipient to the existing ones"
        );

    // Not a failure: backups still work, and another machine may trust them.
    private IReadOnlyList<Finding> CheckTrusted()
    {
        try
        {
            _keys.ReadTrusted();
            return [];
        }
        catch (KeyException exception)
        {
            var message = $"nothing can be verified, proven or pruned here: {exception.Message}";
            return [new Finding(Severity.Warning, Codes.Keys.Untrusted, "signing", message, exception.Hint)];
        }
    }

    private string CheckSigningKey()
    {
        using var key = _keys.ReadSigningKey();
        return $"signs as {key.Public.Id}";
    }

    private async Task<string> CheckLeaseAsync(
        IObjectStore store,
        StoreLayout layout,
        CancellationToken cancellationToken
    )
    {
        var leases = new StoreLeases(store, layout, new LinuxLeaseHolders(), environment.Clock);
        return await leases.FindHeldAsync(cancellationToken) is { } held
            ? $"held by process {held.Holder.ProcessId} on {held.Holder.Host} for {held.Purpose}"
            : "free";
    }

    private async Task CheckProgramsAsync(
        ClusterOptions cluster,
        bool isStoreUsable,
        CancellationToken cancellationToken
    )
    {
        if (
            isStoreUsable
            && await StoredTools.UpdateAsync(configuration, cluster, environment, cancellationToken)
                is { } failure
                    and not KeyException
        )
        {
            var message = $"the programs in the store cannot be used: {failure.Message}";
            _list.Find([
                new Finding(Severity.Warning, Codes.Tools.NotStored, $"{cluster.Name}", message, ProgramSearch.Fetch),
            ]);
        }

        var programs = await new RequiredPrograms(configuration, cluster, environment).FindAsync(cancellationToken);
        _list.Find(RequiredPrograms.Evaluate(programs, _list.Versions));
    }

    private async Task<IReadOnlyList<RecoveryPoint>> FindNewestAsync(
        IObjectStore store,
        StoreLayout layout,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var catalog = new Catalog(store, layout, _keys.ReadTrusted());
            return await catalog.ReadRecentAsync(environment.Clock.GetUtcNow(), cancellationToken);
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            // Problems with the store or the keys are reported by their own checks.
            return [];
        }
    }
}
