using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Runs;

namespace Dr.Modules.Restores;

/// <summary>Reads the Kubernetes Secrets in a point's etcd snapshot. The application implements it, because it needs several sources.</summary>
public interface ISnapshotSecrets
{
    /// <exception cref="DrException">The point has no snapshot, or this machine lacks a program.</exception>
    void EnsurePossible(RestoreSource.FromPoint source);

    /// <returns>The wanted Secrets as an API server serves them.</returns>
    /// <exception cref="DrException">They cannot be read or decrypted.</exception>
    Task<IReadOnlyList<JsonObject>> ReadAsync(
        RestoreSource.FromPoint source,
        Func<JsonObject, bool> isWanted,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    );
}
