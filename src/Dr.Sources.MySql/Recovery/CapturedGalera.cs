using Dr.Manifests;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Planning;

namespace Dr.Sources.MySql.Recovery;

/// <summary>Recognizes the captured Galera cluster from any node, because backups and writes use different nodes.</summary>
public static class CapturedGalera
{
    /// <returns>Whether the server belongs to that cluster. False if it is unreachable, which its preflight check reports.</returns>
    public static async Task<bool> HoldsAsync(
        Manifest point,
        MySqlInventory inventory,
        CancellationToken cancellationToken
    )
    {
        if (MySqlFacts.Of(point)?.Position?.Galera is not { } captured)
        {
            return false;
        }

        try
        {
            await using var session = await new TargetServer(inventory).OpenAsync(cancellationToken);
            return await GaleraState.ReadAsync(session, cancellationToken) is { } state
                && captured.StartsWith($"{state.StateUuid}:", StringComparison.Ordinal);
        }
        catch (DatabaseException)
        {
            return false;
        }
    }
}
