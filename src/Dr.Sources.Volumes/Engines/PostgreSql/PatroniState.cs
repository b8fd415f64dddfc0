using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>
/// Sets back the state that Patroni keeps in the annotations of ConfigMaps or Endpoints. It elects no member that is behind the position or
/// the timeline there. A running leader writes these again, and the settings stay.
/// </summary>
internal sealed class PatroniState(PlacedDatabase database, ApiClient api)
{
    /// <summary>Patroni keeps it in each data directory.</summary>
    public const string SettingsFile = "patroni.dynamic.json";

    private const string Suffix = "-config";

    // The database may have run for long when a run is resumed. The ids of runs are ordered by time.
    private const string ResetBy = "dr-restore/reset-by";

    private string Identifier => database.Plan.First.Member.Group;

    /// <inheritdoc cref="IServerRecovery.ResetStateAsync"/>
    public async Task<ManualStep?> ResetAsync(CancellationToken cancellationToken)
    {
        if (database.Plan.First.Member.Scope is not { } scope)
        {
            return null;
        }

        var isFound = false;
        foreach (var type in new[] { ApiTypes.ConfigMaps, ApiTypes.Endpoints })
        {
            var objects = await new ObjectList(api, type, database.Plan.Namespace).SelectAsync(
                item => IsConfigOf(scope, item) ? item : null,
                cancellationToken
            );
            foreach (var config in objects.OfType<JsonObject>())
            {
                isFound = true;
                if (string.CompareOrdinal(config.Annotation(ResetBy), database.Run) < 0)
                {
                    await ResetAsync(ObjectName.Of(type, config), cancellationToken);
                }
            }
        }

        return isFound
            ? null
            : new(
                $"may elect no leader: Patroni's state is not in the ConfigMaps or Endpoints of {database.Plan.Namespace}, so it was not set back",
                $"if that state is in etcd, Consul or ZooKeeper, stop all members and run `patronictl remove {scope}`; then start the member on {database.Plan.First.Claim} first"
            );
    }

    // With Citus, the name also has the number of a group. After a new bootstrap, the identifier is that of another database.
    private bool IsConfigOf(string scope, JsonObject item)
    {
        var name = item.TextAt("metadata", "name")!;
        var group = item.TextAt("metadata", "labels", "citus-group");
        return name == scope + Suffix
            ? (item.Annotation("initialize") ?? item.Annotation("config")) is not null
            : name == $"{scope}-{group}{Suffix}" && item.Annotation("initialize") == Identifier;
    }

    private async Task ResetAsync(ObjectName config, CancellationToken cancellationToken)
    {
        var name = config.Name[..^Suffix.Length];
        var leader = Without("optime", "slots", "retain_slots", "failsafe");
        // The former primary archives the start of the new timeline, so it gets the lock. That expires if it does not start.
        if (!database.HasPods)
        {
            leader["leader"] = database.Plan.NewerMember is null ? database.Plan.First.Placement?.Pod : null;
        }

        await AnnotateAsync(config.Type == ApiTypes.Endpoints ? name : $"{name}-leader", leader);
        await AnnotateAsync($"{name}-sync", Without("leader", "sync_standby", "quorum"));
        await AnnotateAsync($"{name}-failover", Without("leader", "member", "scheduled_at"));
        await AnnotateAsync(
            config.Name,
            new()
            {
                ["history"] = null,
                ["initialize"] = Identifier,
                [ResetBy] = database.Run,
            }
        );

        async Task AnnotateAsync(string other, JsonObject annotations)
        {
            var target = new ObjectName(config.Type, config.Namespace, other);
            if (await api.FindAsync(target, cancellationToken) is not null)
            {
                await api.PatchAsync(target, new { Metadata = new { Annotations = annotations } }, cancellationToken);
            }
        }
    }

    private static JsonObject Without(params IEnumerable<string> keys) =>
        new(keys.Select(key => KeyValuePair.Create(key, (JsonNode?)null)));
}
