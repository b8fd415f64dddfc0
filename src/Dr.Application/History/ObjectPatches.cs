using Dr.Application.Browsing;
using Dr.Application.Proving;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Kubernetes.Browsing;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Application.History;

/// <summary>Adds a unified diff to each change of an object. Only an API server can decode protobuf and encrypted values, so each of those
/// is written to etcd in a sandbox and read through one.</summary>
public sealed class ObjectPatches(PointSandbox sandbox, IProgress<RunEvent> progress, TimeProvider clock)
{
    /// <exception cref="DrException">This machine lacks the programs of the sandbox.</exception>
    internal async Task<List<HistoryChange>> AddAsync(List<HistoryChange> changes, CancellationToken cancellationToken)
    {
        Inventory? servers = null;
        if (
            changes.FindLast(change =>
                change.Versions is { } versions && !(IsJson(versions.Before) && IsJson(versions.After))
            ) is
            { } newest
        )
        {
            sandbox.Attach(newest.Interval.Start);
            servers = sandbox.FindObstacle(RestoreParts.Objects) is { } obstacle
                ? throw new DrException(
                    obstacle.Code,
                    $"cannot show patches: {obstacle.Message}",
                    $"{obstacle.Hint}; or remove --patch"
                )
                : (await sandbox.StartAsync(RestoreParts.Objects, progress, cancellationToken)).Inventory;
        }

        using var client = servers is null
            ? null
            : await ApiClient.ConnectAsync(
                new ClusterConnectionOptions
                {
                    Kubeconfig = servers.RequiredObjects.Kubeconfig,
                    OutageTimeout = TimeSpan.FromSeconds(2),
                },
                clock,
                cancellationToken
            );
        var patched = new List<HistoryChange>();
        foreach (var change in changes)
        {
            patched.Add(
                change.Versions is { } versions
                    ? change with
                    {
                        Patch = await PatchAsync(versions, change.Name),
                    }
                    : change
            );
        }

        return patched;

        async Task<string?> PatchAsync(ObjectVersions versions, string name)
        {
            try
            {
                var (before, after) = (
                    await TextAsync(versions, versions.Before),
                    await TextAsync(versions, versions.After)
                );
                return before == after ? null : PointDiff.Patch(before, after, name);
            }
            catch (ClusterException exception) when (exception.Status is { } status)
            {
                return $"(no patch: the API server of the sandbox cannot read this object, HTTP {status.Code})";
            }
        }

        async Task<string> TextAsync(ObjectVersions versions, byte[] value)
        {
            if (IsJson(value))
            {
                return ObjectText.Of(versions.Name, ServedJson.Read(value));
            }

            await SandboxMembers.PutAsync(servers!.RequiredEtcd, versions.Key, value, clock, cancellationToken);
            return ObjectText.Of(
                versions.Name,
                await client!.GetJsonAsync($"read {versions.Name}", ApiPath.Of(versions.Name), cancellationToken)
            );
        }
    }

    private static bool IsJson(byte[] value) => value is [(byte)'{', ..];
}
