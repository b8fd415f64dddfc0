namespace Dr.Histories;

/// <summary>An invariant does not hold, or the site itself failed.</summary>
internal sealed class HistoryException(string message) : Exception(message)
{
    /// <param name="invariant">Its number in docs/design/histories.md.</param>
    public static void Require(int invariant, bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new HistoryException($"invariant {invariant}: {otherwise}");
        }
    }
}
