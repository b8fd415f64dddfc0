using Dr.Findings;

namespace Dr.Stores;

/// <summary>A store on a server, of which <c>check</c> can test more than a plain put.</summary>
public interface ICheckedStore
{
    /// <summary>Puts a small object in the way that large ones take.</summary>
    Task PutInPartsAsync(ObjectKey key, Stream content, CancellationToken cancellationToken);

    /// <summary>The settings of the server that endanger the objects of that layout.</summary>
    Task<IReadOnlyList<Finding>> CheckRulesAsync(StoreLayout layout, CancellationToken cancellationToken);
}
