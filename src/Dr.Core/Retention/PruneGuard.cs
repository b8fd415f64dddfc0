using System.Text;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Manifests;
using Dr.Signing;
using Dr.Stores;

namespace Dr.Retention;

/// <summary>Keeps a release with older retention rules from pruning a store. It can still read the store, and back up into it.</summary>
/// <remarks>
/// Every release keeps a point that has a hold, also one that is not signed. Every release that knows segments stops its prune before the
/// first removal if a chain ends with a newer format. Its restores read only the newest chain of a source, so an empty chain follows.
/// </remarks>
public sealed class PruneGuard(IObjectStore store, StoreLayout layout)
{
    // The version of the rules of this release. A guard has it as its segment number.
    private const long Rules = 2;

    private static readonly RecoveryPointId s_emptyChain = RecoveryPointId.Parse("20000102T000000Z-000000");

    /// <summary>Whether an earlier release would keep less. Its rules for a cluster without application data are the same.</summary>
    public static bool IsNeededFor(Manifest manifest) =>
        manifest.Lives is { } lives
        && (lives.Count > 1 || manifest.Sources.Any(source => SourceFacts.IsOfApplications(source.Value)));

    /// <summary>Guards each point in the store, and one that is about to be committed. Call it under the lease.</summary>
    public async Task GuardPointsAsync(RecoveryPointId next, CancellationToken cancellationToken)
    {
        var points = await KnownPoints.ListAsync(store, layout, cancellationToken);
        var holds = await store
            .ListAsync(layout.HoldsPrefix, cancellationToken)
            .Select(entry => entry.Key)
            .ToListAsync(cancellationToken);
        foreach (var key in points.Append(next).Select(layout.GuardOf).Except(holds))
        {
            await PutAsync(key, [], cancellationToken);
        }
    }

    /// <summary>Guards everything else: segments, and the data that points share.</summary>
    /// <param name="sign">Returns the signature of a document.</param>
    public async Task GuardDataAsync(Func<byte[], byte[]> sign, CancellationToken cancellationToken)
    {
        var header = Encoding.ASCII.GetBytes($$"""{"format":"dr-segment","version":"{{Rules}}.0"}""");
        var signature = sign(header);
        // Each signing key has a chain of its own, because a reader skips a segment that it does not trust.
        var chain = RecoveryPointId.Parse($"20000101T000000Z-{Convert.ToHexStringLower(signature, 0, 3)}");
        var guard = layout.Segment(StoreLayout.GuardSource, chain, Rules);
        if (await store.FindAsync(guard, cancellationToken) is null)
        {
            await PutAsync(layout.Segment(StoreLayout.GuardSource, s_emptyChain, 1), [], cancellationToken);
            byte[] content = [.. header, .. Encoding.ASCII.GetBytes($"\n{Convert.ToBase64String(signature)}\n")];
            await PutAsync(guard, content, cancellationToken);
        }
    }

    /// <summary>Gives a copy the guards of the data in its primary store.</summary>
    public async Task CopyAsync(IObjectReader primary, StoreLayout from, CancellationToken cancellationToken)
    {
        var guards = await ListAsync(primary, from, cancellationToken);
        var present = guards.Count == 0 ? [] : await ListAsync(store, layout, cancellationToken);
        foreach (var key in guards.ExceptBy(present, key => from.In(layout, key)).Reverse())
        {
            var content = await SignedDocuments.ReadWholeAsync(primary, key, cancellationToken);
            await PutAsync(from.In(layout, key), content, cancellationToken);
        }
    }

    /// <exception cref="DrException">A release with newer rules has written to the store.</exception>
    internal async Task RequireKnownRulesAsync(CancellationToken cancellationToken)
    {
        var guards = await ListAsync(store, layout, cancellationToken);
        if (guards.Where(IsOfNewerRules).ToList() is [var newer, ..])
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot prune {store.Description}: according to {newer}, it has data that only a newer release of Dr knows how to keep",
                "upgrade Dr on this machine; after a downgrade, see docs/guides/upgrade.md"
            );
        }

        static bool IsOfNewerRules(ObjectKey key) =>
            long.TryParse(Path.GetFileNameWithoutExtension($"{key}"), out var rules) && rules > Rules;
    }

    private static ValueTask<List<ObjectKey>> ListAsync(
        IObjectReader reader,
        StoreLayout place,
        CancellationToken cancellationToken
    ) =>
        reader
            .ListAsync(place.SegmentsOf(StoreLayout.GuardSource), cancellationToken)
            .Select(entry => entry.Key)
            .ToListAsync(cancellationToken);

    private async Task PutAsync(ObjectKey key, byte[] content, CancellationToken cancellationToken)
    {
        try
        {
            await store.PutAsync(key, new MemoryStream(content), cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.AlreadyExists)
        {
            // Another run has written it.
        }
    }
}
