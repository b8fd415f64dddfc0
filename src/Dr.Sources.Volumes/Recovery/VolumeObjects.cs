using System.Text.Json.Nodes;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Deletes and creates PersistentVolume objects under a claim that stays, without touching their storage.</summary>
/// <param name="folder">Keeps each original object, from which an interrupted change continues.</param>
internal sealed class VolumeObjects(ApiClient api, string folder)
{
    // The volume controller looks at every claim each 15 seconds.
    private static readonly TimeSpan s_binding = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);

    public static ObjectName NameOf(string volume) => new(ApiTypes.Volumes, null, volume);

    /// <param name="claim"><c>NAMESPACE/CLAIM</c>.</param>
    public static ObjectName ClaimOf(string claim) => new(ApiTypes.Claims, claim.Split('/')[0], claim.Split('/')[1]);

    public Task SaveAsync(JsonObject volume, CancellationToken cancellationToken) =>
        new LocalHost("this machine", api.Clock).PutAsync(
            FileOf(volume.TextAt("metadata", "name")!),
            new MemoryStream(DrJson.ToBytes(volume)),
            cancellationToken
        );

    /// <returns>Null if it was not saved.</returns>
    public async Task<JsonObject?> ReadSavedAsync(string volume, CancellationToken cancellationToken) =>
        File.Exists(FileOf(volume))
            ? JsonNode.Parse(await File.ReadAllBytesAsync(FileOf(volume), cancellationToken))!.AsObject()
            : null;

    /// <summary>A provisioner deletes storage only for a released volume, so a volume that is bound or retained keeps its data.</summary>
    public async Task DeleteAsync(ObjectName name, CancellationToken cancellationToken)
    {
        await api.DeleteAsync(name, cancellationToken);
        try
        {
            await api.MergeAsync(
                name,
                "{\"metadata\":{\"finalizers\":null}}"u8.ToArray(),
                ApiWrite.Plain,
                cancellationToken
            );
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.NotFound)
        {
            // why: it had no finalizer, or a controller has removed it
        }
    }

    /// <param name="volume">As a server has returned it. Is modified.</param>
    public Task CreateAsync(JsonObject volume, CancellationToken cancellationToken)
    {
        volume.Remove("status");
        volume.RemoveWithin(
            "metadata",
            "uid",
            "resourceVersion",
            "creationTimestamp",
            "managedFields",
            "deletionTimestamp",
            "deletionGracePeriodSeconds"
        );
        return api.CreateAsync(ApiTypes.Volumes, null, DrJson.ToBytes(volume), ApiWrite.Plain, cancellationToken);
    }

    public async Task<List<ObjectName>> ListAttachmentsAsync(string volume, CancellationToken cancellationToken) =>
        [
            .. (
                await api.ListAsync(
                    ApiTypes.Attachments,
                    item =>
                        item.TextAt("spec", "source", "persistentVolumeName") == volume
                            ? ObjectName.Of(ApiTypes.Attachments, item)
                            : null,
                    cancellationToken
                )
            ).OfType<ObjectName>(),
        ];

    /// <summary>A claim is Lost while its volume is gone. A change to it makes the controller bind it again at once.</summary>
    /// <param name="annotation">Says what has changed.</param>
    public async Task RebindAsync(
        ObjectName claim,
        string volume,
        (string Key, string Value) annotation,
        CancellationToken cancellationToken
    )
    {
        if ((await api.FindAsync(claim, cancellationToken)).TextAt("spec", "volumeName") == volume)
        {
            var annotations = new Dictionary<string, string> { [annotation.Key] = annotation.Value };
            await api.PatchAsync(claim, new { Metadata = new { Annotations = annotations } }, cancellationToken);
            await AwaitAsync(claim, found => found.TextAt("status", "phase") != "Lost", cancellationToken);
        }
    }

    /// <summary>Waits for the volume controller.</summary>
    public Task<JsonObject?> AwaitAsync(
        ObjectName name,
        Func<JsonObject?, bool> isDone,
        CancellationToken cancellationToken
    ) =>
        new Poll(api.Clock, s_binding, s_interval).UntilAsync(
            () => api.FindAsync(name, cancellationToken),
            isDone,
            cancellationToken
        );

    private string FileOf(string volume) => Path.Combine(folder, $"volume-{volume}.json");
}
