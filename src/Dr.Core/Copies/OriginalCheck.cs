using Dr.Errors;
using Dr.Manifests;

namespace Dr.Copies;

/// <summary>Remembers which points are damaged in the source, so that they are not read again on every run.</summary>
internal sealed class OriginalCheck(ObjectCopier objects, TimeProvider clock)
{
    // The operator may have repaired it.
    private static readonly TimeSpan s_remembered = TimeSpan.FromDays(1);

    private readonly Dictionary<RecoveryPointId, (IntegrityException Damage, DateTimeOffset At)> _damaged = [];

    public IntegrityException? DamageOf(RecoveryPointId id) =>
        _damaged.TryGetValue(id, out var known) && clock.GetUtcNow() - known.At < s_remembered ? known.Damage : null;

    public IntegrityException Remember(RecoveryPointId id, IntegrityException damage)
    {
        _damaged[id] = (damage, clock.GetUtcNow());
        return damage;
    }

    /// <summary>Reads the whole point from the source, and compares it with its manifest.</summary>
    public async Task<bool> IsIntactAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        foreach (var entry in point.Manifest.Objects())
        {
            if (DamageOf(point.Id) is not null)
            {
                break;
            }

            var key = objects.From.InPoint(point.Id, entry.Key);
            if (
                await objects.Source.FindAsync(key, cancellationToken) is null
                || await ObjectCopier.DigestOfAsync(objects.Source, key, cancellationToken) != entry.StoredDigest
            )
            {
                Remember(point.Id, Damaged(key));
            }
        }

        return DamageOf(point.Id) is null;
    }

    private IntegrityException Damaged(ObjectKey key) =>
        new($"{key} in {objects.Source.Description} is missing or damaged", "");
}
