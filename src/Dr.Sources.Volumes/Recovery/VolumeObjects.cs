using System.Text.Json.Nodes;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>Deletes, creates and changes PersistentVolumes and claims, without touching their storage.</summary>
/// <param name="folder">Keeps each original object, from which an interrupted change continues.</param>
internal sealed class VolumeObjects(ApiClient api, string folder)
{
    // The volume controller looks at every claim each 15 seconds.
    private static readonly TimeSpan s_binding = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(500);

    public static ObjectName NameOf(string volume) => new(ApiTypes.Volumes, null, volume);

    /// <param name="claim"><c>NAMESPACE/CLAIM</c>.</param>
    public static ObjectName ClaimOf(string claim) =>
        new(ApiTypes.Claims, ClaimName.Of(claim).Namespace, ClaimName.Of(claim).Name);

    public Task SaveAsync(ObjectName name, JsonObject content, CancellationToken cancellationToken) =>
        new LocalHost("this machine", api.Clock).PutAsync(
            FileOf(name),
            new MemoryStream(DrJson.ToBytes(content)),
            cancellationToken
        );

    /// <summary>Keeps the state that the volume had before this run changed it.</summary>
    public Task SaveOnceAsync(ClusterVolume volume, CancellationToken cancellationToken) =>
        File.Exists(FileOf(NameOf(volume.Volume)))
            ? Task.CompletedTask
            : SaveAsync(NameOf(volume.Volume), volume.Content, cancellationToken);

    /// <returns>Null if it was not saved.</returns>
    public async Task<JsonObject?> ReadSavedAsync(ObjectName name, CancellationToken cancellationToken) =>
        File.Exists(FileOf(name))
            ? JsonNode.Parse(await File.ReadAllBytesAsync(FileOf(name), cancellationToken))!.AsObject()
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

    /// <param name="content">May be as a server has returned it. Is modified.</param>
    public Task CreateAsync(ObjectName name, JsonObject content, CancellationToken cancellationToken)
    {
        content.Remove("status");
        content.RemoveWithin(
            "metadata",
            "uid",
            "resourceVersion",
            "creationTimestamp",
            "deletionTimestamp",
            "deletionGracePeriodSeconds"
        );
        (content["apiVersion"], content["kind"]) = (name.Type.ApiVersion, name.Type.Kind);
        (content["metadata"] ??= new JsonObject())["name"] = name.Name;
        return api.CreateAsync(name.Type, name.Namespace, DrJson.ToBytes(content), ApiWrite.Plain, cancellationToken);
    }

    /// <param name="annotations">A null value removes one.</param>
    public Task AnnotateAsync(ObjectName name, JsonObject annotations, CancellationToken cancellationToken) =>
        api.PatchAsync(name, new { Metadata = new { Annotations = annotations } }, cancellationToken);

    public Task RetainAsync(string volume, CancellationToken cancellationToken) =>
        api.PatchAsync(
            NameOf(volume),
            new { Spec = new { PersistentVolumeReclaimPolicy = "Retain" } },
            cancellationToken
        );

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

    private string FileOf(ObjectName name) =>
        Path.Combine(
            folder,
            name.Namespace is null ? $"volume-{name.Name}.json" : $"{HelperPod.NameOf("claim-", $"{name}")}.json"
        );
}
