using Dr.Catalogs;
using Dr.Manifests;
using Dr.Protection;

namespace Dr.Modules.Sources;

/// <summary>The applications whose data a source has in one store. It needs no identity.</summary>
public interface IApplicationCatalog
{
    /// <summary>Those of a point. Pure.</summary>
    IReadOnlyList<StoredApplication> ListIn(RecoveryPoint point);

    /// <summary>Those of a point, with the backups that were committed after it.</summary>
    Task<IReadOnlyList<StoredApplication>> ListNewestAsync(RecoveryPoint point, CancellationToken cancellationToken);

    /// <returns>Newest first.</returns>
    Task<IReadOnlyList<ApplicationBackup>> ListBackupsAsync(
        string application,
        CatalogListing listing,
        CancellationToken cancellationToken
    );
}
