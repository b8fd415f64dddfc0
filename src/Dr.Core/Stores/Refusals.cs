namespace Dr.Stores;

/// <summary>Evaluates the store errors that occurred while many documents were read.</summary>
internal static class Refusals
{
    // A store returns the same error for a lost object as when it is overloaded, and each attempt may take minutes.
    private const int MaxLost = 3;

    /// <exception cref="StoreException">There are too many errors for lost objects: the store itself is unavailable.</exception>
    public static void ThrowIfAway(this IEnumerable<StoreException> refusals)
    {
        if (refusals.Where(refusal => refusal.IsTransient).ElementAtOrDefault(MaxLost) is { } away)
        {
            throw away;
        }
    }
}
