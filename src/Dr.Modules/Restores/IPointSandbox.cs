using Dr.Capture;
using Dr.Errors;
using Dr.Findings;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Modules.Restores;

/// <summary>Servers on this machine that hold one point with its replayed changes. The application implements it, because it needs
/// several sources. They run until the command ends.</summary>
public interface IPointSandbox
{
    /// <summary>Why this machine cannot serve that part of the point; null if it can.</summary>
    DrException? FindObstacle(string part);

    /// <summary>Reads versions of objects from the store, as the JSON that an API server returns.</summary>
    /// <exception cref="DrException">One of them is gone, or cannot be decoded.</exception>
    Task<IReadOnlyList<byte[]>> ReadObjectsAsync(
        IReadOnlyList<ObjectVersion> versions,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the Secrets of the point, in the same form.</summary>
    /// <param name="namespaces">Null for all.</param>
    /// <exception cref="DrException">They cannot be read or decrypted.</exception>
    Task<IReadOnlyList<byte[]>> ReadSecretsAsync(IReadOnlySet<string>? namespaces, CancellationToken cancellationToken);

    /// <summary>Captures a part from its servers into a temporary point, unless that exists already.</summary>
    /// <param name="capture">Creates the source from the servers and a scratch folder.</param>
    /// <exception cref="DrException">The servers cannot be started, or the data is damaged.</exception>
    Task<RestoreSource.FromPoint> CaptureAsync(
        string part,
        Func<ServedPart, string, ISource> capture,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    );
}

/// <param name="Inventory">Describes the servers.</param>
/// <param name="Findings">Why their data may differ from that of the source.</param>
public sealed record ServedPart(Inventory Inventory, IReadOnlyList<Finding> Findings);
