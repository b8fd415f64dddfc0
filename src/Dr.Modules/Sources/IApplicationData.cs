using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Proofs;
using Dr.Retention;
using Dr.Runs;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Modules.Sources;

/// <summary>
/// The source whose data belongs to applications. That data is stored outside the points, is captured between them, and has databases
/// inside it. At most one module is such a source.
/// </summary>
public interface IApplicationData : ISourceModule
{
    /// <summary>The objects of that data, for checking and copying them.</summary>
    ISharedObjects SharedObjects { get; }

    /// <summary>Follows the databases inside that data.</summary>
    IDatabaseLogs DatabaseLogs { get; }

    /// <summary>The timelines of the applications in one store. It needs no identity.</summary>
    IApplicationTimelines TimelinesIn(IObjectReader store, StoreLayout layout, IReadOnlyList<TrustedKey> trusted);

    /// <summary>Asks the cluster which claims it has now, as <c>NAMESPACE/CLAIM</c>.</summary>
    /// <param name="clusterUid">Of the cluster that was backed up; null if it was not recorded.</param>
    /// <returns>Null if this machine cannot ask it, if it does not answer soon, or if it is another cluster.</returns>
    Task<IReadOnlySet<string>?> FindClaimsAsync(
        SourceContext context,
        string? clusterUid,
        CancellationToken cancellationToken
    );

    /// <summary>Prunes that data.</summary>
    ISharedData SharedData(SourceStorage storage);

    /// <summary>Lets the signing key of this machine continue the data that an earlier key has written.</summary>
    /// <returns>An error for each part that it cannot continue.</returns>
    Task<IReadOnlyList<DrException>> AdmitSigningKeyAsync(SourceStorage storage, CancellationToken cancellationToken);

    /// <summary>Opens the data of some applications with the point's keys, and checks that it has all that the point needs.</summary>
    Task<IReadOnlyList<Finding>> CheckDataAsync(
        RestoreSource.FromPoint source,
        IReadOnlySet<string> applications,
        CancellationToken cancellationToken
    );

    /// <summary>The databases that the point knows, each as a row that is not tried yet. Pure.</summary>
    IEnumerable<ProofRow> DatabasesIn(Manifest manifest);

    /// <summary>The servers that check those databases on this machine.</summary>
    /// <param name="newest">Reads the newest point with this source from the store.</param>
    Task<IReadOnlyList<RequiredProgram>> FindDatabaseServersAsync(
        SourceContext context,
        Func<Task<Manifest?>> newest,
        CancellationToken cancellationToken
    );

    /// <summary>Lets their engines check them, after the point was restored in the sandbox.</summary>
    /// <param name="failed">The applications whose data has not passed that restore.</param>
    /// <exception cref="DrException">The store failed.</exception>
    Task<ProvenItems> ProveDatabasesAsync(
        ProofContext context,
        RestoreSource.FromPoint source,
        IReadOnlySet<string> failed,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    );

    /// <summary>Lets the user read one of them.</summary>
    IDatabaseCopy OpenDatabase(DatabaseRequest request);
}

public sealed record ProvenItems(IReadOnlyList<ProofRow> Rows, IReadOnlyList<Finding> Findings);

public static class ApplicationDataSearch
{
    /// <summary>Null if none of the modules has the data of applications.</summary>
    public static IApplicationData? ApplicationData(this IEnumerable<ISourceModule> modules) =>
        modules.OfType<IApplicationData>().SingleOrDefault();
}
