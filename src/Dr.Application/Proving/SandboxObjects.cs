using Dr.Errors;
using Dr.EtcdObjects.Comparison;
using Dr.EtcdObjects.Sandboxes;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Application.Proving;

/// <summary>
/// Checks that an API server on the restored members serves a point's objects as they were exported. If the point has no etcd, checks
/// that the objects can be restored on their own.
/// </summary>
internal sealed class SandboxObjects(
    Sandbox sandbox,
    SandboxServers servers,
    SandboxRestore restoring,
    SkippedParts skipped,
    IProgress<RunEvent> progress
)
{
    public const string Step = "proof/objects";

    /// <param name="inventory">Where the rest of the point was restored.</param>
    /// <returns>Null if the point has no objects, or they could not be checked.</returns>
    /// <exception cref="IntegrityException">The point's objects are damaged.</exception>
    public async Task<ObjectsReport?> AskAsync(
        RestoreSource.FromPoint source,
        Inventory inventory,
        SnapshotHistory history,
        CancellationToken cancellationToken
    )
    {
        if (!skipped.IsTried(RestoreParts.Objects))
        {
            return null;
        }

        if (!source.Holds.Contains(RestoreParts.Etcd))
        {
            return await new ObjectsOnlyTrial(sandbox, servers.Cluster, restoring, progress).TryAsync(
                source,
                cancellationToken
            );
        }

        if (servers.ApiServer is not { } program || inventory.Etcd is null)
        {
            var (why, hint) = servers.ApiServer is null
                ? ("there is no kube-apiserver on this machine", SandboxApiServer.Hint)
                : ("etcd was not restored", SandboxMembers.Hint);
            skipped.Add(RestoreParts.Objects, why, hint);
            return null;
        }

        try
        {
            return await progress.StepAsync(
                Step,
                "ask an API server on the restored members",
                () =>
                    CompareAsync(new SandboxApiServer(sandbox, program, inventory), source, history, cancellationToken),
                seen => seen.Covered.Text
            );
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Damaged)
        {
            // The data was restored and is equal. This kube-apiserver may be unable to read it because of its version.
            skipped.Add(RestoreParts.Objects, exception.Message, exception.Hint);
            return null;
        }
    }

    private async Task<ObjectsReport> CompareAsync(
        SandboxApiServer server,
        RestoreSource.FromPoint source,
        SnapshotHistory history,
        CancellationToken cancellationToken
    )
    {
        using var client = await server.StartAsync(cancellationToken);
        var folder = sandbox.NewFolder(RestoreParts.Objects);
        var index = new ObjectArchive(await RecordedObjects.TarAsync(source, folder, cancellationToken)).ReadIndex();
        var manifest = source.Point.Manifest;
        var asking = new ServedObjects(client, sandbox.Clock)
        {
            HasSameRules = manifest.CreatedBy.Version == ProgramIdentity.Of("").Version,
        };
        return await asking.AskAsync(ObjectsFacts.Of(manifest)!, index, history, cancellationToken);
    }
}
